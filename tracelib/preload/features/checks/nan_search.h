#pragma once

#include "tracelib/format/data/type_signature.h"
#include "tracelib/preload/rank/mpi/call.h"

namespace stopline::preload {

/// The size of a float or a double if the datatype consists of those alone, and otherwise 0.
[[nodiscard]] std::uint8_t realBytesOf(const trace::TypeSignature& signature);
/// The index of the first NaN among reals of this width, or -1.
[[nodiscard]] std::int64_t firstNanIn(Word address, std::int64_t bytes, std::int64_t width);

} // namespace stopline::preload
