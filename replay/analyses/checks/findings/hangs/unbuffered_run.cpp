#include "replay/analyses/checks/findings/hangs/unbuffered_run.h"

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

void UnbufferedRun::addNeeds(CallRef call, std::vector<Need>& needs) const {
    using enum trace::FunctionId;
    using trace::CallClass;
    const Timeline& timeline = m_evidence.timeline;
    const trace::FunctionId function = m_evidence.arguments(call).function;
    const CallClass kind = trace::functionClass(function);
    const bool collective = kind == CallClass::Collective || kind == CallClass::CommCreate;
    const bool transfers = kind == CallClass::Send || kind == CallClass::Recv ||
                           kind == CallClass::Sendrecv || kind == CallClass::Mrecv || function == Wait ||
                           function == Waitall;
    if (!(collective || transfers) || !m_evidence.finished(call)) {
        return;
    }
    if (const auto index = collective ? timeline.collectiveOf(call) : std::nullopt) {
        for (const MaybeCall member : timeline.collectives()[index->value()].arrived) {
            if (member) {
                needs.push_back({*member, true});
            }
        }
        return;
    }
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
                origin ? trace::plainFunction(m_evidence.arguments(*origin).function) : Bsend;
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

void UnbufferedRun::run(RankId rank) {
    constexpr std::uint32_t kCallsAtOnce = 256;
    Rank& state = at(rank);
    const std::uint32_t first = state.call;
    state.queued = false;
    while (state.call < state.end) {
        while (!state.needs.empty() &&
               at(state.needs.back().call.rank).call >= state.needs.back().call.call.value()) {
            state.needs.pop_back();
        }
        if (!state.needs.empty() || state.call - first == kCallsAtOnce) {
            break;
        }
        if (++state.call < state.end) {
            addNeeds({rank, CallIndex(state.call)}, state.needs);
        }
    }
    if (state.call != first) {
        std::ranges::for_each(state.waiters, [this](RankId waiter) { wake(waiter); });
        state.waiters.clear();
    }
    if (!state.needs.empty()) {
        at(state.needs.back().call.rank).waiters.push_back(rank);
    } else if (state.call < state.end) {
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

bool UnbufferedRun::breakCycle(FindingList& findings) {
    const auto blocked = std::ranges::find_if(m_ranks, [](const Rank& rank) { return !rank.needs.empty(); });
    if (blocked == m_ranks.end()) {
        return false;
    }
    ++m_visits;
    std::vector<RankId> cycle;
    RankId rank(std::int32_t(blocked - m_ranks.begin()));
    for (; std::exchange(at(rank).visit, m_visits) != m_visits; rank = at(rank).needs.back().call.rank) {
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
