#include "tracelib/preload/features/threads/atomic_order.h"

#include "tracelib/format/control/timeout_report.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/features/threads/thread_order.h"
#include "tracelib/preload/features/threads/worker_rest.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/segment_gate.h"
#include "tracelib/preload/rank/python/python_api.h"

#include <algorithm>
#include <bit>

namespace stopline::preload {

using trace::AtomicDetails;

constinit AtomicOrder atomicOrder{};

namespace {

/// After a burst of this many steps, the log takes one in so many cycles.
constexpr std::uint64_t kFreeAtomics = 200'000;
constexpr std::uint64_t kCyclesPerAtomic = 40'000;
/// Most failures belong to a wait, which they do not prolong.
constexpr std::uint32_t kFailuresPerAtomic = 16;
constexpr std::uint32_t kMostExcess = 100'000;
constexpr std::uint32_t kExcessPerDebt = 100;

/// Since the thread's last atomic step.
__thread std::uint32_t atomicFailures __attribute__((tls_model("initial-exec")));
__thread std::uint64_t lastAtomicCycles __attribute__((tls_model("initial-exec")));

machine::AtomicVisit::Route passUnordered(PatchedAtomic& site) {
    if (++site.excess > kMostExcess) {
        AtomicPatches::switchOff(site);
    }
    return machine::AtomicVisit::Route::Copy;
}

} // namespace

/// One execution of an atomic instruction, or of the load before its loop.
class AtomicOrder::Attempt {
  public:
    explicit Attempt(machine::AtomicVisit& visit)
        : site(atomicPatches.at(visit.body().number)), m_visit(visit) {}

    [[nodiscard]] bool isLoad() const { return m_visit.body().isLoad; }
    /// If it is not logged, a thread that waits for its turn could have a lock that the awaited one needs.
    [[nodiscard]] bool mayBeLock() const {
        return m_code.kind != Operation::Add && site.load.body == nullptr;
    }

    /// A plain load decides whether the last owner of a shared_ptr counts down, so that does not repeat.
    /// Neither does the order in which threads get Python's lock.
    [[nodiscard]] bool isOrdered() const {
        const bool releases = site.mayCountReferences && m_code.kind == Operation::Add && m_code.bytes == 4 &&
                              m_visit.source(m_code) == UINT32_MAX;
        return threadLog.servesProgram() && !thread.inCall && !releases &&
               (isLoad() || m_visit.address(m_code) % m_code.bytes == 0) &&
               (site.inOpenMp || !python.isLockedByThread());
    }

    [[nodiscard]] bool wouldFail() const { return !isLoad() && failsAt(m_visit.read(m_code, false)); }
    /// Completes the instruction if it fails. A replay writes nothing, so that watchpoints count alike.
    bool tryToFail() {
        if (!wouldFail()) {
            return false;
        }
        const std::uint64_t value = m_visit.read(m_code, !rank.replays());
        if (failsAt(value)) {
            m_visit.failWith(m_code, value);
            ++atomicFailures;
            return true;
        }
        return false;
    }

    /// Stored logs have it. Addresses differ between runs, but mostly not within a page.
    [[nodiscard]] std::uint32_t hash() const {
        const std::uint32_t* regions = threadPhase.regionsOfTeam; // another creator may have ended
        const std::uint64_t parts[] = {
            std::uint64_t(m_visit.address(m_code)) % machine::kSmallestPageBytes, m_visit.source(m_code),
            m_code.kind == Operation::CompareExchange ? m_visit.expected(m_code) : 0, threadPhase.barriers,
            regions != nullptr && regions == atomicOrder.m_mainRegions ? *regions : threadPhase.regions};
        return static_cast<std::uint32_t>(trace::contentHash(parts, sizeof parts));
    }

    PatchedAtomic& site;

  private:
    using Operation = machine::AtomicInstruction::Kind;

    /// An exchange fails only as a test-and-set.
    [[nodiscard]] bool failsAt(std::uint64_t value) const {
        return m_code.kind == Operation::CompareExchange
                   ? value != m_visit.expected(m_code)
                   : m_code.kind == Operation::Exchange && value == 1 && m_visit.source(m_code) == 1 &&
                         (site.isTested || m_code.bytes == 1);
    }

    machine::AtomicVisit& m_visit;
    const machine::AtomicInstruction& m_code = site.instruction;
};

/// The calling thread's next step, after those that a replay may leave out.
struct AtomicOrder::Step {
    Step() {
        std::optional<ThreadStep> step;
        while ((step = threadLog.next(after, true)) && step->isLoose()) {
            after.word += step->operands();
        }
        exists = step.has_value();
        if (step && step->kind == ThreadStep::Kind::Atomic) {
            turn = step->number;
            details = std::bit_cast<AtomicDetails>(threadLog.read(after).value_or(0));
        }
    }

