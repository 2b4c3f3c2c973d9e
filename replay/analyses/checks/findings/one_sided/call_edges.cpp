#include "replay/analyses/checks/findings/one_sided/call_edges.h"

#include "replay/analyses/checks/findings/one_sided/window_facts.h"
#include "replay/model/describe/argument_words.h"
#include "tracelib/format/functions/data_flow.h"
#include "tracelib/format/functions/function_forms.h"

namespace stopline::replay {

namespace {

trace::DataFlow flowOfCollective(const Collective& collective) {
    const trace::DataFlow flow = trace::dataFlow(trace::plainFunction(collective.function));
    const bool rooted = flow == trace::DataFlow::FromRoot || flow == trace::DataFlow::ToRoot;
    return flow == trace::DataFlow::Prefix || (rooted && collective.root) ? flow : trace::DataFlow::All;
}

/// Returns the number of members if the rank is none. The world and its copies need no search.
std::size_t positionIn(const Collective& collective, RankId rank) {
    const auto usual = std::size_t(rank.value());
    if (usual < collective.members.size() && collective.members[usual] == rank) {
        return usual;
    }
    return std::size_t(std::ranges::find(collective.members, rank) - collective.members.begin());
}

} // namespace

RankEvent CallEdges::beginOf(CallRef call) const {
    return {call.rank, m_evidence.timeline.call(call).begin.value()};
}

std::vector<RankId> CallEdges::groupOf(CallRef call) const {
    const DetailsPtr arguments = m_details.arguments(call);
    std::vector<RankId> ranks;
    for (const std::int32_t peer : arguments->peers) {
        if (const std::int32_t world = worldRank(m_evidence.timeline, call.rank, arguments->comm, peer);
            world >= 0) {
            ranks.emplace_back(world);
        }
    }
    return ranks;
}

void CallEdges::begin(CallRef call) {
    const std::pair event(call.rank, m_clocks.passed(call.rank));
    for (auto [one, end] = m_waiters.equal_range(event); one != end; one = m_waiters.erase(one)) {
        m_woken.push_back(one->second);
    }
    if (const auto index = m_evidence.timeline.collectiveOf(call)) {
        const Collective collective = m_evidence.timeline.collectives()[index->value()];
        const std::size_t position = positionIn(collective, call.rank);
        updateArrivals(*index);
        if (position < collective.members.size() && collective.arrived[position] == MaybeCall(call) &&
            collective.finished[position]) {
            m_collectives.emplace(*collective.finished[position], *index);
        }
    }
    const trace::FunctionId function = m_details.arguments(call)->function;
    if (m_details.classOf(call) != trace::CallClass::WinSync) {
        return;
    }
    const std::uint64_t window = m_details.windowIdOf(call);
    if (function == trace::FunctionId::Win_post) {
        for (const RankId origin : m_exposed[{window, call.rank}] = groupOf(call)) {
            m_posts[{window, origin, call.rank}].push_back(beginOf(call));
            m_woken.push_back(origin);
        }
    } else if (function == trace::FunctionId::Win_start) {
        m_accessed[{window, call.rank}] = groupOf(call);
    } else if (function == trace::FunctionId::Win_complete) {
        for (const RankId target : std::exchange(m_accessed[{window, call.rank}], {})) {
            m_completes[{window, call.rank, target}].push_back(beginOf(call));
            m_woken.push_back(target);
        }
    }
}

std::vector<CallEdges::Link> CallEdges::awaitedLinks(CallRef call) const {
    const trace::FunctionId function = m_details.arguments(call)->function;
    const bool starts = function == trace::FunctionId::Win_start;
    const bool waits = function == trace::FunctionId::Win_wait ||
                       (function == trace::FunctionId::Win_test && m_evidence.results(call).flag);
    std::vector<Link> links;
    if (starts || waits) {
        const std::uint64_t window = m_details.windowIdOf(call);
        const auto& groups = starts ? m_accessed : m_exposed;
        if (const auto group = groups.find({window, call.rank}); group != groups.end()) {
            for (const RankId peer : group->second) {
                links.emplace_back(window, starts ? call.rank : peer, starts ? peer : call.rank);
            }
        }
    }
    return links;
}

/// The probed message is the next one of its kind that the rank receives.
MaybeCall CallEdges::probedSend(CallRef call) const {
    constexpr std::uint32_t kMostCalls = 4096;
    const Timeline& timeline = m_evidence.timeline;
    const DetailsPtr arguments = m_details.arguments(call);
    const trace::EventDetails& results = m_evidence.results(call);
    const RankId sender(results.flag ? worldRank(timeline, call.rank, arguments->comm, results.status.source)
                                     : -1);
    const std::uint32_t last = std::min(timeline.callCount(call.rank), call.call.value() + kMostCalls);
    for (std::uint32_t next = call.call.value(); sender.value() >= 0 && next < last; ++next) {
        const CallRef receive{call.rank, CallIndex(next)};
        for (const MessageIndex index : timeline.messagesOf(receive)) {
            const Message message = timeline.messages()[index.value()];
            if (message.post == MaybeCall(receive) && message.sender == sender &&
                message.tag == results.status.tag &&
                message.commId == timeline.comm(call.rank, arguments->comm).id) {
                return message.send;
            }
        }
    }
    return {};
}

std::vector<RankEvent> CallEdges::messageSources(CallRef call) const {
    using trace::CallClass;
    using enum trace::FunctionId;
    const CallClass kind = m_details.classOf(call);
    std::vector<RankEvent> sources;
    if (kind == CallClass::Probe || kind == CallClass::Iprobe || kind == CallClass::Mprobe ||
        kind == CallClass::Improbe) {
        if (const MaybeCall send = probedSend(call)) {
            sources.push_back(beginOf(*send));
        }
        return sources;
    }
    for (const MessageIndex index : m_evidence.timeline.messagesOf(call)) {
        const Message message = m_evidence.timeline.messages()[index.value()];
        if (!message.send || !message.post) {
            continue;
        }
        const trace::FunctionId send = trace::plainFunction(m_evidence.arguments(*message.send).function);
        // The mode of a persistent send is not at hand here, so it counts as synchronous.
        const bool synchronous = send == Ssend || send == Issend || send == Start || send == Startall;
        if (message.done == MaybeCall(call)) {
            sources.push_back(beginOf(*message.send));
        } else if (synchronous && message.sender == call.rank &&
                   (kind == CallClass::Send || trace::completesRequests(kind))) {
            sources.push_back(beginOf(*message.post));
        }
    }
    return sources;
}

std::vector<RankEvent> CallEdges::collectiveSources(const Collective& collective, RankId rank) const {
    using trace::DataFlow;
    const DataFlow flow = flowOfCollective(collective);
    std::vector<RankEvent> sources;
    if (flow == DataFlow::ToRoot && rank != collective.root) {
        return sources;
    }
    const std::size_t first = flow == DataFlow::FromRoot ? positionIn(collective, *collective.root) : 0;
    std::size_t end = collective.members.size();
    if (flow == DataFlow::FromRoot) {
        end = std::min(end, first + 1);
    } else if (flow == DataFlow::Prefix) {
        end = positionIn(collective, rank);
    }
    for (std::size_t i = first; i < end; ++i) {
        if (const MaybeCall arrived = collective.arrived[i]) {
            sources.push_back(beginOf(*arrived));
        }
    }
    return sources;
}

CallEdges::Arrivals& CallEdges::updateArrivals(CollectiveIndex index) {
    const Collective collective = m_evidence.timeline.collectives()[index.value()];
    Arrivals& arrivals = m_arrivals[index];
    for (; arrivals.leading < collective.members.size(); ++arrivals.leading) {
        if (const MaybeCall call = collective.arrived[arrivals.leading]; call && !hasPassed(beginOf(*call))) {
            break;
        }
    }
    while (!arrivals.waiters.empty() && arrivals.waiters.begin()->first <= arrivals.leading) {
        m_woken.push_back(arrivals.waiters.extract(arrivals.waiters.begin()).mapped());
    }
    return arrivals;
}

bool CallEdges::awaitBegins(RankId rank, std::span<const RankEvent> begins) {
    const auto missing = std::ranges::find_if_not(begins, [this](RankEvent one) { return hasPassed(one); });
    if (missing != begins.end()) {
        m_waiters.emplace(std::pair(missing->rank, missing->event), rank);
    }
    return missing == begins.end();
}

bool CallEdges::awaitMembers(RankId rank, CollectiveIndex index) {
    using trace::DataFlow;
    const Collective collective = m_evidence.timeline.collectives()[index.value()];
    const DataFlow flow = flowOfCollective(collective);
    if (flow == DataFlow::FromRoot || (flow == DataFlow::ToRoot && rank != collective.root)) {
        return awaitBegins(rank, collectiveSources(collective, rank));
    }
    const std::size_t needed =
        flow == DataFlow::Prefix ? positionIn(collective, rank) : collective.members.size();
    Arrivals& arrivals = updateArrivals(index);
    if (arrivals.leading < needed) {
        arrivals.waiters.emplace(needed, rank);
    }
    return arrivals.leading >= needed;
}

bool CallEdges::canEnd(CallRef call) {
    for (auto [one, end] = m_collectives.equal_range(call); one != end; ++one) {
        if (!awaitMembers(call.rank, one->second)) {
            return false;
        }
    }
    const auto& queues =
        m_details.arguments(call)->function == trace::FunctionId::Win_start ? m_posts : m_completes;
    const auto hasNews = [&queues](const Link& link) {
        const auto queue = queues.find(link);
        return queue != queues.end() && !queue->second.empty();
    };
    return std::ranges::all_of(awaitedLinks(call), hasNews) && awaitBegins(call.rank, messageSources(call));
}

void CallEdges::leaveCollective(CollectiveIndex index, RankId rank) {
    const Collective collective = m_evidence.timeline.collectives()[index.value()];
    auto meeting = m_meetings.find(index);
    if (meeting == m_meetings.end()) {
        const std::vector<RankEvent> sources = collectiveSources(collective, rank);
        const RankClocks::SharedClock clock = m_clocks.unite(sources);
        const bool isWhole = flowOfCollective(collective) == trace::DataFlow::All &&
                             std::ranges::all_of(sources, [this](RankEvent one) { return hasPassed(one); });
        if (!isWhole) {
            m_clocks.learn(rank, clock);
            return;
        }
        meeting = m_meetings.emplace(index, Meeting{clock, 0}).first;
    }
    m_clocks.learn(rank, meeting->second.clock);
    if (++meeting->second.left == collective.members.size()) {
        m_meetings.erase(meeting);
    }
}

void CallEdges::end(CallRef call) {
    for (auto [one, end] = m_collectives.equal_range(call); one != end; ++one) {
        leaveCollective(one->second, call.rank);
    }
    m_collectives.erase(call);
    std::vector<RankEvent> sources = messageSources(call);
    auto& queues =
        m_details.arguments(call)->function == trace::FunctionId::Win_start ? m_posts : m_completes;
    for (const Link& link : awaitedLinks(call)) {
        if (std::deque<RankEvent>& queue = queues[link]; !queue.empty()) {
            sources.push_back(queue.front());
            queue.pop_front();
        }
    }
    if (!sources.empty()) {
        m_clocks.learn(call.rank, m_clocks.unite(sources));
    }
}

} // namespace stopline::replay
