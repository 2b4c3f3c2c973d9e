#pragma once

#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

/// A wrapper is a short function that hands one of its own arguments to MPI as the buffer, so its line says
/// little. For an MPI call in one, this gives " in NAME, called at FILE:LINE". Otherwise it is empty.
[[nodiscard]] std::string callerOfWrapper(ProgramImage& image, const Stack& stack);

} // namespace stopline::seek
