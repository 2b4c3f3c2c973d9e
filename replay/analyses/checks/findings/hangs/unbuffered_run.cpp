#include "replay/analyses/checks/findings/hangs/unbuffered_run.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/analyses/checks/findings/hangs/wait_graph.h"
#include "tracelib/format/functions/function_forms.h"
#include "tracelib/format/logs/check_log.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

UnbufferedRun::UnbufferedRun(const Evidence& evidence, const std::vector<RankScan>& scans)
    : m_evidence(evidence), m_scans(scans), m_ranks(scans.size()) {
    for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
        const RankId rank(i);
        at(rank).end = evidence.timeline.callCount(rank);
        at(rank).call = evidence.timeline.hasThreads(rank) ? at(rank).end : 0;
        m_queue.push_back(rank);
    }
}

void UnbufferedRun::begin(CallRef call) {
    using enum trace::FunctionId;
    using trace::CallClass;
    const trace::FunctionId function = m_evidence.functionOf(call);
    const CallClass kind = trace::functionClass(function);
    const bool collective = kind == CallClass::Collective || kind == CallClass::CommCreate;
    const bool transfers = kind == CallClass::Send || kind == CallClass::Recv ||
                           kind == CallClass::Sendrecv || kind == CallClass::Mrecv || function == Wait ||
                           function == Waitall;
    if (!(collective || transfers) || !m_evidence.finished(call)) {
        return;
    }
    if (const auto index = collective ? m_evidence.timeline.collectiveOf(call) : std::nullopt) {
        join(call.rank, *index);
    } else {
        addMessageNeeds(call, at(call.rank).needs);
    }
}

std::vector<CallRef> UnbufferedRun::absentFrom(CollectiveIndex collective) {
    std::vector<CallRef> absent;
    for (const MaybeCall member : m_evidence.timeline.collectives()[collective.value()].arrived) {
        if (member && !hasBegun(*member)) {
            absent.push_back(*member);
        }
    }
    return absent;
}

void UnbufferedRun::join(RankId rank, CollectiveIndex collective) {
    if (!m_meetings.contains(collective)) {
        const std::vector<CallRef> absent = absentFrom(collective);
        if (absent.empty()) {
            return;
        }
        for (const CallRef member : absent) {
            at(member.rank).waiters.push({.call = member.call.value(), .who = collective});
        }
        m_meetings[collective].absent = absent.size();
    }
    m_meetings[collective].present.push_back(rank);
    at(rank).meeting = collective;
}

void UnbufferedRun::addMessageNeeds(CallRef call, std::vector<Need>& needs) const {
    using enum trace::FunctionId;
    const Timeline& timeline = m_evidence.timeline;
    for (const MessageIndex index : timeline.messagesOf(call)) {
        const Message message = timeline.messages()[index.value()];
        if (message.state != MessageState::Matched || !message.send || !message.post) {
            continue;
        }
        if (message.done == call) {
            if (!message.wildcardSource) {
                needs.push_back({*message.send, false});
            }
        } else if (message.sender == call.rank && (!message.wildcardSource || message.post == message.done)) {
            const MaybeCall origin =
                m_scans[std::size_t(call.rank.value())].origin(*message.send, message, true);
            const trace::FunctionId mode =
                origin ? trace::plainFunction(m_evidence.functionOf(*origin)) : Bsend;
            // A wait on a handle that several sends share may stand for any of them.
            const bool ambiguous = m_evidence.arguments(call).shared &&
                                   m_scans[std::size_t(call.rank.value())].leavesRequests(call);
            if (mode != Bsend && mode != Ibsend && mode != Bsend_init && !ambiguous) {
                needs.push_back({*message.post, mode != Ssend && mode != Issend && mode != Ssend_init});
            }
        }
    }
}

void UnbufferedRun::wake(RankId rank) {
    if (!std::exchange(at(rank).queued, true)) {
        m_queue.push_back(rank);
    }
}

void UnbufferedRun::wakeWaiters(Rank& state) {
    for (; !state.waiters.empty() && state.waiters.top().call <= state.call; state.waiters.pop()) {
        if (const auto* rank = std::get_if<RankId>(&state.waiters.top().who)) {
            wake(*rank);
            continue;
        }
        const auto meeting = m_meetings.find(std::get<CollectiveIndex>(state.waiters.top().who));
        STOPLINE_ASSERT(meeting != m_meetings.end(), "a meeting lasts until all its members have come");
        if (--meeting->second.absent > 0) {
            continue;
        }
        for (const RankId member : meeting->second.present) {
            if (at(member).meeting == meeting->first) {
                at(member).meeting.reset();
                wake(member);
            }
        }
        m_meetings.erase(meeting);
    }
}

