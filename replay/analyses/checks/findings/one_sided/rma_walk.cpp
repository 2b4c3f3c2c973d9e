#include "replay/analyses/checks/findings/one_sided/rma_walk.h"

#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/words.h"
#include "tracelib/format/functions/function_forms.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

std::vector<WindowFacts> windowFactsOf(const Evidence& evidence, const std::vector<CheckResults>& results) {
    std::vector<WindowFacts> facts;
    facts.reserve(results.size());
    for (const CheckResults& rank : results) {
        facts.emplace_back(evidence, rank);
    }
    return facts;
}

std::size_t clocksOf(const std::vector<WindowFacts>& facts) {
    std::set<std::uint32_t> hosts;
    std::ranges::transform(facts, std::inserter(hosts, hosts.end()), &WindowFacts::host);
    hosts.erase(0);
    return hosts.size();
}

} // namespace

RmaWalk::RmaWalk(const Evidence& evidence, const std::vector<CheckResults>& results, bool plans)
    : m_evidence(evidence), m_plans(plans), m_facts(windowFactsOf(evidence, results)),
      m_oneClock(clocksOf(m_facts) <= 1), m_clocks(results.size()), m_times(results.size()),
      m_stopped(clocksOf(m_facts) == 0 || evidence.timeline.startsLate().has_value()) {
    for (std::int32_t i = 0; i < std::ssize(m_facts); ++i) {
        m_ready.emplace_hint(m_ready.end(), i);
    }
}

void RmaWalk::takeTurn(RankId rank, FindingList& findings) {
    constexpr int kStepsAtOnce = 64;
    Step last = Step::Made;
    for (int count = 0; count < kStepsAtOnce && last == Step::Made; ++count) {
        last = step(rank, false, false, findings);
    }
    if (last != Step::Made) {
        m_ready.erase(rank);
    }
    if (last == Step::Timed) {
        m_timed.emplace(m_times[std::size_t(rank.value())], rank);
    } else if (last == Step::Blocked) {
        m_blocked.insert(rank);
    }
}

void RmaWalk::readyWokenRanks() {
    for (const RankId rank : m_calls.takeWoken()) {
        if (m_blocked.erase(rank) != 0) {
            m_ready.insert(rank);
        }
    }
}

bool RmaWalk::advance(FindingList& findings) {
    constexpr std::size_t kMostClockBytes = std::size_t{512} << 20U;
    if (m_stopped || (m_ready.empty() && m_timed.empty() && m_blocked.empty())) {
        return true;
    }
    if (!m_ready.empty()) {
        const auto next = m_ready.upper_bound(m_lastTurn);
        m_lastTurn = next != m_ready.end() ? *next : *m_ready.begin();
        takeTurn(m_lastTurn, findings);
    } else {
        // Ranks block each other only where a call counts as synchronizing although MPI let a rank pass it.
        const RankId rank = m_timed.empty() ? m_blocked.extract(m_blocked.begin()).value()
                                            : m_timed.extract(m_timed.begin()).value().second;
        step(rank, true, true, findings);
        m_ready.insert(rank);
        m_lastTurn = RankId(-1);
    }
    readyWokenRanks();
    if (!m_stopped && m_clocks.bytes() > kMostClockBytes) {
        noteIncomplete(
            RankId(0),
            u"The run is too long, so one-sided calls are not compared after event %1 of rank 0."_s.arg(
                m_clocks.passed(RankId(0))),
            findings);
        m_stopped = true;
    }
    return m_stopped;
}

RmaWalk::Step RmaWalk::step(RankId rank, bool timed, bool forced, FindingList& findings) {
    const Timeline& timeline = m_evidence.timeline;
    const WindowFacts& facts = m_facts[std::size_t(rank.value())];
    const EventIndex event(m_clocks.passed(rank) + 1);
    const auto call = event <= timeline.lastEvent(rank) ? timeline.callAt(rank, event) : std::nullopt;
    if (const auto last = facts.cutOff(); last && event > *last) {
        noteIncomplete(rank,
                       u"The check log is full, so one-sided calls are not compared after event %1."_s.arg(
                           last->value()),
                       findings);
        m_stopped = true;
    }
    // Without the rest of a rank's events, the others would seem not to synchronize.
    m_stopped = m_stopped || (!call && timeline.brokenOff(rank));
    if (!call || m_stopped) {
        return Step::Over;
    }
    const bool begins = timeline.isBegin(rank, event);
    if (!begins && !forced && !m_calls.canEnd(*call)) {
        return Step::Blocked;
    }
    const WindowFacts::Times times = facts.timesOf(call->call);
    std::uint64_t& time = m_times[std::size_t(rank.value())];
    const std::uint64_t eventTime = begins ? times.begin : times.end;
    time = timed ? 0 : eventTime;
    if (time != 0) {
        return Step::Timed;
    }
    m_clocks.pass(rank, event.value());
    begins ? begin(*call, findings) : end(*call, findings);
    return Step::Made;
}

RankEvent RmaWalk::eventOf(const MaybeCall& call, bool atEnd) const {
    if (!call) {
        return {};
    }
    const Call events = m_details.events(*call);
    return {call->rank, (atEnd ? events.end : events.begin).value()};
}

