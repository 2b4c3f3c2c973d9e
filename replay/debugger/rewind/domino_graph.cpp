#include "replay/debugger/rewind/domino_graph.h"

#include <algorithm>
#include <limits>
#include <memory>

namespace stopline::replay {

DominoGraph::DominoGraph(std::vector<std::vector<std::uint64_t>> checkpoints,
                         std::vector<DominoMessage> messages)
    : m_checkpoints(std::move(checkpoints)), m_messages(std::move(messages)), m_steps(m_checkpoints.size()) {
    for (std::size_t i = 0; i < m_messages.size(); ++i) {
        m_steps[std::size_t(m_messages[i].sender)].push_back({m_messages[i].sendEvent, i, false});
        m_steps[std::size_t(m_messages[i].receiver)].push_back({m_messages[i].receiveEvent, i, true});
    }
    for (std::vector<Step>& steps : m_steps) {
        std::ranges::sort(steps, {}, &Step::event);
    }
}

CheckpointInterval DominoGraph::intervalOf(int rank, std::uint64_t event) const {
    const std::vector<std::uint64_t>& starts = m_checkpoints[std::size_t(rank)];
    return {rank, int(std::ranges::lower_bound(starts, event) - starts.begin()) - 1};
}

std::uint64_t DominoGraph::firstEvent(CheckpointInterval interval) const {
    return interval.index < 0 ? 0
                              : m_checkpoints[std::size_t(interval.rank)][std::size_t(interval.index)] + 1;
}

std::uint64_t DominoGraph::lastEvent(CheckpointInterval interval) const {
    const std::vector<std::uint64_t>& starts = m_checkpoints[std::size_t(interval.rank)];
    const std::size_t next = std::size_t(interval.index) + 1;
    return next < starts.size() ? starts[next] : std::numeric_limits<std::uint64_t>::max();
}

void DominoGraph::dropRegenerable() {
    // By rank, the earliest interval that an event depends on: the paper's IDV.
    using Vector = std::shared_ptr<const std::vector<int>>;
    constexpr int kNone = std::numeric_limits<int>::max();
    const std::size_t ranks = m_steps.size();
    std::vector<Vector> inTransit(m_messages.size());
    std::vector<Vector> current(ranks);
    std::vector<int> intervals(ranks, kNone);
    std::vector<std::size_t> next(ranks);

    const auto perform = [&](std::size_t rank, const Step& step) {
        if (const int index = intervalOf(int(rank), step.event).index; index != intervals[rank]) {
            std::vector<int> fresh(ranks, kNone);
            fresh[rank] = intervals[rank] = index;
            current[rank] = std::make_shared<std::vector<int>>(std::move(fresh));
        }
        if (!step.receives) {
            inTransit[step.message] = current[rank];
            return;
        }
        const Vector carried = std::move(inTransit[step.message]);
        bool& dropped = m_messages[step.message].dropped;
        dropped = dropped || ((*carried)[rank] >= intervals[rank] && std::ranges::min(*carried) >= 0);
        if (dropped && !std::ranges::equal(*current[rank], *carried, std::less_equal<>())) {
            std::vector<int> merged(ranks);
            std::ranges::transform(*current[rank], *carried, merged.begin(),
                                   [](int a, int b) { return std::min(a, b); });
            current[rank] = std::make_shared<std::vector<int>>(std::move(merged));
        }
    };
    for (bool progressed = true; std::exchange(progressed, false);) {
        for (std::size_t rank = 0; rank < ranks; ++rank) {
            for (; next[rank] < m_steps[rank].size(); ++next[rank]) {
                const Step& step = m_steps[rank][next[rank]];
                if (step.receives && !inTransit[step.message]) {
                    break;
                }
                perform(rank, step);
                progressed = true;
            }
        }
    }
}

DominoGraph::Dependences DominoGraph::dependences(CheckpointInterval interval) const {
    Dependences result;
    std::map<CheckpointInterval, std::uint64_t> scanned;
    std::vector<std::pair<CheckpointInterval, std::uint64_t>> open{{interval, lastEvent(interval)}};
    while (!open.empty()) {
        const auto [one, last] = open.back();
        open.pop_back();
        std::uint64_t& done =
            scanned.try_emplace(one, std::max<std::uint64_t>(firstEvent(one), 1) - 1).first->second;
        const std::vector<Step>& steps = m_steps[std::size_t(one.rank)];
        for (auto step = std::ranges::upper_bound(steps, done, {}, &Step::event);
             step != steps.end() && step->event <= last; ++step) {
            const DominoMessage& message = m_messages[step->message];
            if (step->receives && message.dropped) {
                const CheckpointInterval source = intervalOf(message.sender, message.sendEvent);
                result.messages.push_back(step->message);
                result.lastSends[source] = std::max(result.lastSends[source], message.sendEvent);
                open.emplace_back(source, message.sendEvent);
            }
        }
        done = std::max(done, last);
    }
    return result;
}

} // namespace stopline::replay