void UnbufferedRun::awaitLastNeed(RankId rank) {
    const CallRef call = at(rank).needs.back().call;
    at(call.rank).waiters.push({.call = call.call.value(), .who = rank});
}

void UnbufferedRun::run(RankId rank) {
    constexpr std::uint32_t kCallsAtOnce = 256;
    Rank& state = at(rank);
    const std::uint32_t first = state.call;
    state.queued = false;
    while (state.call < state.end && !state.meeting) {
        while (!state.needs.empty() && hasBegun(state.needs.back().call)) {
            state.needs.pop_back();
        }
        if (!state.needs.empty() || state.call - first == kCallsAtOnce) {
            break;
        }
        if (++state.call < state.end) {
            begin({rank, CallIndex(state.call)});
        }
    }
    wakeWaiters(state);
    if (!state.needs.empty()) {
        awaitLastNeed(rank);
    } else if (state.call < state.end && !state.meeting) {
        wake(rank);
    }
}

bool UnbufferedRun::advance(FindingList& findings) {
    constexpr int kTurnsAtOnce = 16;
    for (int turn = 0; turn < kTurnsAtOnce; ++turn) {
        if (m_queue.empty() && !breakCycle(findings)) {
            return true;
        }
        const RankId rank = m_queue.back();
        m_queue.pop_back();
        run(rank);
    }
    return false;
}

RankId UnbufferedRun::blockerOf(RankId rank) {
    Rank& state = at(rank);
    if (const std::optional<CollectiveIndex> collective = std::exchange(state.meeting, std::nullopt)) {
        for (const CallRef member : absentFrom(*collective)) {
            state.needs.push_back({.call = member, .optional = true});
        }
        awaitLastNeed(rank);
    }
    return state.needs.back().call.rank;
}

bool UnbufferedRun::breakCycle(FindingList& findings) {
    // No rank can run now, so each one that is not at its end is blocked.
    while (m_firstUnfinished < m_ranks.size() &&
           m_ranks[m_firstUnfinished].call == m_ranks[m_firstUnfinished].end) {
        ++m_firstUnfinished;
    }
    if (m_firstUnfinished == m_ranks.size()) {
        return false;
    }
    ++m_visits;
    std::vector<RankId> cycle;
    RankId rank(static_cast<std::int32_t>(m_firstUnfinished));
    for (; std::exchange(at(rank).visit, m_visits) != m_visits; rank = blockerOf(rank)) {
        cycle.push_back(rank);
    }
    cycle.erase(cycle.begin(), std::ranges::find(cycle, rank));
    // Without an optional wait the cycle could not have run: the trace is damaged.
    const bool possible =
        std::ranges::any_of(cycle, [this](RankId one) { return at(one).needs.back().optional; });
    if (possible) {
        report(cycle, findings);
    }
    // Buffering a send disturbs the rest of the run less than leaving a collective early.
    const auto sends = [this](RankId one) {
        return at(one).needs.back().optional &&
               !m_evidence.timeline.collectiveOf({one, CallIndex(at(one).call)});
    };
    const bool hasSend = std::ranges::any_of(cycle, sends);
    for (const RankId member : cycle) {
        if (hasSend ? sends(member) : at(member).needs.back().optional || !possible) {
            at(member).needs.pop_back();
            wake(member);
        }
    }
    return true;
}

void UnbufferedRun::report(const std::vector<RankId>& cycle, FindingList& findings) {
    std::vector<std::pair<RankId, CodeAddress>> places;
    places.reserve(cycle.size());
    for (const RankId rank : cycle) {
        places.emplace_back(rank, m_evidence.siteOf({rank, CallIndex(at(rank).call)}));
    }
    const std::uint32_t repeats = ++m_repeats[places];
    if (repeats > trace::kMostRepeats) {
        return;
    }
    RankLists lists;
    WaitGraph graph;
    for (const RankId rank : cycle) {
        graph.add(m_evidence.side({rank, CallIndex(at(rank).call)}),
                  {{lists.keep({at(rank).needs.back().call.rank.value()})}});
    }
    graph
        .report(FindingKind::PotentialDeadlock, u"Only buffering prevents a deadlock: %1."_s,
                {u"would wait"_s, u"would wait"_s}, findings)
        .mayBeMore |= repeats == trace::kMostRepeats;
}

} // namespace stopline::replay
