// Searches a buffer of floating-point numbers for NaNs.
#pragma once

#include "tracelib/format/data/type_signature.h"
#include "tracelib/preload/rank/mpi/call.h"

namespace stopline::preload {

/// Returns the size of a float or a double if the datatype consists of those alone, and otherwise 0.
[[nodiscard]] std::uint8_t realBytesOf(const trace::TypeSignature& signature);
/// Returns the index of the first NaN among reals of this width, or -1.
[[nodiscard]] std::int64_t firstNanIn(Word address, std::int64_t bytes, std::int64_t width);

} // namespace stopline::preload
