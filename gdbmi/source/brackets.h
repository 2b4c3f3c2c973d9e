#pragma once

#include <string_view>

namespace stopline::source {

/// Returns 1 for an opening bracket, -1 for a closing one, and 0 otherwise. `pairs` lists the brackets that
/// count, as in "()[]".
[[nodiscard]] constexpr int depthChange(char letter, std::string_view pairs) {
    const std::size_t at = pairs.find(letter);
    if (at == std::string_view::npos) {
        return 0;
    }
    return at % 2 == 0 ? 1 : -1;
}

[[nodiscard]] constexpr int depthChange(std::string_view token, std::string_view pairs) {
    return token.size() == 1 ? depthChange(token.front(), pairs) : 0;
}

} // namespace stopline::source
