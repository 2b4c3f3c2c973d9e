#pragma once

#include "gdbmi/debuginfo/function_source.h"

#include <elfutils/libdw.h>

namespace stopline::debuginfo {

/// The path has the form of sourcePath(). It is empty if it is unknown.
[[nodiscard]] std::string definingFile(Dwarf_Die function, Dwarf_Die* root);
/// The definition of a function, by the place that its entry names. `root` is the unit with the line table.
[[nodiscard]] std::optional<FunctionText> textOf(Dwarf_Die function, Dwarf_Die root,
                                                 FunctionSources& sources);

/// The lines of one unit that are passed over; see Statements. DwarfLines keeps these objects, and UnitTables
/// makes its own.
class PassedLines {
  public:
    PassedLines(Dwarf_Die root, FunctionSources& sources);

    /// `file` is as by sourcePath().
    [[nodiscard]] bool contains(const std::string& file, int line) const;

  private:
    void addAccessors(Dwarf_Die scope, Dwarf_Die root, FunctionSources& sources, int depth);

    /// For each file, it maps the first line of an accessor to its last line.
    std::map<std::string, std::map<int, int>> m_accessors;
};

} // namespace stopline::debuginfo
