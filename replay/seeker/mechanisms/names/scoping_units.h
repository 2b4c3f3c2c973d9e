// The facts about Fortran's names that GNU Fortran leaves out of its debug information: PRIVATE, many ONLY
// lists and renames, a USE in a BLOCK, associate names, and unused variables.
#pragma once

#include "gdbmi/debuginfo/fortran_source.h"

#include <map>
#include <set>

namespace stopline::names {

/// All USE statements of one scoping unit for one module.
struct ModuleUse {
    bool whole = false;                             ///< one of them has no ONLY
    std::map<std::string, std::string> listed = {}; ///< the module's names, by the local ones

    /// The module's name for a local one. Empty if these statements do not provide it.
    [[nodiscard]] std::string nameInModule(const std::string& local) const;
};

/// A module, a procedure, or a construct such as BLOCK.
struct ScopingUnit {
    int firstLine = 0;
    int lastLine = 0; ///< of a construct
    std::map<std::string, ModuleUse> uses = {};
    std::set<std::string> declared = {};
    std::map<std::string, bool> isPublic = {};
    bool publicByDefault = true;
    bool includes = false;                  ///< it has an INCLUDE line
    std::string result = {};                ///< the variable that has a function's value
    std::string selector = {};              ///< the name whose type a SELECT TYPE tests
    std::map<int, std::string> guards = {}; ///< its types by their lines; empty for the default

    [[nodiscard]] bool exports(const std::string& name) const;
    [[nodiscard]] std::string guardAt(int line) const;
    [[nodiscard]] bool covers(int line) const { return firstLine <= line && line <= lastLine; }
};

/// The module or procedure that begins at a line, followed by its constructs in the order of the source.
/// Empty if that statement lacks the name, as in a file that has been edited.
[[nodiscard]] std::vector<ScopingUnit> readScopingUnits(const debuginfo::FortranSource& source, int line,
                                                        std::string_view name);

} // namespace stopline::names
