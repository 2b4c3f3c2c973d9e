#pragma once

#include <cstdint>
#include <string_view>

namespace stopline::processor {

/// Returns the length of the last instruction of `code` if it calls a named function, and otherwise 0. `code`
/// ends at a return address.
[[nodiscard]] std::size_t namedCallBytes(std::string_view code);

} // namespace stopline::processor
