// How far the replays behind an answer, or a past process, can be trusted. A Report travels as
// DataHeader::Kind::Trust, just before the answer or the state that it describes.
#pragma once

#include "tracelib/format/control/trust_control.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <tuple>

namespace stopline::trust {

/// The states are ordered from the best to the worst.
enum class State : std::uint8_t { Verified, Unchecked, Incomplete, Different };

/// A later sign tells the user more than an earlier one.
enum class Sign : std::uint8_t {
    None,
    Omission,     ///< The log has an omission.
    OtherData,    ///< the replay has gone on with it
    Operator,     ///< the question concerns a reduction operator
    Diverged,     ///< the replay could not follow its log
    MissedStop,   ///< it has ended elsewhere than the live rank
    RacingAccess, ///< to memory that has changed at a moment which the log lacks
};

struct Doubt {
    Sign sign = Sign::None;
    std::string reason = {}; ///< completes "rank N ..."
    std::uint64_t event = 0;
    std::uint64_t site = 0; ///< A return address, or zero if it is unknown.

    auto fields() { return std::tie(sign, reason, event, site); }
};

[[nodiscard]] constexpr Sign signOf(std::uint32_t doubtOfLibrary) {
    return doubtOfLibrary == trace::kDifferent ? Sign::OtherData : Sign::Omission;
}

struct Report {
    enum class Source : std::uint8_t { Search, Verifier, PastProcess };

    Source source = Source::Search;
    Doubt doubt = {};
    std::uint32_t signs = 0; ///< a bit for each one that was seen
    bool hasThreads = false;
    // These cover all replays together.
    std::uint64_t firstSegment = UINT64_MAX;
    std::uint64_t lastSegment = 0;
    std::uint64_t lastEvent = 0;

    [[nodiscard]] bool hasReplayed() const { return firstSegment != UINT64_MAX; }
    [[nodiscard]] bool has(Sign sign) const { return (signs >> unsigned(sign) & 1U) != 0; }
    [[nodiscard]] State state() const {
        if (has(Sign::OtherData) || has(Sign::Diverged) || has(Sign::MissedStop)) {
            return State::Different;
        }
        return doubt.sign != Sign::None ? State::Incomplete : State::Unchecked;
    }
    void raise(const Doubt& found) {
        signs |= 1U << unsigned(found.sign);
        if (found.sign > doubt.sign || (found.sign == doubt.sign && found.event < doubt.event)) {
            doubt = found;
        }
    }
    /// A check has left out a part of the replays. That is no sign of a difference, so the state stays. Any
    /// real doubt replaces this mark.
    void markUnsearched(const std::string& reason) {
        if (doubt.sign == Sign::None) {
            doubt.reason += doubt.reason.empty() ? reason : ", and " + reason;
        }
    }
    [[nodiscard]] bool hasUnsearchedPart() const { return doubt.sign == Sign::None && !doubt.reason.empty(); }
    void add(const Report& other) {
        raise(other.doubt);
        signs |= other.signs;
        hasThreads = hasThreads || other.hasThreads;
        firstSegment = std::min(firstSegment, other.firstSegment);
        lastSegment = std::max(lastSegment, other.lastSegment);
        lastEvent = std::max(lastEvent, other.lastEvent);
    }

    auto fields() { return std::tie(source, doubt, signs, hasThreads, firstSegment, lastSegment, lastEvent); }
};

} // namespace stopline::trust
