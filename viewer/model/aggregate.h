// Summaries of runs of calls: what one pixel shows when many calls fall on it.
#pragma once

#include "viewer/model/call_style.h"
#include "viewer/model/diagram_types.h"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stopline::viewer {

/// One call of a rank with its coordinates on all axes.
struct TrackCall {
    static constexpr std::int64_t kOpen = INT64_MAX;
    std::int64_t timeBegin = 0;
    std::int64_t timeEnd = kOpen; ///< kOpen while unfinished
    std::int64_t eventBegin = 0;  ///< in units of the event axis
    std::int64_t eventEnd = kOpen;
    CallStyle style = CallStyle::Other;
    Severity severity = Severity::Compute;
    bool post = false; ///< starts a request
    bool filtered = false; ///< the filter rejects it
    std::uint8_t pollMode = 0; ///< see poll_time.h
    std::int64_t stepBegin = 0; ///< in units of the logical axis
    std::int64_t stepEnd = kOpen;

    [[nodiscard]] std::int64_t begin(Axis axis) const {
        return axis == Axis::Time ? timeBegin : axis == Axis::Events ? eventBegin : stepBegin;
    }
    [[nodiscard]] std::int64_t end(Axis axis) const {
        return axis == Axis::Time ? timeEnd : axis == Axis::Events ? eventEnd : stepEnd;
    }
    [[nodiscard]] bool open() const { return eventEnd == kOpen; }
};

/// What a run of calls is reduced to. The worst severity wins, then the longest call: both are associative,
/// so any bracketing gives the same. `worst` is an index of a real call, so that clicking a pixel selects
/// one.
struct Aggregate {
    std::uint32_t count = 0;
    std::uint32_t worst = 0;
    std::uint16_t styles = 0; ///< bit per CallStyle
    Severity severity = Severity::Compute;
    CallStyle style = CallStyle::Compute;
    std::uint8_t log2Duration = 0; ///< of the worst call: floor(log2(ns)) + 1

    friend bool operator==(const Aggregate&, const Aggregate&) = default;
};

/// a covers calls before those of b.
[[nodiscard]] Aggregate combine(const Aggregate& a, const Aggregate& b);
[[nodiscard]] Aggregate summaryOf(const TrackCall& call, std::uint32_t index);

} // namespace stopline::viewer
