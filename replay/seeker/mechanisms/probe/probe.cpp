#include "replay/seeker/mechanisms/probe/probe.h"

#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/shared_block.h"
#include "replay/protocol/end_reason.h"
#include "replay/protocol/host/fork_request.h"
#include "tracelib/format/control/fidelity.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstring>
#include <thread>
#include <utility>

namespace stopline::seek {

namespace {

/// A stored image brings its own library, so the text of this one cause is part of their protocol.
Doubt::Kind kindOfLibraryDoubt(std::uint32_t doubt, std::string_view cause) {
    if (cause == trace::kLacksAssignment) {
        return Doubt::Kind::LacksAssignment;
    }
    return doubt == trace::kDifferent ? Doubt::Kind::OtherData : Doubt::Kind::Remark;
}

} // namespace

using trace::CheckpointSlot;

Probe::Probe(Inquiry& inquiry, CheckpointSlot& checkpoint, bool holdsThreads)
    : m_inquiry(inquiry),
      m_block(std::make_shared<process::SharedBlock<trace::PastControl>>("stopline-probe")) {
    if (!m_block->valid()) {
        throw SearchError("has no memory for a replay");
    }
    trace::MappingHeader& header = (*m_block)->header;
    header.threshold = kNoThreshold.value();
    header.stopCount = trace::kMaxStops;
    replay().end = inquiry.context.end;
    replay().ignoresSends = inquiry.control.replay.ignoresSends;
    replay().probe.enabled = 1;
    replay().probe.afterCalls = UINT64_MAX;
    replay().verify.order = inquiry.order;
    (*m_block)->threadGate.isUsed = holdsThreads ? 1 : 0;
    const auto request =
        static_cast<std::uint32_t>(m_block->descriptor()) |
        (inquiry.order.verifier != 0 ? CheckpointSlot::kFromVerifier : CheckpointSlot::kFromSeeker);
    const int pid = agent::requestFork(checkpoint, request) ? header.pid.load() : 0;
    if (pid <= 0) {
        throw SearchError(
            "cannot be forked from its checkpoint; the host may be out of memory or processes (ulimit -u)");
    }
    // It permits tracing only once it runs.
    awaitWhile([&] {
        return replay().probe.waiting.load() == 0 && replay().ended.load() == trace::PastEnd::None &&
               !process::hasEnded(pid);
    });
    if (replay().probe.waiting.load() == 0) {
        ::kill(pid, SIGKILL);
        fail();
    }
    m_tracee.emplace(pid, inquiry.writeFilter,
                     [this, pid, first = replay().calls.load(), seen = std::uint64_t{0}]() mutable {
                         if (const std::uint64_t calls = replay().calls.load();
                             std::exchange(seen, calls) != calls) {
                             m_inquiry.coverage.add(double(first), double(calls));
                         }
                         m_inquiry.event = event();
                         m_inquiry.tick();
                         m_polling.look(pid, replay().calls.load());
                     });
    m_tracee->setRestServer([this](int thread) { return serveRest(thread); });
    m_tracee->adoptThreads();
    process::storeAndWake(replay().probe.attached, 1);
    if (run({}).kind != Trap::Kind::Library || replay().probe.trap != trace::ProbeTrap::Ready) {
        fail();
    }
}

void Probe::reportTrust() {
    const trace::ReplayControl& control = replay();
    const auto text = [](const auto& field) { return std::string(field, ::strnlen(field, sizeof field)); };
    m_inquiry.trust.add({.hasThreads = m_tracee->hasThreads(),
                         .firstSegment = control.verify.origin.load(),
                         .lastSegment = control.calls.load(),
                         .lastEvent = event()});
    m_inquiry.operators.insert(std::begin(trust().operators), std::ranges::find(trust().operators, 0U));
    if (const std::uint32_t doubt = control.differs.load(); doubt != trace::kNoDoubt) {
        const std::string cause = text(control.difference.cause);
        m_inquiry.doubts.insert(kindOfLibraryDoubt(doubt, cause), cause);
        m_inquiry.trust.raise({trust::signOf(doubt), cause, control.difference.event, trust().site});
    }
    if (control.ended.load() == trace::PastEnd::Failed) {
        m_inquiry.trust.raise({trust::Sign::Diverged, text(control.reason), event()});
    }
}

Probe::~Probe() {
    reportTrust();
    if (m_tracee->hasThreads()) {
        m_inquiry.sawThreads = true;
        m_inquiry.doubts.insert(Doubt::Kind::Threads);
    }
}

void Probe::awaitWhile(const std::function<bool()>& condition) const {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    // A probe in the background can wait long for a processor.
    while (condition() && (std::chrono::steady_clock::now() < deadline || m_inquiry.order.background)) {
        std::this_thread::sleep_for(std::chrono::microseconds(200));
    }
}

Trap Probe::run(const Resumption& how, bool isNative) {
    m_polling.reset(isNative);
    Trap trap = m_tracee->run(how);
    m_inquiry.passes += trap.counted + 1;
    m_beginsSegment = trap.kind == Trap::Kind::Library && replay().probe.trap == trace::ProbeTrap::AfterCall;
    return trap;
}

RestWatch Probe::watchRest() {
    return {*m_tracee, RestWatch::openMpWaits(*m_tracee), std::chrono::milliseconds(1)};
}

bool Probe::hasDueSleeper(std::uint64_t segment) const {
    return std::ranges::any_of(rest().wakesBefore, [segment](const auto& one) {
        const std::uint64_t before = one.load();
        return before != 0 && before <= segment + 1;
    });
}

void Probe::holdCallsForThreads(bool holds) {
    rest().wanted = holds && !m_inquiry.doubts.contains(Doubt::Kind::RestlessThread) ? 1 : 0;
}

bool Probe::serveRest(int thread) {
    if (rest().asker != thread) {
        return false;
    }
    if (!m_restWatch) {
        m_restWatch.emplace(watchRest());
    }
    const bool wasDue = hasDueSleeper(replay().calls);
    const RestWatch::State state = m_restWatch->look(thread);
    if (state == RestWatch::State::Restless) {
        m_inquiry.doubts.insert(Doubt::Kind::RestlessThread, kRestlessThread);
        holdCallsForThreads(false);
    } else if (state == RestWatch::State::Working || wasDue || hasDueSleeper(replay().calls)) {
        return false;
    }
    m_restWatch.reset();
    rest().asker = 0;
    return state == RestWatch::State::Resting;
}

bool Probe::settleThreads() {
    if (m_inquiry.doubts.contains(Doubt::Kind::RestlessThread)) {
        return false;
    }
    if (std::exchange(m_beginsSegment, false) && callsBesideThreads() != 0 &&
        !watchRest().await(m_inquiry.tick, [this] { return hasDueSleeper(replay().calls - 1); })) {
        m_inquiry.doubts.insert(Doubt::Kind::RestlessThread, kRestlessThread);
        return false;
    }
    return true;
}

// gdb ends the probe at the last hit, so the time passes only if hits are missing.
void Probe::endUnderGdb(std::uint64_t call, std::uint64_t hits) {
    constexpr std::uint64_t kLeastMs = 10'000;
    constexpr std::uint64_t kMsPerHit = 5;
    replay().probe.beforeCall = call;
    if (settleThreads()) {
        rest().lastCallWaitsMs = std::min<std::uint64_t>(kLeastMs + kMsPerHit * hits, INT32_MAX);
    }
}

void Probe::runOthersToCall(std::uint64_t call) {
    holdCallsForThreads(false);
    replay().probe.afterCalls = UINT64_MAX;
    replay().probe.beforeCall = call;
    // The thread with the next call may be in the pause between two of its questions.
    watchRest().await(m_inquiry.tick, [this] { return rest().asker != 0 || hasDueSleeper(replay().calls); });
}

bool Probe::catchUp(std::uint64_t calls) {
    if (replay().calls < calls) {
        runOthersToCall(calls + 1);
    }
    return replay().calls >= calls;
}

bool Probe::bringMainThreadToCall(std::uint64_t call) {
    runOthersToCall(call);
    return replay().calls + 1 == call && m_tracee->isStuck(m_tracee->pid()) &&
           replay().probe.trap == trace::ProbeTrap::BeforeCall;
}

void Probe::fail() const {
    const trace::PastEnd end = replay().ended.load();
    const std::string reason(replay().reason, ::strnlen(replay().reason, sizeof replay().reason));
    if (end <= trace::PastEnd::Present && m_tracee && m_tracee->hasThreads()) {
        throw MissedPlace("takes another path in the replay after event " + std::to_string(event()) +
                          kUnevenThreads);
    }
    if (end == trace::PastEnd::None) {
        throw OtherPath("takes another path in the replay after event " + std::to_string(event()));
    }
    if (agent::endCauseOf(reason) != agent::EndCause::Other) {
        throw OtherPath(reason);
    }
    throw SearchError(end == trace::PastEnd::Present ? "has no history from where it " + reason : reason);
}

void Probe::returnTo(Registers interrupted) {
    Resumption how{{}, true};
    how.staysInThread = true;
    do {
        if (const Trap::Kind kind = run(how).kind; kind != Trap::Kind::CallEntry &&
                                                   kind != Trap::Kind::CallExit &&
                                                   kind != Trap::Kind::OtherThread) {
            fail();
        }
    } while (registers().pc() != interrupted.pc() || registers().sp() != interrupted.sp());
}

void Probe::returnToWorker(const Registers& interrupted) {
    replay().probe.beforeCall = replay().calls + 1; // the main thread must stay in the segment
    // Until that thread has left the signal handler, the worker's hits would seem to be those of a call.
    Resumption how{{}, true};
    how.staysInThread = true;
    while (replay().inCall.load() != 0) {
        if (const Trap::Kind kind = run(how).kind;
            kind != Trap::Kind::CallEntry && kind != Trap::Kind::CallExit) {
            fail();
        }
    }
    how.systemCalls = false;
    how.follow = interrupted.threadPointer();
    if (run(how).kind != Trap::Kind::Followed) {
        fail();
    }
    process::storeAndWake((*m_block)->threadGate.isOpen, 1);
    returnTo(interrupted);
}

bool Probe::takeCheckpoint(const std::function<bool()>& ready) {
    if (m_inquiry.control.interval == 0) { // the program has taken the signal over
        return false;
    }
    m_tracee->signalAllThreads(trace::kCheckpointSignal);
    returnTo(registers());
    awaitWhile([&] { return !ready() && m_inquiry.control.refusal.load() == trace::DataLimit::None; });
    return ready();
}

void Probe::publishCheckpoint(std::uint64_t stop) {
    replay().probe.privateCheckpoint = 0;
    replay().probe.stop = stop;
    replay().shownThread = m_tracee->followsWorker() ? registers().threadPointer() : 0;
    const auto isPending = [stop](const CheckpointSlot& slot) {
        return slot.info.stop == stop && slot.state.load() == CheckpointSlot::State::Claimed;
    };
    if (!takeCheckpoint([&] { return std::ranges::none_of(m_inquiry.control.slots, isPending); })) {
        throw SearchError("could not take a checkpoint at its destination; the host may be out of memory or "
                          "processes (ulimit -u)");
    }
    const auto wasTaken = [stop](const CheckpointSlot& slot) { return slot.info.stop == stop; };
    if (m_tracee->hasThreads() && std::ranges::none_of(m_inquiry.control.slots, wasTaken) &&
        m_inquiry.control.refusal.load() != trace::DataLimit::Budget) {
        throw SearchError(
            "could not take a checkpoint at its destination, because one of its threads did not "
            "stop in time; try again");
    }
}

std::shared_ptr<CheckpointSlot> Probe::snapshot() {
    CheckpointSlot& slot = replay().ownSlot;
    replay().probe.privateCheckpoint = 1;
    if (!takeCheckpoint([&slot] { return slot.state.load() != CheckpointSlot::State::Claimed; }) ||
        slot.state.load() != CheckpointSlot::State::Ready) {
        return nullptr;
    }
    const pid_t pid = slot.pid.load();
    return {&slot, [block = m_block, pid, process = process::openPidfd(pid)](CheckpointSlot*) {
                process::killProcess(process, pid);
                ::close(process);
            }};
}

} // namespace stopline::seek
