#include "replay/analyses/checks/findings/evidence/rank_scan.h"

#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

using trace::CallClass;

RankScan::RankScan(const Evidence& evidence, RankId rank, const CheckResults& results)
    : m_evidence(evidence), m_rank(rank), m_next(evidence.timeline.firstEvent(rank).value()),
      m_threads(evidence.timeline.hasThreads(rank)),
      m_hiddenCalls(std::ranges::any_of(results.notes(trace::CheckRecord::Kind::Hidden),
                                        [](const CheckResults::Note& note) { return note.text.empty(); })),
      m_leavesRequests(evidence.timeline.callCount(rank) + std::size_t{1}) {
    for (const CheckResults::Note& released : results.notes(trace::CheckRecord::Kind::Released)) {
        m_freedInCallbacks.insert(CommIndex(std::uint32_t(released.count)));
    }
    for (const CheckResults::Note& unfreed : results.notes(trace::CheckRecord::Kind::Unfreed)) {
        if (const MaybeCall call = results.callOf(unfreed.call)) {
            m_unfreed.insert(*call);
        }
    }
    for (const trace::CheckRecord& record : results.problems()) {
        const bool overwrites = record.problem == trace::RankProblem::RequestOverwritten;
        const MaybeCall victim = overwrites ? results.callOf(record.call) : MaybeCall();
        if (const MaybeCall by = victim ? results.callOf(record.other) : MaybeCall()) {
            m_overwrites.push_back({*victim, *by, record.count});
        }
    }
    if (!results.notes(trace::CheckRecord::Kind::Threaded).empty()) {
        m_unchecked.add(UncheckedFeatures::DataRaces);
    }
    if (m_hiddenCalls) {
        m_unchecked.add(UncheckedFeatures::Callbacks);
    }
}

std::vector<CallRef> RankScan::idleRequests() const {
    std::vector<CallRef> calls;
    for (const RequestTracker::Open& request : m_requests.idle()) {
        if (!m_failed.contains(request.madeBy)) {
            calls.push_back(callAt(request.madeBy));
        }
    }
    return calls;
}

CallRef RankScan::callAt(EventIndex event) const {
    return m_evidence.timeline.callAt(m_rank, event).value_or(CallRef{m_rank, CallIndex(0)});
}

bool RankScan::advance(FindingList& findings) {
    constexpr std::uint64_t kEventsAtOnce = 4096;
    const Timeline& timeline = m_evidence.timeline;
    const std::uint64_t last = timeline.lastEvent(m_rank).value();
    for (const std::uint64_t stop = std::min(last, m_next + kEventsAtOnce); m_next <= stop; ++m_next) {
        const EventIndex event(m_next);
        const DetailsPtr detailsOwner = timeline.sharedDetails(m_rank, timeline.eventDetails(m_rank, event));
        const trace::EventDetails& details = *detailsOwner;
        m_requests.add(event, details);
        m_listsCut = m_listsCut || details.truncated;
        if (details.kind == trace::EventKind::Begin) {
            onBegin(event, details, findings);
        } else {
            onEnd(event, details);
        }
    }
    if (m_next > last && m_evidence.finalizes(m_rank)) {
        reportLeaks(findings);
    }
    return m_next > last;
}

void RankScan::onBegin(EventIndex event, const trace::EventDetails& begin, FindingList& findings) {
    const Timeline& timeline = m_evidence.timeline;
    const CallClass kind = trace::functionClass(begin.function);
    m_unchecked.addCall(timeline, m_rank, begin);
    if (kind == CallClass::CommFree || kind == CallClass::WinFree) {
        m_handles.erase(begin.comm);
    } else if (kind == CallClass::RequestFree) {
        if (begin.requests.empty() || begin.requests.front().back == trace::RequestRef::kNull ||
            begin.requests.front().back == trace::RequestRef::kUnknown) {
            ++m_idleFreed;
        }
    } else if (kind == CallClass::SendInit || kind == CallClass::RecvInit) {
        const bool sending = kind == CallClass::SendInit;
        const Envelope envelope{
            sending, timeline.comm(m_rank, begin.comm).id,
            worldRank(timeline, m_rank, begin.comm, sending ? begin.sendPeer : begin.recvPeer),
            sending ? begin.sendTag : begin.recvTag};
        if (const auto [entry, isNew] = m_persistent.try_emplace(envelope, callAt(event)); !isNew) {
            entry->second = {};
        }
    } else if (m_threads && (kind == CallClass::Collective || kind == CallClass::Icollective ||
                             kind == CallClass::Neighbor || begin.function == trace::FunctionId::Comm_dup ||
                             begin.function == trace::FunctionId::Comm_split)) {
        for (const auto& [thread, other] : m_inCollective) {
            if (m_evidence.arguments(other).comm == begin.comm) {
                findings.add(FindingKind::ConcurrentCollectives,
                             u"Two threads of rank %1 are in collectives of %2 at the same time."_s.arg(
                                 rankText(m_rank), commText(begin.comm)),
                             {m_evidence.side(callAt(event)), m_evidence.side(other)});
                break;
            }
        }
        m_inCollective[begin.thread] = callAt(event);
    }
}

void RankScan::onEnd(EventIndex event, const trace::EventDetails& end) {
    m_inCollective.erase(end.thread);
    if (!end.completions.empty() && !m_requests.empty()) {
        m_leavesRequests[callAt(event).call.value()] = true;
    }
    if (end.error != trace::ErrorClass::Success) {
        m_failed.insert(m_evidence.timeline.call(callAt(event)).begin);
        if (trace::functionName(end.function).starts_with("MPI_File_")) {
            m_failedFileCalls.push_back(callAt(event));
        }
    } else if (end.newComm != kNoComm && trace::functionClass(end.function) != CallClass::FileOpen &&
               !m_freedInCallbacks.contains(end.newComm)) {
        m_handles[end.newComm] = callAt(event);
    }
}