    StepCursor after = stepCursor;
    bool exists = false;
    std::optional<std::uint32_t> turn; ///< if it is atomic
    AtomicDetails details;
};

void AtomicOrder::start() {
    m_startCycles = machine::readCycleCounter();
    m_mainRegions = isMainThread() ? &threadPhase.regions : nullptr;
    machine::handleAtomics([](machine::AtomicVisit& visit) { return atomicOrder.visit(visit); }, m_lock);
}

AtomicOrder::Route AtomicOrder::visit(machine::AtomicVisit& visit) {
    const KeepErrno keep;
    Attempt attempt(visit);
    if (m_ended || !attempt.isOrdered()) {
        return passUnordered(attempt.site);
    }
    if (rank.replays()) {
        return follow(attempt);
    }
    const std::optional<Route> route = attempt.isLoad() ? Route::Copy : log(attempt);
    return route ? *route : follow(attempt);
}

bool AtomicOrder::tryLock() {
    std::uint32_t holder = m_lock.load(std::memory_order_relaxed);
    const bool isInHandler = holder == thread.slot;
    return isInHandler || (holder == 0 && m_lock.compare_exchange_strong(holder, thread.slot));
}

/// Only the order depends on the lock. So it is taken from a holder that a signal handler or gdb keeps.
void AtomicOrder::lock() {
    constexpr unsigned kSpins = 1000;
    constexpr unsigned kYields = kSpins + 20;
    constexpr unsigned kSleeps = kYields + 10'000;
    constexpr timespec kSleep{0, 50'000};
    std::uint32_t turns = m_turns;
    for (unsigned round = 0; !tryLock(); ++round) {
        if (round == kSleeps) {
            trace::reportTimeout("the turn of an atomic instruction");
            m_lock = thread.slot;
        } else if (round >= kYields) {
            kernel(SYS_nanosleep, &kSleep, 0);
            const std::uint32_t before = std::exchange(turns, m_turns);
            round = before != turns ? 0 : round;
        } else if (round >= kSpins) {
            kernel(SYS_sched_yield);
        }
    }
}

bool AtomicOrder::pay(PatchedAtomic& site, std::uint64_t cycles) {
    const std::uint64_t until =
        std::max(m_paidUntil.load(std::memory_order_relaxed), cycles) + kCyclesPerAtomic;
    if (until - cycles > kFreeAtomics * kCyclesPerAtomic) {
        return (site.excess += kExcessPerDebt) <= kMostExcess;
    }
    m_paidUntil.store(until, std::memory_order_relaxed);
    return true;
}

std::optional<AtomicOrder::Route> AtomicOrder::log(Attempt& attempt) {
    using End = AtomicDetails::End;
    while (!attempt.tryToFail()) {
        lock();
        if (m_ended || attempt.site.isOff) {
            return Route::LockedCopy;
        }
        if (!attempt.wouldFail()) {
            const bool isPaid = pay(attempt.site, machine::readCycleCounter());
            End ending = End::None;
            if (!isPaid) {
                ending = attempt.mayBeLock() ? End::OfAll : End::OfSite;
            }
            if (putStep(attempt, ending)) {
                return Route::LockedCopy;
            }
        }
        m_lock = 0;
        if (rank.replays()) {
            return std::nullopt;
        }
    }
    if (attempt.mayBeLock() && atomicFailures % kFailuresPerAtomic == 0 &&
        !pay(attempt.site, machine::readCycleCounter())) {
        lock();
        if (!m_ended) {
            putStep(attempt, End::OfAll);
        }
        m_lock = 0;
    }
    return Route::Done;
}

bool AtomicOrder::putStep(const Attempt& attempt, AtomicDetails::End end) {
    const StepScope scope;
    if (rank.replays()) {
        return false;
    }
    const std::uint64_t now = machine::readCycleCounter();
    const std::uint64_t before = std::max(std::exchange(lastAtomicCycles, now), m_startCycles);
    const auto gapBits =
        std::max(m_gapBits.load(), std::uint8_t(std::bit_width(now - std::min(before, now))));
    m_gapBits.store(gapBits, std::memory_order_relaxed);
    const auto failures =
        std::uint16_t(std::min<std::uint32_t>(std::exchange(atomicFailures, 0), UINT16_MAX));
    const std::uint64_t calls = threadLog.completedCalls();
    threadLog.put(
        {ThreadStep::Kind::Atomic, 0, siteOf(fromWord<const void*>(attempt.site.update.resume())), m_turns++},
        calls);
    threadLog.put(std::bit_cast<std::uint64_t>(AtomicDetails{attempt.hash(), failures, end, gapBits}));
    this->end(end, attempt.site);
    return true;
}

void AtomicOrder::end(AtomicDetails::End what, PatchedAtomic& site) {
    if (what == AtomicDetails::End::OfAll) {
        m_ended = true;
    }
    if (what != AtomicDetails::End::None) {
        AtomicPatches::switchOff(site);
        dataLog.replayer.suspect("; its atomic operations were too frequent to log");
        dataLog.replayer.noteUnordered(site.update.resume());
        if (rank.replays()) {
            dataLog.replayer.checkOrder();
        } else {
            rank.dataControl->history.lacksAtomicOrder = 1;
        }
    }
}

void AtomicOrder::takeStep(const Step& step, PatchedAtomic& site) {
    stepCursor = step.after;
    atomicFailures = 0;
    end(step.details.end, site);
    ++m_turns;
    wake();
}

// The live thread may have failed here, or have left the instruction out after a plain load. Both show in
// the same way: the instruction would fail before the thread's next turn comes.
std::optional<AtomicOrder::Route> AtomicOrder::decide(Attempt& attempt, bool& isNear) {
    const Step step;
    const bool hasTurn = step.turn == m_turns.load() && dataLog.replayer.calls() >= step.after.calls;
    if (m_ended || attempt.site.isOff || (attempt.isLoad() && !(step.turn && isFollowed()))) {
        return Route::Copy;
    }
    if (!isFollowed()) { // the seeker still compares the position in the stream
        if (!step.turn || attempt.wouldFail()) {
            return passUnordered(attempt.site);
        }
        takeStep(step, attempt.site);
        return Route::Copy;
    }
    if (step.details.gapBits > m_gapBits) {
        m_gapBits = step.details.gapBits;
    }
    const bool mustSucceed = attempt.isLoad() || (step.turn && atomicFailures >= step.details.failures &&
                                                  attempt.hash() == step.details.operands);
    isNear = hasTurn || (!mustSucceed && m_lock != 0);
    if (hasTurn) {
        segmentGate.pass(step.after.calls);
    }
    if (hasTurn && tryLock()) {
        if (attempt.isLoad()) {
            return Route::LockedCopy;
        }
        if (step.details.end == AtomicDetails::End::OfAll || !attempt.wouldFail()) {
            takeStep(step, attempt.site);
            return Route::LockedCopy;
        }
        m_lock = 0;
    }
    if (!mustSucceed && attempt.tryToFail()) {
        return Route::Done;
    }
    if (step.exists || !threadOrder.isPastEnd() || !isComplete() || m_lock != 0) {
        return std::nullopt;
    }
    if (segmentGate.isInProbe()) {
        stepCursor.word = INT64_MAX; // as in ThreadOrder::expect()
    }
    return Route::Copy;
}

// The thread keeps Python's lock, since the program does not expect to lose it here.
AtomicOrder::Route AtomicOrder::follow(Attempt& attempt) {
    constexpr unsigned kSpins = 20;
    constexpr unsigned kYields = 100;
    constexpr std::int64_t kShortSleepNs = 100'000;
    bool isNear = false;
    for (unsigned spin = 0; spin < kSpins; ++spin) {
        if (const std::optional<Route> route = decide(attempt, isNear)) {
            return *route;
        }
    }
    ++m_waiters;
    threadOrder.setWaiting(true);
    std::optional<Route> route;
    unsigned yields = 0;
    for (std::uint32_t seen = m_news; !(route = decide(attempt, isNear)); seen = m_news) {
        if (isNear && ++yields < kYields) {
            kernel(SYS_sched_yield);
            continue;
        }
        const SegmentGate::Rest rest(m_news, seen);
        futexWait(m_news, seen, isNear ? kShortSleepNs : StallWatch::kLookNs);
        if (m_news == seen) {
            threadOrder.isStalled(false);
        }
    }
    threadOrder.setWaiting(false);
    --m_waiters;
    return *route;
}

bool AtomicOrder::isFollowed() const {
    return !m_lost && !threadOrder.isLost() && !threadOrder.hasUnorderedTasks();
}

bool AtomicOrder::isComplete() const {
    return !isFollowed() || threadLog.atomics().value_or(m_turns) == m_turns;
}

void AtomicOrder::wake() {
    if (m_waiters != 0) {
        ++m_news;
        futexWake(m_news);
    }
}

/// A thread that spins for a waiting one looks as if it worked. The live run tells how long work can take.
bool AtomicOrder::resolveStall(bool stalled, std::int64_t waitedNs) {
    constexpr std::int64_t kLeastPatienceNs = 10'000'000'000;
    constexpr std::int64_t kNsPerLiveCycle = 8;
    constexpr int kMostGapBits = 48;
    const std::int64_t patienceNs =
        kLeastPatienceNs + (kNsPerLiveCycle << std::min<int>(m_gapBits, kMostGapBits));
    if (m_waiters == 0 || (!stalled && waitedNs < patienceNs)) {
        return false;
    }
    if (!m_lost.exchange(true)) {
        dataLog.replayer.suspect("; its atomic operations could not follow their order");
    }
    wake();
    return true;
}

} // namespace stopline::preload
