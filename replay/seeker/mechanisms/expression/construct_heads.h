// gfortran gives the code at the head of an ASSOCIATE construct, and of a branch of SELECT TYPE, the last
// line of the body. So it does with the tests of a SELECT CASE. The test of a SELECT TYPE gets the last line
// of the module.
#pragma once

#include "gdbmi/debuginfo/fortran_source.h"

#include <cstdint>
#include <map>
#include <set>

namespace stopline::expression {

/// The addresses of such code among `rows`, which are the lines of one file in unoptimised code.
[[nodiscard]] std::set<std::uint64_t> rowsOfConstructHeads(const debuginfo::FortranSource& source,
                                                           const std::map<std::uint64_t, int>& rows);
/// Returns the rows that choose the branch of a SELECT CASE, each with the line of that statement.
[[nodiscard]] std::map<std::uint64_t, int> rowsOfSelections(const debuginfo::FortranSource& source,
                                                            const std::map<std::uint64_t, int>& rows);

} // namespace stopline::expression
