// The one reader of trace::ReplayControl::reason. A stored image brings its own preload library, and released
// libraries give the cause of a failed replay only as text. These phrases are thus part of their protocol.
#pragma once

#include <cstdint>
#include <string_view>

namespace stopline::agent {

enum class EndCause : std::uint8_t {
    Other, ///< such as the end of the log, or a lack of memory
    Diverged,
    /// It has made another MPI call, and has lacked no input that a re-execution would get.
    DivergedByItself,
};

/// The reason may follow "rank N ".
[[nodiscard]] constexpr EndCause endCauseOf(std::string_view reason) {
    constexpr std::string_view kEarlier = "; before that it ";
    const std::size_t at = reason.find(kEarlier);
    const std::string_view earlier =
        at == std::string_view::npos ? std::string_view() : reason.substr(at + kEarlier.size());
    const bool hadAllInputs = earlier.empty() || earlier.starts_with("sends other data");
    const bool madeOtherCall = reason.find(", and the log has ") != std::string_view::npos;
    if (madeOtherCall) {
        return hadAllInputs ? EndCause::DivergedByItself : EndCause::Diverged;
    }
    const bool diverged = reason.find("diverged after event ") != std::string_view::npos ||
                          reason.find("diverged at event ") != std::string_view::npos;
    return diverged ? EndCause::Diverged : EndCause::Other;
}

} // namespace stopline::agent
