#include "replay/agent/plans/shadow_plan.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace stopline::agent {

namespace {

/// A gap is divided while its parts are long, and longer than this share of the run.
constexpr TimeNs kGapsPerRun = 12;

struct CheckpointGap {
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    TimeNs duration = 0;
    std::uint64_t parts = 1;

    [[nodiscard]] bool contains(std::uint64_t event) const { return first < event && event <= last; }
    /// 0 if a further part would have no whole call.
    [[nodiscard]] TimeNs divisibleTime() const {
        return last - first >= 2 * (parts + 1) ? duration / static_cast<TimeNs>(parts) : 0;
    }
    [[nodiscard]] std::uint64_t firstDivision() const { return first + (last - first) / parts / 2 * 2; }
};

std::vector<CheckpointGap> gapsOf(const ShadowPlan::History& history) {
    // The steps back from the end need a checkpoint before it.
    const std::uint64_t end = history.lastEvent - std::min(history.lastEvent, ShadowPlan::kNearEvents);
    const bool hasExactStart = !std::ranges::all_of(history.checkpoints, trace::isLastResort);
    std::map<std::uint64_t, TimeNs> times{{end, history.lastTime}};
    for (const trace::CheckpointInfo& one : history.checkpoints) {
        if (one.event < end && isLasting(one) && !(hasExactStart && trace::isLastResort(one))) {
            times[one.event] = one.time;
        }
    }
    std::vector<CheckpointGap> gaps;
    for (auto from = times.begin(), to = std::next(from); to != times.end(); from = to++) {
        gaps.push_back({from->first, to->first, to->second - from->second});
    }
    return gaps;
}

/// Some copies stay free for the user's place, and where there are many, for searches and verification.
std::uint64_t checkpointsForGaps(const ShadowPlan::History& history) {
    const std::uint64_t all =
        history.freeCopies + static_cast<std::uint64_t>(std::ranges::count(
                                 history.checkpoints, trace::kFillsGap, &trace::CheckpointInfo::replayed));
    const std::uint64_t reserved = (all + 2) / 3;
    return std::min<std::uint64_t>(history.freeCopies - std::min(history.freeCopies, reserved),
                                   history.freeSlots);
}

void divideGaps(std::vector<CheckpointGap>& gaps, std::uint64_t checkpoints, TimeNs longEnough) {
    for (; checkpoints > 0 && !gaps.empty(); --checkpoints) {
        CheckpointGap& longest = *std::ranges::max_element(gaps, {}, &CheckpointGap::divisibleTime);
        if (longest.divisibleTime() <= longEnough) {
            return;
        }
        ++longest.parts;
    }
}

/// True if a replay to the event would take long, and so is worth the last free copy.
bool isFarFromCheckpoints(const ShadowPlan::History& history, const CheckpointGap& gap, std::uint64_t event) {
    std::uint64_t start = gap.first;
    for (const trace::CheckpointInfo& one : history.checkpoints) {
        start = one.event <= event + 1 && !trace::isLastResort(one)
                    ? std::max(start, std::min(one.event, event))
                    : start;
    }
    return double(gap.duration) * double(event - start) / double(gap.last - gap.first) >
           double(ShadowPlan::kLongGapNs) / 2;
}

} // namespace

std::optional<ShadowTask> ShadowPlan::next(const History& history) {
    using trace::ShadowKind;
    std::vector<CheckpointGap> gaps = gapsOf(history);
    divideGaps(gaps, history.lastTime != 0 ? checkpointsForGaps(history) : 0,
               std::max(kLongGapNs, history.lastTime / kGapsPerRun));
    const auto isOpen = [this](const CheckpointGap& gap) {
        return gap.parts > 1 && !m_triedGaps.contains(gap.first);
    };
    const auto fill = [this](const CheckpointGap& gap) {
        STOPLINE_ASSERT(gap.contains(gap.firstDivision()), "a new checkpoint lies inside its gap");
        m_triedGaps.insert(gap.first);
        return ShadowTask{ShadowKind::FillsGap, gap.firstDivision()};
    };
    if (m_place != 0) {
        const std::uint64_t near = m_place - kNearEvents;
        const auto own = std::ranges::find_if(gaps, [near](const auto& gap) { return gap.contains(near); });
        if (own != gaps.end() && isOpen(*own) && own->firstDivision() <= near) {
            return fill(*own);
        }
        const std::uint64_t place = std::exchange(m_place, 0);
        if (history.freeCopies >= 2) {
            return ShadowTask{ShadowKind::Approaches, place};
        }
        if (history.freeCopies == 1 && own != gaps.end() && isFarFromCheckpoints(history, *own, near)) {
            return ShadowTask{ShadowKind::EndsInCheckpoint, near};
        }
    }
    const auto latest = std::find_if(gaps.rbegin(), gaps.rend(), isOpen);
    return latest != gaps.rend() ? std::optional(fill(*latest)) : std::nullopt;
}

} // namespace stopline::agent
