// The data log is one sequence of calls, whichever threads make them. A thread has the turn from the entry of
// a call to its return, except while MPI may block it. If another thread takes the turn meanwhile, the two
// parts of the suspended call count as two calls.
// A call that should return at once can still block, for instance in a function of the program. It therefore
// offers the turn while it is in MPI, and a thread that has waited for long takes it over.
#pragma once

#include "tracelib/preload/features/threads/continuation.h"
#include "tracelib/preload/features/threads/thread_order.h"
#include "tracelib/preload/logs/data/call_logger.h"

namespace stopline::preload {

/// The process has one instance, `callTurn`. It has no effect until the program starts a thread.
class CallTurn {
  public:
    enum class Outcome : std::uint8_t {
        Taken,
        Extra,   ///< The turn is taken, but the log lacks this call; see CallReplayer::answerExtra().
        Refused, ///< The call stays out of the call stream.
    };
    /// What a call needs while it is suspended.
    struct Suspension {
        std::uint64_t key;
        bool isSplit;
        bool keepsTurn;    ///< It only offers the turn, and has no `entry`.
        bool offers;       ///< It offers the turn at this moment.
        Suspension* outer; ///< This belongs to the call whose callback makes this one.
        Suspension* inner;
        CallLogger::InterruptedCall logged;
        Pool<MPI_Status, 16> statuses;
        Continuation entry; ///< This is where a past process goes on with it.

        [[nodiscard]] bool canContinue() const { return !keepsTurn && entry.isComplete(); }
    };

    /// `call` is null for a value of the main thread. That is refused once other threads make calls.
    Outcome take(const LoggedCall* call, bool inCallback);
    /// Takes the turn for a checkpoint at a stop.
    bool takeBetweenCalls();
    void give();

    /// Call it for the live call that has the turn. Returns null if no other call may come between its parts.
    Suspension* prepareSuspension(const LoggedCall& call);
    /// The wrapper calls these after the begin event and before the end event.
    void suspend() {
        if (thread.suspends && thread.hasTurn) [[unlikely]] {
            giveForNow();
        }
    }
    void resume() {
        if (thread.suspends) [[unlikely]] {
            takeBack();
        }
    }
    /// Call it when a live call runs a callback, which needs no turn and may make calls. Returns the room for
    /// the interrupted call, or null if the log has ended for lack of memory.
    CallLogger::InterruptedCall* enterCallback();
    void leaveCallback();
    /// Call it in a past process, in a thread that was suspended when the checkpoint was taken.
    [[noreturn]] void leaveMpi();

    /// Returns false if a checkpoint now would have a thread that cannot go on.
    [[nodiscard]] bool allowsCheckpoint() const { return m_incomplete == 0; }

  private:
    /// Returns false if the live rank has ended its log instead.
    bool lockCalls();
    bool takeOver();
    void noteSuspended(Suspension& call);
    Suspension*& ownSuspension();
    void hold();
    void splitSuspended();
    void noteCaller();
    void giveForNow();
    void takeBack();
    Outcome awaitLoggedTurn(const LoggedCall* call);
    /// Returns nothing if the thread has to wait.
    std::optional<Outcome> decide(const LoggedCall& call, bool stalled);

    Suspension* m_suspensions[trace::kThreadSlots] = {};
    Suspension* m_unsplit = nullptr; ///< This is the suspended call, if no thread has had the turn since.
    std::atomic<Suspension*> m_offered{nullptr};
    std::atomic<bool> m_abandoned{false}; ///< The wait for the turn has timed out.
    unsigned m_incomplete = 0;     ///< This counts the callbacks, and suspended calls without a continuation.
    bool m_pollsFreely = false;    ///< A loop of polls has proved to depend on more than the log has.
    bool m_othersOnlySpin = false; ///< No thread has made the logged call in place of its live caller.
};
extern CallTurn callTurn;

} // namespace stopline::preload
