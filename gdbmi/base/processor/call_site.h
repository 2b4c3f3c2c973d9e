#pragma once

#include <cstdint>
#include <string_view>

namespace stopline::processor {

/// `code` ends at a return address. The length of its last instruction if that is a call of a named
/// function, or else 0.
[[nodiscard]] std::size_t namedCallBytes(std::string_view code);

} // namespace stopline::processor
