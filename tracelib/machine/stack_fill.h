// The part of the processor's interface that overwrites dead stack memory.
#pragma once

#include <cstddef>
#include <cstdint>

namespace stopline::machine {

/// Acts when this thread next returns from the code in [begin, end), which has frame pointers and includes
/// the caller. This many bytes below the stack pointer then get the value `fill`, and so do the scratch
/// registers.
void fillStackAfterReturn(const void* begin, const void* end, std::size_t bytes, std::uint8_t fill);
/// Returns the stack pointer after that return.
[[nodiscard]] const void* stackAfterReturn(const void* begin, const void* end);

} // namespace stopline::machine
