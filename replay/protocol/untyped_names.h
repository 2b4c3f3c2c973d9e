// How a verdict names memory that has no debug information.
#pragma once

#include <string_view>

namespace stopline::verify {

inline constexpr const char* kReachedPrefix = "memory reached from ";
inline constexpr const char* kDataPrefix = "the data of ";

[[nodiscard]] inline bool isUntyped(std::string_view name) {
    return name.starts_with(kReachedPrefix) || name.starts_with(kDataPrefix);
}

} // namespace stopline::verify
