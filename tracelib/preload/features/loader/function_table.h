#pragma once

#include "tracelib/machine/detour.h"
#include "tracelib/preload/base/dynamic_module.h"

namespace stopline::preload {

/// Lists the functions of a module, from the sorted table that exceptions use. Stripped modules have it too.
/// The LoadedModule must outlive the table.
class FunctionTable {
  public:
    explicit FunctionTable(const LoadedModule& module);

    [[nodiscard]] std::size_t size() const { return m_rows.size(); }
    /// Returns the code of a function. It is empty if the function's description has an unusual form.
    [[nodiscard]] machine::Code at(std::size_t index) const;
    [[nodiscard]] machine::Code around(Word address) const;

  private:
    struct Row {
        std::int32_t start;       ///< Both fields are relative to the header.
        std::int32_t description; ///< Its words 2 and 3 are the start, relative to itself, and the size.
    };

    const LoadedModule& m_module;
    Word m_header = 0;
    std::span<const Row> m_rows;
};

} // namespace stopline::preload
