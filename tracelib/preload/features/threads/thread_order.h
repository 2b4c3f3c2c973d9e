// Logs the order in which threads get locks and work, and makes a replay repeat it. Objects are hashed into
// groups, and each group numbers its turns. Threads at other objects therefore do not wait for each other.
#pragma once

#include "tracelib/preload/features/threads/brief_lock.h"
#include "tracelib/preload/features/threads/patient_lock.h"
#include "tracelib/preload/features/threads/thread_log.h"

#include <pthread.h>

namespace stopline::preload {

/// One call that takes a lock or a semaphore. The functions return 0 or an errno.
struct Acquisition {
    const void* object;
    const void* caller;
    Call<> attempt; ///< This is the program's own call.
    Call<> wait;    ///< It takes the object, however long that lasts.
    Call<> release;
};

/// One wait for a condition variable. The functions return 0 or an errno.
struct ConditionWait {
    const void* condition;
    pthread_mutex_t* mutex;
    const void* caller;
    Call<> wait;        ///< This is the program's own call.
    Call<> waitBriefly; ///< It does the same, but may return EAGAIN before the deadline.
};

/// The process has one instance, `threadOrder`, which all threads share. Once a replay has lost the order,
/// its threads run freely.
class ThreadOrder {
  public:
    // These need ThreadLog::servesProgram().
    int acquire(const Acquisition& call);
    /// These are the two halves of acquire(). The first logs the result of a live attempt, and is false in a
    /// replay.
    bool logAttempt(int result, const void* object, const void* caller);
    /// `liveResult` is that of an attempt which the thread has made before its checkpoint.
    int repeatAttempt(const Acquisition& call, std::optional<int> liveResult);
    int awaitCondition(const ConditionWait& call);
    /// Runs a call of the OpenMP runtime that hands out work. Such calls are made one at a time, so it must
    /// not wait for another thread.
    long share(const void* caller, Call<> call);
    /// Runs a call that may wait. Its turn is drawn afterwards, and so may be too late.
    long shareWaiting(const void* caller, Call<> call);
    /// Runs a call that returns 0 in the first thread, and makes the others wait for that thread.
    long elect(const void* caller, Call<> call);
    /// In a replay, returns true if the thread's next step is an election that it has won.
    [[nodiscard]] static bool winsNext();

    /// Calls `change` under the lock of the tasks, in any thread. If it returns 0, it has changed nothing and
    /// is no step. A replay waits for the attempt that has succeeded.
    bool changeTasks(std::uint16_t site, Call<> change);
    /// Does the same without a step.
    bool lockTasks(Call<> change);
    /// Logs a step of TaskLog, or repeats it with `change`. The first operand must repeat. Returns its turn.
    std::optional<std::uint32_t> taskStep(ThreadStep::Kind kind, std::uint16_t site,
                                          std::span<const std::uint64_t> operands, Call<> change);
    /// In a replay, waits until `reached`, which is called after each announcement, or the order is lost.
    void awaitTasks(Call<> reached) { await(kTaskNews, reached); }
    void announceTasks() { pass(kTaskNews); }
    /// In a replay, returns the next step that must be repeated. With `waits`, the thread cannot go on
    /// without one.
    std::optional<ThreadStep> peek(StepCursor& cursor, bool waits);
    /// Returns true if the log has nothing more for this thread, and all threads have had their logged turns.
    [[nodiscard]] bool isPastEnd() const;

    /// Call it in a replay when any thread is about to wake those that wait for this condition variable.
    void noteSignal(const void* condition) { ++m_signals[groupOf(condition)]; }

    /// In a replay, repeats an attempt that the live thread has won. Returns false if the order is lost
    /// first.
    bool poll(Call<> succeeds);

    /// Logs a step of the live rank. Returns false if the process has become a replay.
    static bool log(ThreadStep step, std::span<const std::uint64_t> operands = {});
    /// In a replay, takes the step that must come next, and waits for the calls before it. Returns nothing if
    /// the thread is on its own. Programs often test a value before they take its lock, so the replay may
    /// leave out logged locks, and a call with `mayBeExtra` may lack in the log. A step fits by its site or
    /// its group.
    std::optional<ThreadStep> expect(ThreadStep::Kind kind, const void* caller, std::uint8_t group = kCalls,
                                     bool mayBeExtra = false);
    /// Waits until the rank has completed so many calls. It gives up, without losing the order, if the rank
    /// seems to need this thread for that.
    bool followCalls(std::uint64_t calls);

