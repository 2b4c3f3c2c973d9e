// Resolves a matrix class of C++ to its first element, and the bounds and stride of each subscript. See
// resources/docs/internals/accessors.md.
#pragma once

#include "replay/seeker/mechanisms/expression/operands.h"

#include <span>

namespace stopline::expression {

/// A matrix class describes its elements as a descriptor of Fortran does. The dimensions are in the order of
/// the subscripts. The upper bound of the slowest one fails if only a pointer leads to the elements.
using Matrix = FortranArray;

/// The subscripts are those of operator(). With `prefersBrackets`, they are those of operator[] if the class
/// has one. Returns nothing for other objects. Throws Unsupported.
[[nodiscard]] std::optional<Matrix> matrixOf(const Object& object, const Scope& scope, bool prefersBrackets);

/// As matrixOf(), for exactly the classes of Eigen, Kokkos, Teuchos and the standard library.
[[nodiscard]] std::optional<Matrix> libraryMatrixOf(const Object& object, const Scope& scope,
                                                    bool prefersBrackets);
/// Returns nothing unless the object has such a class, and the method gives an element or an extent.
[[nodiscard]] std::optional<Operand> callLibraryMethod(const Object& object, std::string_view name,
                                                       std::span<const Operand> arguments,
                                                       const Scope& scope);

} // namespace stopline::expression