void RankScan::explainLeak(CallRef made, Finding& finding) const {
    const auto overwrite =
        std::ranges::find(m_overwrites, m_evidence.siteOf(made),
                          [this](const Overwrite& one) { return m_evidence.siteOf(one.victim); });
    if (overwrite != m_overwrites.end() && finding.sides.size() == 1) {
        finding.sides.push_back(m_evidence.side(overwrite->by));
        finding.sides.back().action =
            m_evidence.nameOf(overwrite->by) + u" overwrites the handle of that request"_s;
    }
}

void RankScan::reportLeaks(FindingList& findings) const {
    struct Leak {
        CallRef first;
        std::uint64_t count;
        QString noun;
    };
    std::map<std::pair<FindingKind, CodeAddress>, Leak> leaks;
    const auto count = [&](FindingKind kind, CallRef call, const QString& noun) {
        ++leaks.try_emplace({kind, m_evidence.siteOf(call)}, Leak{call, 0, noun}).first->second.count;
    };
    for (const RequestTracker::Open& request : m_requests.open()) {
        if (!m_listsCut && !m_hiddenCalls && !m_failed.contains(request.madeBy)) {
            count(FindingKind::RequestLeak, callAt(request.madeBy),
                  request.cancelled ? u"cancelled request"_s : u"request"_s);
        }
    }
    // MPI gives one handle to all sends that complete at once, so the trace may have the wrong ones open.
    std::uint64_t open = 0;
    std::uint64_t overwritten = 0;
    std::map<std::pair<FindingKind, CodeAddress>, Leak> lost;
    for (const auto& [key, leak] : leaks) {
        open += leak.count;
    }
    for (const Overwrite& one : m_overwrites) {
        if (m_evidence.classOf(one.victim) == CallClass::Isend) {
            overwritten += one.count;
            lost.try_emplace({FindingKind::RequestLeak, m_evidence.siteOf(one.victim)},
                             Leak{one.victim, 0, u"request"_s})
                .first->second.count += one.count;
        }
    }
    if (overwritten == open) {
        leaks = std::move(lost);
    }
    for (const auto& [handle, call] : m_handles) {
        const bool window = m_evidence.classOf(call) == CallClass::WinCreate;
        count(window ? FindingKind::WindowLeak : FindingKind::CommunicatorLeak, call,
              window ? u"window"_s : u"communicator"_s);
    }
    for (const auto& [key, leak] : leaks) {
        const QString what =
            leak.count == 1 ? u"a "_s + leak.noun : u"%1 %2s"_s.arg(leak.count).arg(leak.noun);
        const QString text = key.first == FindingKind::RequestLeak
                                 ? u"Rank %1 reaches MPI_Finalize with %2 of this %3 still open."_s
                                 : u"Rank %1 never frees %2 made by this %3."_s;
        explainLeak(leak.first,
                    findings.add(key.first, text.arg(rankText(m_rank), what, m_evidence.nameOf(leak.first)),
                                 {m_evidence.side(leak.first)}, leak.count));
    }
    reportIdleRequests(findings);
}

/// They hold no message, so they count as other handles do. Unless the checks tell which ones were freed, a
/// call is blamed only for those it has made beyond all that the rank has freed.
void RankScan::reportIdleRequests(FindingList& findings) const {
    std::map<CodeAddress, std::vector<CallRef>> bySite;
    const std::vector<CallRef> idle = m_listsCut || m_hiddenCalls ? std::vector<CallRef>() : idleRequests();
    const auto isUnfreed = [this](CallRef call) { return m_unfreed.contains(call); };
    const bool exact = std::size_t(std::ranges::count_if(idle, isUnfreed)) + m_idleFreed == idle.size();
    const std::size_t freed = exact ? 0 : m_idleFreed;
    for (const CallRef call : idle) {
        if (!exact || isUnfreed(call)) {
            bySite[m_evidence.siteOf(call)].push_back(call);
        }
    }
    for (const auto& [site, calls] : bySite) {
        if (calls.size() <= freed) {
            continue;
        }
        const std::size_t left = calls.size() - freed;
        const FindingSide side = m_evidence.side(calls.front());
        const QString what = left == 1 ? u"a persistent request"_s : u"%1 persistent requests"_s.arg(left);
        const bool isNew = findings.find(FindingKind::RequestLeak, side) == nullptr;
        Finding& finding = findings.add(FindingKind::RequestLeak,
                                        u"Rank %1 never frees %2 made by this %3."_s.arg(
                                            rankText(m_rank), what, m_evidence.nameOf(calls.front())),
                                        {side}, left);
        if (left >= kManyHandles) {
            finding.level = FindingLevel::Warning;
        } else if (isNew) {
            finding.level = FindingLevel::Note;
        }
        explainLeak(calls.front(), finding);
    }
}

MaybeCall RankScan::origin(CallRef call, const Message& message, bool sending) const {
    if (m_evidence.classOf(call) != CallClass::Start) {
        return call;
    }
    const std::int32_t source = message.wildcardSource ? -1 : message.sender.value();
    const std::int32_t peer = sending ? message.receiver.value() : source;
    const auto found = m_persistent.find(
        {sending, message.commId, peer, !sending && message.wildcardTag ? kAnyTag : message.tag});
    return found == m_persistent.end() ? MaybeCall() : found->second;
}

} // namespace stopline::replay
