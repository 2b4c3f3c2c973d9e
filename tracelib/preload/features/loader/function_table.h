#pragma once

#include "tracelib/machine/detour.h"
#include "tracelib/preload/base/dynamic_module.h"

namespace stopline::preload {

/// The functions of a module, from the sorted table that exceptions use. Stripped modules have it too.
class FunctionTable {
  public:
    explicit FunctionTable(const LoadedModule& module);

    [[nodiscard]] std::size_t size() const { return m_rows.size(); }
    /// Empty if its description has an unusual form.
    [[nodiscard]] machine::Code at(std::size_t index) const;
    [[nodiscard]] machine::Code around(Word address) const;

  private:
    struct Row {
        std::int32_t start;       ///< relative to the header, as the next one
        std::int32_t description; ///< its words 2 and 3 are the start, relative to itself, and the size
    };

    const LoadedModule& m_module;
    Word m_header = 0;
    std::span<const Row> m_rows;
};

} // namespace stopline::preload
