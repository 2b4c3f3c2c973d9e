// The variables that a statement's text names and assigns to.
#pragma once

#include "gdbmi/source/source_file.h"

#include <set>

namespace stopline::expression {

struct AssignedName {
    std::string variable = {}; ///< p in p->cells[i].mass
    std::string part = {};     ///< It is mass in that example, or else the variable.
    bool indirect = false;     ///< through a subscript or a pointer
    bool declares = false;     ///< it is the initialisation of a new variable
    std::string text = {};     ///< The whole designator, as the source has it.
};

/// Leaves out the counters of loops. This function and the following ones give Fortran's names in lower case.
[[nodiscard]] std::vector<AssignedName> assignedBy(const source::Statement& statement);
[[nodiscard]] std::vector<AssignedName> assignedWithCounters(const source::Statement& statement);
/// The Fortran allocatables and pointers that get other memory, or lose theirs.
[[nodiscard]] std::vector<AssignedName> associatedBy(const source::Statement& statement);
/// Returns all that the statement reads or writes. A Fortran declaration has only the designators in its
/// bounds.
[[nodiscard]] std::vector<AssignedName> designatorsIn(const source::Statement& statement);
[[nodiscard]] std::set<std::string> namesIn(const source::Statement& statement);
/// The result is empty for an index outside the statement.
[[nodiscard]] std::string wordAt(const source::Statement& statement, std::size_t index);

} // namespace stopline::expression
