// How a seeker says that a search would have to go on before the rank's oldest checkpoint.
#pragma once

#include <cstdint>
#include <tuple>

namespace stopline::seek {

/// It takes the place of the result in an answer with that error.
struct PastStart {
    bool isReached = true;

    auto fields() { return std::tie(isReached); }
};

/// For Provenance::nextSegment: the same search needs a past that begins earlier.
inline constexpr std::uint64_t kRepeatFromEarlier = UINT64_MAX;

} // namespace stopline::seek