void RmaWalk::begin(CallRef call, FindingList& findings) {
    m_calls.begin(call);
    m_passive.begin(call);
    const auto transfer = m_evidence.timeline.transferOf(call);
    for (const WindowFacts::Use& use : m_facts[std::size_t(call.rank.value())].usesOf(call.call)) {
        if (!use.local) {
            addTransfer(call, use, findings);
        } else if (transfer) {
            addBuffer(call, use, eventOf(m_evidence.timeline.transfer(*transfer).local, false), findings);
        } else if (!use.writes) {
            addBuffer(call, use, eventOf(call, false), findings);
        }
    }
}

void RmaWalk::end(CallRef call, FindingList& findings) {
    m_calls.end(call);
    m_passive.end(call);
    if (m_plans) {
        m_planner.end(call, m_passive.ownLockOf(call.rank));
    }
    // A receive writes only after its message was sent, which is certain at the end of a blocking call.
    const trace::CallClass kind = m_details.classOf(call);
    for (const WindowFacts::Use& use : m_facts[std::size_t(call.rank.value())].usesOf(call.call)) {
        if (use.local && use.writes && kind != trace::CallClass::Rma && !trace::createsRequest(kind)) {
            addBuffer(call, use, eventOf(call, true), findings);
        }
    }
}

void RmaWalk::addBuffer(CallRef call, const WindowFacts::Use& use, RankEvent done, FindingList& findings) {
    const auto [lock, window] = m_passive.ownLockOf(call.rank);
    if (done.event != 0) {
        m_conflicts.add({call, call.rank, 0, &use, 0, false, lock, window, eventOf(call, false), done, {}},
                        findings);
    }
}

void RmaWalk::addTransfer(CallRef call, const WindowFacts::Use& use, FindingList& findings) {
    using enum trace::FunctionId;
    const DetailsPtr arguments = m_details.arguments(call);
    WindowAccess access;
    access.call = call;
    access.owner = RankId(worldRank(m_evidence.timeline, call.rank, arguments->comm, arguments->sendPeer));
    access.lockedWindow = access.window = m_details.windowIdOf(call);
    access.use = &use;
    const bool isKnown = access.owner.value() >= 0 && access.owner.value() < std::ssize(m_facts);
    const WindowFacts::Window* window =
        isKnown ? m_facts[std::size_t(access.owner.value())].window(access.window) : nullptr;
    if (window == nullptr) {
        return;
    }
    std::int64_t offset = 0;
    if (__builtin_mul_overflow(use.displacement, window->unit, &offset)) {
        offset = trace::AccessRecord::kLimit;
    }
    access.origin = window->memory.address +
                    std::clamp(offset, -trace::AccessRecord::kLimit, trace::AccessRecord::kLimit);
    const auto index = m_evidence.timeline.transferOf(call);
    if (!checkBounds(access, *window, findings) || !index) {
        return;
    }
    const Transfer transfer = m_evidence.timeline.transfer(*index);
    if (transfer.target != access.owner || (transfer.epoch == Epoch::Fence && !transfer.local)) {
        return; // MPI has refused it, or it has no epoch
    }
    const trace::FunctionId function = trace::plainFunction(arguments->function);
    access.atomic = function != Put && function != Rput && function != Get && function != Rget;
    access.lock = m_passive.lockOf(call.rank, access.window, access.owner);
    access.begin = eventOf(call, false);
    // A read has taken place once its result is there. So has the update of an atomic fetch.
    const bool fetches = transfer.bytesIn != 0;
    access.doneAtOrigin = eventOf(fetches ? transfer.local : transfer.remote, false);
    access.doneAtOwner = eventOf(transfer.seen, true);
    m_conflicts.add(access, findings);
    m_passive.add(access, fetches ? transfer.local : MaybeCall());
    const bool isOrderKnown = m_oneClock || access.lock == HeldLock::None;
    if (m_plans && isOrderKnown) {
        m_planner.add(access);
    }
    if (!isOrderKnown && !std::exchange(m_notedClocks, true)) {
        noteIncomplete(
            call.rank,
            u"The ranks run on several hosts, so transfers under locks are not compared between ranks."_s,
            findings);
    }
}

bool RmaWalk::checkBounds(const WindowAccess& access, const WindowFacts::Window& window,
                          FindingList& findings) const {
    const WindowFacts::Use& use = *access.use;
    const trace::Region all{access.origin + use.first, use.bytes, 1, 0};
    if (window.memoryAt(all.begin) != nullptr && window.memoryAt(all.end() - 1) != nullptr) {
        return true;
    }
    const QString name = m_evidence.nameOf(access.call);
    const QString text =
        window.dynamic
            ? u"%1 accesses %2 bytes of rank %3 that are not all attached to the window."_s.arg(name)
                  .arg(use.bytes)
                  .arg(rankText(access.owner))
            : u"%1 accesses %2, which has %3 bytes (displacement %4, disp_unit %5)."_s
                  .arg(name, windowBytesText(&window, access.owner, all))
                  .arg(window.memory.bytes)
                  .arg(use.displacement)
                  .arg(window.unit);
    findings.add(FindingKind::RmaBounds, text,
                 {m_evidence.side(access.call), m_evidence.side(window.memory.call)});
    return false;
}

void RmaWalk::noteIncomplete(RankId rank, const QString& text, FindingList& findings) const {
    FindingSide side = m_evidence.side(rank, EventIndex(m_clocks.passed(rank)), CodeAddress(0));
    side.site = u"one-sided"_s;
    findings.add(FindingKind::Incomplete, text, {side});
}

} // namespace stopline::replay
