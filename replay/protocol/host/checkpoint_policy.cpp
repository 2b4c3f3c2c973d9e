#include "replay/protocol/host/checkpoint_policy.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "tracelib/format/control/checkpoint_control.h"

#include <algorithm>
#include <limits>
#include <tuple>
#include <vector>

namespace stopline::agent {

using trace::CheckpointInfo;

namespace {

/// Removing a checkpoint leaves a gap. The smallest gap relative to its age goes, so that gaps grow
/// exponentially into the past. The first and the last checkpoint stay.
std::size_t leastMissed(std::span<const CheckpointInfo> all, std::span<const std::size_t> periodic) {
    STOPLINE_ASSERT(periodic.size() >= 3, "thinning spares the first and the last checkpoint");
    std::size_t best = 1;
    double bestLoss = std::numeric_limits<double>::infinity();
    for (std::size_t i = 1; i + 1 < periodic.size(); ++i) {
        const TimeNs before = all[periodic[i - 1]].time;
        const double loss = static_cast<double>(all[periodic[i + 1]].time - before) /
                            static_cast<double>(all[periodic.back()].time - before + 1);
        if (loss < bestLoss) {
            best = i;
            bestLoss = loss;
        }
    }
    return periodic[best];
}

/// The oldest checkpoint whose end helps. Those from the start of a run are often tiny, and reach all of it.
std::size_t oldestOfWeight(std::span<const CheckpointInfo> all, std::span<const std::size_t> counted,
                           std::uint64_t bytes) {
    const auto oldest = std::ranges::find_if(
        counted, [&](std::size_t i) { return all[i].bytes >= bytes / counted.size() / 4; });
    STOPLINE_ASSERT(oldest != counted.end(), "some checkpoint has at least the average size");
    return *oldest;
}

/// Keeps the newest checkpoint, the newest one that is `recentNs` older, and its successors at half that
/// distance. Time in which the rank makes no event does not count, so a hang keeps the history before it.
std::optional<std::size_t> chooseExpired(std::span<const CheckpointInfo> all, const RetentionLimits& limits) {
    constexpr std::uint64_t kEndOfInit = 2;
    const TimeNs recentNs = limits.recentNs;
    for (std::size_t i = 1; i < all.size(); ++i) {
        if (all[i].event == all[i - 1].event && all[i].kind == trace::CheckpointKind::BeforeCall &&
            all[i - 1].kind == trace::CheckpointKind::BeforeCall) {
            return i; // a polling loop
        }
    }
    if (!all.empty() && all.back().event >= limits.currentEvent) {
        all = all.first(all.size() - 1); // the rank may have polled for long before it took that one
    }
    if (all.size() >= 2 && (all[0].event < kEndOfInit || all.back().time - all[1].time >= recentNs)) {
        return 0;
    }
    for (std::size_t i = 1; i + 1 < all.size(); ++i) {
        if (all[i].time - all[i - 1].time < recentNs / 2) {
            return i;
        }
    }
    return std::nullopt;
}

} // namespace

std::optional<std::size_t> chooseVictim(std::span<const CheckpointInfo> checkpoints,
                                        const RetentionLimits& limits) {
    if (const auto expired = limits.recentNs != 0 ? chooseExpired(checkpoints, limits) : std::nullopt) {
        return expired;
    }
    constexpr std::size_t kMostPinned = 64;
    constexpr std::size_t kMostAssigned = 16;
    constexpr std::size_t kFewest = 4; ///< below this, the oldest history goes instead of being thinned out
    constexpr std::uint64_t kAfterInit = 2;
    std::vector<std::size_t> periodic, pinned, stops, replayed, filling, assigned, lastResorts, counted;
    const auto destination =
        std::find_if(checkpoints.rbegin(), checkpoints.rend(), [&](const CheckpointInfo& one) {
            return limits.sparesDestination && one.kind == trace::CheckpointKind::AtStop && one.replayed != 0;
        });
    std::uint64_t historyBytes = 0;
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < checkpoints.size(); ++i) {
        const CheckpointInfo& one = checkpoints[i];
        if (one.position.totalBytes() < limits.firstLogByte) {
            return i;
        }
        if (destination != checkpoints.rend() && &one == &*destination) {
            continue;
        }
        if (one.bytes > limits.memoryBytes) {
            return i;
        }
        counted.push_back(i);
        bytes += one.bytes;
        const bool isHistory = trace::isHistory(one) || limits.replaysAlone;
        historyBytes += isHistory ? one.bytes : 0;
        if (one.afterAssignment != 0) {
            assigned.push_back(i);
        } else if (one.kind == trace::CheckpointKind::AtStop) {
            stops.push_back(i);
        } else if (!isHistory) {
            (one.replayed == trace::kFillsGap ? filling : replayed).push_back(i);
        } else if (trace::isLastResort(one)) {
            lastResorts.push_back(i);
        } else if (one.event >= kAfterInit) {
            (one.event < limits.pinnedEvent ? pinned : periodic).push_back(i);
        }
    }
    if (limits.replaysAlone) { // past processes add checkpoints in between
        std::ranges::stable_sort(periodic, {}, [&](std::size_t i) { return checkpoints[i].time; });
    }
    const bool tooLarge = bytes > limits.memoryBytes || counted.size() > limits.processes;
    if (replayed.size() > (tooLarge ? 0 : limits.replayed)) {
        return replayed.front();
    }
    if (lastResorts.size() > (tooLarge ? 2 : 2 * kFewest)) {
        return leastMissed(checkpoints, lastResorts);
    }
    if (!filling.empty() &&
        (tooLarge || filling.size() + periodic.size() + pinned.size() > limits.periodic)) {
        return filling.front();
    }
    std::size_t mostStops = limits.stops;
    if (tooLarge) {
        mostStops = stops.empty() || checkpoints[stops.back()].replayed == 0 ? 1 : 0;
    }
    if (stops.size() > mostStops) {
        return stops.front();
    }
    if (assigned.size() > kMostAssigned) {
        return assigned.front();
    }
    // A quarter of the budget is left to shadows and snapshots, unless checkpoints would become scarce.
    const std::size_t mostPeriodic = historyBytes > limits.memoryBytes / 4 * 3
                                         ? std::min(limits.periodic, 2 * kFewest)
                                         : limits.periodic - std::min(pinned.size(), limits.periodic / 3 * 2);
    if (periodic.size() > (tooLarge ? kFewest : std::max(mostPeriodic, kFewest))) {
        return leastMissed(checkpoints, periodic);
    }
    if (pinned.size() > (tooLarge ? kFewest : kMostPinned)) {
        return leastMissed(checkpoints, pinned);
    }
    return tooLarge ? std::optional(oldestOfWeight(checkpoints, counted, bytes)) : std::nullopt;
}

bool keepsHistory(trace::DataLimit limit) {
    using trace::DataLimit;
    // The disk and the memory are needed back. The debugger cannot take a spawned rank or an exec back.
    return limit != DataLimit::Disk && limit != DataLimit::Memory && limit != DataLimit::Gpu &&
           limit != DataLimit::Processes && limit != DataLimit::Exec;
}

std::uint64_t firstReachableEvent(const CheckpointInfo& checkpoint) {
    return checkpoint.event + (checkpoint.kind == trace::CheckpointKind::AtEvent ? 0 : 1);
}

std::optional<std::size_t> nearestCheckpoint(std::span<const CheckpointInfo> checkpoints,
                                             std::uint64_t event) {
    const auto progress = [](const CheckpointInfo& one) {
        return std::tuple(!trace::isLastResort(one), one.position.calls, one.assignments, one.inexact != 1,
                          one.time);
    };
    std::optional<std::size_t> best;
    for (std::size_t i = 0; i < checkpoints.size(); ++i) {
        if (firstReachableEvent(checkpoints[i]) <= event &&
            (!best || progress(checkpoints[i]) >= progress(checkpoints[*best]))) {
            best = i;
        }
    }
    return best;
}

} // namespace stopline::agent
