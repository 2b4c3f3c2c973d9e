#pragma once

#include "gdbmi/source/tokens.h"

#include <map>

namespace stopline::races {

/// An atomic load or store is an ordinary instruction, so only the source tells them apart.
enum class LineMark : std::uint8_t {
    Plain,
    Unreadable,
    Polls,        ///< the condition of a `while`, or a statement beside a `flush`
    Directive,    ///< Any other directive of OpenMP. It has the code of reductions.
    OpenMpUpdate, ///< an atomic construct whose result is not used
    OpenMpAtomic,
    Atomic, ///< a load or store of C, C++ or the compiler
};

/// The lines that are not plain.
[[nodiscard]] std::map<int, LineMark> markLines(std::string_view text, source::Form form);

/// Caches the marks of each source file. SiteTable owns it.
class SourceMarks {
  public:
    [[nodiscard]] LineMark at(const std::string& file, int line);

  private:
    struct File {
        LineMark others = LineMark::Plain;
        std::map<int, LineMark> lines = {};
    };
    std::map<std::string, File> m_files;
};

} // namespace stopline::races
