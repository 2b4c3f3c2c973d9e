// Logs the order in which atomic instructions succeed, and makes a replay repeat it. All have one sequence of
// turns, apart from that of locks. See resources/docs/internals/atomics.md.
#pragma once

#include "tracelib/preload/features/threads/atomic_patches.h"
#include "tracelib/preload/features/threads/thread_log.h"

namespace stopline::preload {

/// The process has one instance, `atomicOrder`. Every thread that reaches a detoured instruction calls it.
class AtomicOrder {
  public:
    /// Call it before the first instruction gets a detour.
    void start();

    // These functions serve a replay.
    [[nodiscard]] bool isFollowed() const;
    /// Returns true if no thread has a logged turn left, as far as that is known.
    [[nodiscard]] bool isComplete() const;
    /// The result changes with each turn, and when the order is given up.
    [[nodiscard]] std::uint32_t progress() const { return m_turns + (m_lost ? 1 : 0); }
    /// Makes the waiting threads look again.
    void wake();
    /// Gives the order up if it may be the cause of the wait. Returns true if threads go on for that reason.
    bool resolveStall(bool stalled, std::int64_t waitedNs);

  private:
    using Route = machine::AtomicVisit::Route;
    class Attempt;
    struct Step;

    Route visit(machine::AtomicVisit& visit);
    /// Returns nothing if the process has become a replay.
    std::optional<Route> log(Attempt& attempt);
    /// The caller holds the lock. Returns false if the process has become a replay.
    bool putStep(const Attempt& attempt, trace::AtomicDetails::End end);
    /// Returns false if the site has become too busy.
    bool pay(PatchedAtomic& site, std::uint64_t cycles);
    bool tryLock();
    void lock();

    Route follow(Attempt& attempt);
    /// Returns nothing if the thread must wait. `isNear` is set if no wake-up will come when it can go on.
    std::optional<Route> decide(Attempt& attempt, bool& isNear);
    void takeStep(const Step& step, PatchedAtomic& site);
    void end(trace::AtomicDetails::End what, PatchedAtomic& site);

    /// It holds the slot of the thread that is between its turn and its instruction.
    alignas(64) std::atomic<std::uint32_t> m_lock{0};
    std::atomic<std::uint32_t> m_turns{0};
    /// From this count of cycles on, the steps are within their share.
    std::atomic<std::uint64_t> m_paidUntil{0};
    std::atomic<std::uint8_t> m_gapBits{0};
    alignas(64) std::atomic<bool> m_ended{false};
    std::atomic<bool> m_lost{false};
    std::atomic<std::uint32_t> m_news{0};
    std::atomic<std::uint32_t> m_waiters{0};
    std::uint64_t m_startCycles = 0;
    const std::uint32_t* m_mainRegions = nullptr;
};
extern AtomicOrder atomicOrder;

} // namespace stopline::preload
