#pragma once

#include <cstdint>

namespace stopline::preload {

/// An argument of the Fortran call in progress, counted from 0. Only the entry points of functions with a
/// status or a list of requests note theirs.
[[nodiscard]] std::intptr_t fortranArgument(unsigned number);

/// The code is in a library that has Fortran entry points of MPI, of which the program has used one.
[[nodiscard]] bool isFortranLayerCode(const void* address);

} // namespace stopline::preload
