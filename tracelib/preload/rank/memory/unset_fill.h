// Programs reserve far more memory than they touch. A large range therefore gets private mappings of one file
// with the pattern, which take memory only where they are written.
#pragma once

#include <cstddef>

namespace stopline::preload {

/// Sets the range to trace::kUnsetByte.
void fillUnset(std::byte* begin, std::size_t bytes);
/// Call it for a block that may have been filled, before its allocator gets it back.
void dropUnsetFill(std::byte* begin, std::size_t bytes);

} // namespace stopline::preload
