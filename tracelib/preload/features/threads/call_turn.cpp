#include "tracelib/preload/features/threads/call_turn.h"

#include "tracelib/format/control/timeout_report.h"
#include "tracelib/preload/features/threads/open_call.h"
#include "tracelib/preload/features/threads/worker_rest.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/segment_gate.h"

namespace stopline::preload {

constinit CallTurn callTurn{};

namespace {

constexpr std::uint32_t kTakeOverMs = 50;

/// These change the log's tables of requests and keys in a way that depends on the order within MPI.
bool isIndivisible(const CallSpec& spec) {
    return spec.action == Action::Start || spec.action == Action::FreeRequest ||
           spec.action == Action::CreateKey;
}

bool provideSuspension(CallTurn::Suspension*& place) {
    if (place == nullptr) {
        place = static_cast<CallTurn::Suspension*>(takePages(sizeof *place));
    }
    if (place == nullptr) {
        endDataLog(trace::DataLimit::Memory);
    }
    return place != nullptr;
}

void logCaller(unsigned slot) {
    dataLog.state.setCaller(slot);
    rank.programThreads.expectOtherCallers();
    dataLog.logger.threadInput(trace::kCallerKey, slot);
}

/// For a replay's wait without the turn. Another thread may stop meanwhile, and the main thread takes the
/// checkpoint of that stop only outside its calls.
template <typename Wait>
void waitOutsideCall(Wait wait) {
    const bool inCall = std::exchange(thread.inCall, false);
    std::atomic_signal_fence(std::memory_order_seq_cst);
    takePendingSignal();
    wait();
    std::atomic_signal_fence(std::memory_order_seq_cst);
    thread.inCall = inCall;
}

} // namespace

bool CallTurn::lockCalls() {
    constexpr std::uint32_t kPatienceMs = 20'000;
    for (std::uint32_t waited = 0; !m_abandoned.load(std::memory_order_relaxed); waited += kTakeOverMs) {
        if (threadOrder.callLock.lock(kTakeOverMs) || takeOver()) {
            return true;
        }
        if (waited >= kPatienceMs && !rank.replays()) {
            trace::reportTimeout("the turn of an MPI call");
            endDataLog(trace::DataLimit::Threads);
            m_abandoned = true;
        }
    }
    return false;
}

/// The lock passes to the calling thread. Its former holder learns that in takeBack().
bool CallTurn::takeOver() {
    Suspension* other = m_offered.exchange(nullptr);
    if (other != nullptr) {
        noteSuspended(*other);
    }
    return other != nullptr;
}

void CallTurn::noteSuspended(Suspension& call) {
    m_unsplit = &call;
    m_incomplete += call.canContinue() ? 0 : 1;
}

/// The main thread gets its slot, which is the first, only when it starts another thread.
CallTurn::Suspension*& CallTurn::ownSuspension() {
    return m_suspensions[thread.slot != 0 ? thread.slot - 1 : 0];
}

void CallTurn::hold() {
    thread.hasTurn = true;
    std::atomic_signal_fence(std::memory_order_seq_cst);
    if (!rank.replays()) {
        splitSuspended();
    }
}

void CallTurn::splitSuspended() {
    if (Suspension* other = std::exchange(m_unsplit, nullptr)) {
        other->isSplit = true;
        if (!dataLog.state.isShared()) { // a replay expects split calls only after a caller's record
            logCaller(dataLog.state.caller);
        }
        dataLog.logger.setAside(other->key, other->logged);
    }
}

void CallTurn::noteCaller() {
    if (const unsigned slot = thread.slot - 1U; dataLog.state.caller != slot) {
        logCaller(slot);
    }
    segmentGate.beginTurn(dataLog.state.position.calls); // a probe may start inside this call
}

CallTurn::Outcome CallTurn::take(const LoggedCall* call, bool inCallback) {
    if (!threadLog.isActive()) [[likely]] {
        return Outcome::Taken;
    }
    // Older logs have the values of a callback in the call stream.
    const bool isThreadValue = call == nullptr && dataLog.state.isShared() && !(inCallback && rank.replays());
    if (isThreadValue || !lockCalls()) {
        return Outcome::Refused;
    }
    hold();
    if (rank.replays()) {
        const OpenCall open(call);
        const Outcome outcome = awaitLoggedTurn(call);
        if (outcome != Outcome::Taken) {
            return outcome;
        }
        const bool awaitsRest = !threadOrder.isLost() && workerRest.isAwaited();
        if (const std::uint64_t calls = dataLog.replayer.calls();
            awaitsRest || segmentGate.isClosed(calls) || !segmentGate.isSettled()) {
            give();
            waitOutsideCall([calls, awaitsRest] {
                segmentGate.pass(calls);
                segmentGate.settle();
                if (awaitsRest) {
                    workerRest.await();
                }
            });
            lockCalls();
            hold();
            if (calls != dataLog.replayer.calls()) { // the order is lost, and another thread was faster
                give();
                return take(call, inCallback);
            }
        }
        segmentGate.beginTurn(dataLog.replayer.calls());
        return outcome;
    }
    if (call == nullptr && dataLog.state.isShared()) {
        give();
        return Outcome::Refused;
    }
    noteCaller();
    return Outcome::Taken;
}

bool CallTurn::takeBetweenCalls() {
    constexpr std::uint32_t kBriefMs = 100;
    constexpr std::uint32_t kPatienceMs = 400;
    if (!threadLog.isActive()) {
        return true;
    }
    for (std::uint32_t waited = kBriefMs; !threadOrder.callLock.lock(kBriefMs); waited += kBriefMs) {
        if (rank.replays() || m_offered.load() != nullptr) {
            return false; // no checkpoint could continue that call
        }
        if (waited == kPatienceMs) {
            trace::reportTimeout("the turn of a checkpoint");
            return false;
        }
    }
    hold();
    return true;
}

void CallTurn::give() {
    if (!thread.hasTurn) [[likely]] {
        return;
    }
    thread.suspends = thread.suspends && thread.suspended;
    segmentGate.endTurn(dataLog.state.position.calls);
    if (rank.replays()) {
        threadOrder.callsHaveReached(dataLog.replayer.calls());
    } else {
        stepCursor.calls = dataLog.state.position.calls; // its next step need not wait for its own polls
    }
    threadOrder.callLock.unlock();
    std::atomic_signal_fence(std::memory_order_seq_cst);
    thread.hasTurn = false;
    takePendingSignal();
}

CallTurn::Suspension* CallTurn::prepareSuspension(const LoggedCall& call) {
    if (!thread.hasTurn || isIndivisible(*call.spec)) [[likely]] {
        return nullptr;
    }
    Suspension*& own = ownSuspension();
    if (!provideSuspension(own)) {
        give();
        return nullptr;
    }
    own->key = call.key();
    own->keepsTurn = !call.spec->waits;
    thread.suspends = true;
    return own;
}

void CallTurn::giveForNow() {
    Suspension& own = *ownSuspension();
    if (!own.keepsTurn) {
        noteSuspended(own);
        thread.suspended = true;
        give();
    } else if (!std::exchange(own.offers, true)) { // the call of an error handler comes here again
        m_offered.store(&own, std::memory_order_release);
    }
}

void CallTurn::takeBack() {
    Suspension& own = *ownSuspension();
    if (Suspension* offered = &own;
        std::exchange(own.offers, false) && !m_offered.compare_exchange_strong(offered, nullptr)) {
        thread.suspended = true;
        thread.hasTurn = false;
    }
    if (!thread.suspended) {
        return;
    }
    const bool locked = lockCalls();
    thread.suspended = false;
    if (!locked) {
        thread.suspends = false;
        return;
    }
    m_incomplete -= own.canContinue() ? 0 : 1;
    m_unsplit = m_unsplit == &own ? nullptr : m_unsplit;
    hold();
    noteCaller();
    if (std::exchange(own.isSplit, false)) {
        dataLog.logger.takeUp(own.logged);
    }
}

CallLogger::InterruptedCall* CallTurn::enterCallback() {
    Suspension*& own = ownSuspension();
    if (!provideSuspension(own) || !provideSuspension(own->inner)) {
        return nullptr;
    }
    ++m_incomplete; // a past process could not return into MPI
    own->inner->outer = own;
    return &std::exchange(own, own->inner)->logged;
}

void CallTurn::leaveCallback() {
    --m_incomplete;
    Suspension*& own = ownSuspension();
    own = own->outer;
}

void CallTurn::leaveMpi() {
    thread.suspends = thread.suspended = thread.asking = false;
    thread.depth = 0;
    ownSuspension()->entry.resume();
}

std::optional<CallTurn::Outcome> CallTurn::decide(const LoggedCall& call, bool stalled) {
    CallReplayer& replayer = dataLog.replayer;
    const bool byKey = threadOrder.isLost() || threadOrder.hasUnorderedTasks();
    const bool awaitsOthers = byKey && !m_othersOnlySpin;
    while (true) {
        const bool isOwn = replayer.nextCaller() == thread.slot - 1U;
        if (replayer
                .atEndOfLog()) { // the call ends the replay, so other threads may finish their steps first
            const bool hasCompany = dataLog.state.isShared() || workerRest.othersMayWork();
            const bool now = isOwn && !call.begun && !(hasCompany && replayer.isInteractive());
            return now || stalled ? std::optional(Outcome::Taken) : std::nullopt;
        }
        if ((isOwn || byKey) && replayer.isNext(call, isOwn)) {
            return Outcome::Taken;
        }
        const bool isLoose = !call.begun && (call.events == Events::Poll || replayer.hasRepeated(call));
        const bool mayPass = stalled ? isOwn || threadOrder.isLost() : isOwn && !awaitsOthers;
        if (mayPass && (stalled || !isLoose || !replayer.nextHasRecord()) && replayer.passIdleCall()) {
            continue;
        }
        if (stalled && !isOwn && isLoose && !std::exchange(m_pollsFreely, true)) {
            return Outcome::Extra;
        }
        if (stalled && !isOwn && !threadOrder.isLost()) {
            threadOrder.lose("has threads that make their MPI calls in another order than they did live");
            return std::nullopt;
        }
        if (stalled || (isOwn && !awaitsOthers && !isLoose)) {
            return Outcome::Taken; // the replayer names the difference
        }
        return isLoose && (isOwn || m_pollsFreely) ? std::optional(Outcome::Extra) : std::nullopt;
    }
}

CallTurn::Outcome CallTurn::awaitLoggedTurn(const LoggedCall* call) {
    constexpr std::int64_t kExtraPollNs = 100'000;
    if (call == nullptr) {
        const bool isOwn = dataLog.replayer.nextCaller() == thread.slot - 1U;
        if (dataLog.state.isShared() && !(isOwn && dataLog.replayer.nextIsValue())) {
            give();
        }
        return thread.hasTurn ? Outcome::Taken : Outcome::Refused;
    }
    // Threads that spin for work look busy for ever. Looks are counted, because time also passes at a stop.
    constexpr std::int64_t kMostLooks = 10'000'000'000 / StallWatch::kLookNs;
    std::int64_t looks = 0;
    for (bool stalled = false, paused = false;;) {
        const std::optional<Outcome> outcome = decide(*call, stalled);
        const bool polls = outcome == Outcome::Extra && call->events == Events::Poll;
        if (outcome && (!polls || paused)) {
            threadOrder.setWaiting(outcome == Outcome::Extra);
            return *outcome;
        }
        const std::uint64_t calls = dataLog.replayer.calls();
        give();
        threadOrder.setWaiting(true);
        if (polls) {
            threadOrder.noteExtraPoll();
        }
        waitOutsideCall(
            [&] { stalled = threadOrder.pauseForCall(calls, polls ? kExtraPollNs : StallWatch::kLookNs); });
        paused = polls;
        lockCalls();
        hold();
        const bool isUnanswered = !outcome && calls == dataLog.replayer.calls() && threadOrder.isLost() &&
                                  !threadOrder.hasUnorderedTasks() &&
                                  dataLog.replayer.nextCaller() == thread.slot - 1U;
        looks = isUnanswered ? looks + 1 : 0;
        m_othersOnlySpin = m_othersOnlySpin || looks == kMostLooks;
    }
}

} // namespace stopline::preload
