// The variables that a statement's text names and assigns to.
#pragma once

#include "gdbmi/source/source_file.h"

#include <set>

namespace stopline::expression {

struct AssignedName {
    std::string variable = {}; ///< p in p->cells[i].mass
    std::string part = {};     ///< mass there, or else the variable
    bool indirect = false;     ///< through a subscript or a pointer
    bool declares = false;     ///< it is the initialisation of a new variable
    std::string text = {};     ///< all of it, as the source has it
};

/// Without the counters of loops. Fortran's names are in lower case, as for the next functions.
[[nodiscard]] std::vector<AssignedName> assignedBy(const source::Statement& statement);
[[nodiscard]] std::vector<AssignedName> assignedWithCounters(const source::Statement& statement);
/// The Fortran allocatables and pointers that get other memory, or lose theirs.
[[nodiscard]] std::vector<AssignedName> associatedBy(const source::Statement& statement);
/// All that it reads or writes. A declaration of Fortran has only those in its bounds.
[[nodiscard]] std::vector<AssignedName> designatorsIn(const source::Statement& statement);
[[nodiscard]] std::set<std::string> namesIn(const source::Statement& statement);
/// Empty outside the statement.
[[nodiscard]] std::string wordAt(const source::Statement& statement, std::size_t index);

} // namespace stopline::expression