    // CallTurn calls these.
    void callsHaveReached(std::uint64_t calls);
    /// Sleeps until more calls than these are complete, or for `timeoutNs`. Returns true if the replay is
    /// stalled.
    bool pauseForCall(std::uint64_t calls, std::int64_t timeoutNs) {
        return pause(kCalls, static_cast<std::uint32_t>(calls), timeoutNs);
    }
    /// See StallWatch. A stall ends the order of atomic instructions first, if a thread waits for that.
    bool isStalled(bool impatient);
    void setWaiting(bool waits) { m_stalls.setWaiting(waits); }
    /// Call it when a thread has polled or slept more often than the log has.
    void noteExtraPoll() { ++m_extraPolls; }

    /// Tasks that are not logged change threads, so calls are then told by their site and arguments.
    void noteUnorderedTasks() { m_hasUnorderedTasks.store(true, std::memory_order_relaxed); }
    [[nodiscard]] bool hasUnorderedTasks() const {
        return m_hasUnorderedTasks.load(std::memory_order_relaxed);
    }

    /// libomp takes the threads of nested teams from a pool, in an order that is not logged.
    void noteNestedTeam() { m_hasNestedTeams.store(true, std::memory_order_relaxed); }

    /// Returns true if the order was lost because the replay has started among tasks that the runtime holds.
    [[nodiscard]] bool hasLostTasks() const { return m_hasLostTasks.load(); }

    /// From now on, the threads of this replay run freely. The text completes "rank N ...".
    void lose(const char* cause);
    [[nodiscard]] bool isLost() const { return m_lost.load(std::memory_order_relaxed); }
    /// The lock of CallTurn. While a replay has it, it holds or works in the library.
    PatientLock callLock;

  private:
    static constexpr std::uint8_t kCalls = 0;
    static constexpr std::uint8_t kSharing = 1;
    static constexpr std::uint8_t kElection = 2;
    static constexpr std::uint8_t kFirstHashed = 3;
    static constexpr unsigned kTaskNews = 256; ///< This group serves only for waits, and no step has it.

    struct alignas(64) Group {
        std::atomic<std::uint32_t> turns;
        std::atomic<std::uint32_t> sleepers;
    };

    /// Draws a number only if `turn` is given.
    bool changeTasksNow(Call<> change, std::uint32_t* turn);
    static std::uint8_t groupOf(const void* object);
    bool logTurn(ThreadStep::Kind kind, std::uint8_t group, const void* caller);
    static bool logFailure(int error, std::uint8_t group, const void* caller);
    /// Calls expect(), and waits for the turn. pass() must follow a turn.
    std::optional<ThreadStep> awaitTurn(const void* caller, std::uint8_t group, bool mayBeExtra = false);
    bool awaitNumber(const ThreadStep& step);
    /// Returns true if the thread's log has this call after a few locks.
    static bool followsAfterLocks(ThreadStep::Kind kind, const void* caller);
    /// Marks the rank. Returns false if that has happened too often.
    bool tolerateOtherLock();
    void mark(const char* cause) const;
    void pass(unsigned group);
    bool pause(unsigned group, std::uint32_t seen, std::int64_t timeoutNs);
    /// Returns false if the order is lost first.
    bool await(unsigned group, Call<> reached);
    [[nodiscard]] std::uint32_t turns() const;

    Group m_groups[kTaskNews + 1] = {};
    /// They are indexed by the group of the condition variable.
    std::atomic<std::uint32_t> m_signals[256] = {};
    BriefLock m_sharing;
    std::atomic<bool> m_taskLock{false};
    StallWatch m_stalls;
    std::atomic<std::uint32_t> m_extraPolls{0};
    std::atomic<std::uint32_t> m_otherLocks{0};
    std::atomic<bool> m_lost{false};
    std::atomic<bool> m_hasUnorderedTasks{false};
    std::atomic<bool> m_hasNestedTeams{false};
    std::atomic<bool> m_hasLoggedTasks{false};
    std::atomic<bool> m_hasLostTasks{false};
};
extern ThreadOrder threadOrder;

inline std::uint16_t siteOf(const void* caller) {
    return static_cast<std::uint16_t>(reinterpret_cast<std::uintptr_t>(caller) % machine::kSmallestPageBytes);
}

} // namespace stopline::preload
