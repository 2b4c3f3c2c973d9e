// The slices of C and C++: `u[1:n]`, `rows[0:n][0:m]`, and the same for a flat array.
#pragma once

#include "replay/seeker/mechanisms/expression/objects.h"

#include <span>

namespace stopline::expression {

/// It excludes its end. Without any part it is the whole array.
struct SliceRange {
    std::optional<Term> from = {};
    std::optional<Term> to = {};
    std::optional<Term> step = {};
    std::optional<Term> width = {}; ///< It follows `of`, and gives the length of the rows of a flat array.
};

/// Returns the element at the reduction's position, and appends the extent of each range. Throws Unsupported.
[[nodiscard]] Object sliceOf(Object array, std::span<const SliceRange> ranges, const CodePoint& point,
                             std::vector<Term>& extents);
/// The same for the elements of a matrix class. The subscripts after the given ranges are taken whole.
[[nodiscard]] Object sliceOfMatrix(const FortranArray& matrix, std::span<const SliceRange> ranges,
                                   std::vector<Term>& extents);

} // namespace stopline::expression
