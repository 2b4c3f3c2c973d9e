// One traced call from its begin to its end: what all classes of calls have in common.
#pragma once

#include "tracelib/preload/features/order/controls.h"
#include "tracelib/preload/features/order/forced.h"
#include "tracelib/preload/features/order/ordering.h"
#include "tracelib/preload/features/sent/heap.h"
#include "tracelib/preload/features/order/online.h"
#include "tracelib/preload/features/sent/sent.h"
#include "tracelib/preload/features/threads/call_turn.h"
#include "tracelib/preload/features/trace/type_sizes.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/mpi/fortran.h"
#include "tracelib/preload/rank/mpi/real.h"

#include <type_traits>

namespace stopline::preload {

using trace::CallClass;
using trace::Completion;
using trace::EventKind;
using trace::RequestRef;
using trace::Status;

/// True when a call is to go straight to MPI: made by MPI itself, or nothing is recorded.
inline bool passesThrough() {
    return thread.depth != 0 || !rank.recording.load(std::memory_order_relaxed);
}

/// Gives the calling thread its ordinal.
void registerThread();
/// Class of a code that a call returned.
trace::ErrorClass errorClass(int code);
inline void setError(DetailsView& d, int code) {
    if (code != MPI_SUCCESS) [[unlikely]] {
        d.error = errorClass(code);
        d.errorCode = lastingCode(code);
    }
}
inline std::uint64_t bytesOf(std::int64_t count, MPI_Datatype type) {
    // Arguments may be wrong: MPI itself is to say so, about the user's call.
    if (count <= 0 || keyOf(type) == 0 || type == mpi.predefined.datatypeNull) {
        return 0;
    }
    const int known = knownSize(type);
    return static_cast<std::uint64_t>(count) * (known >= 0 ? static_cast<std::uint64_t>(known) : typeSizes.of(type));
}

/// True where a call that failed has taken its message all the same, so that its status says which one.
inline bool hasReceived(trace::ErrorClass error) {
    return error == trace::ErrorClass::Truncate;
}

/// Words that decide the details of an event, as its wrapper knows them.
struct Facts {
    std::uint64_t words[5] = {};
};
struct Nothing {
    void operator()() const {}
};
inline std::uint64_t bothOf(std::int32_t low, std::int32_t high) {
    return static_cast<std::uint32_t>(low) | std::uint64_t{static_cast<std::uint32_t>(high)} << 32;
}
inline Facts factsOf(const MPI_Status& status) {
    return {{1, bothOf(status.MPI_SOURCE, status.MPI_TAG), statusBytes(status), 0, 0}};
}

void addFreedNow(DetailsView& d);
/// What an event also says: which receives that the user has freed are complete; for one that can have no completions of its
/// own. Which event that is differs from run to run: who compares two runs leaves out the completions of calls that do not
/// complete requests. To be used under the lock.
inline void addFreed(DetailsView& d) {
    if (!mpi.freed.empty() && !trace::completesRequests(trace::functionClass(d.function))) [[unlikely]] {
        addFreedNow(d);
    }
}

/// Lives as long as the wrapper: keeps MPI's own calls from being traced, and knows who calls.
class Frame {
  public:
    Frame(FunctionId function, CodeAddress site) : m_function(function), m_site(site) {
        ++thread.depth;
        if (thread.tid == 0) [[unlikely]] {
            registerThread();
        }
        if (rank.jitter != 0) [[unlikely]] {
            delayNowAndThen();
        }
        rank.header->callerTid.store(thread.tid, std::memory_order_relaxed);
    }
    ~Frame() { --thread.depth; }
    Frame(const Frame&) = delete;
    Frame& operator=(const Frame&) = delete;

    /// Details of an event of this call, with what every event says.
    [[nodiscard]] DetailsView details(EventKind kind) const {
        DetailsView d;
        d.kind = kind;
        d.function = m_function;
        d.thread = thread.ordinal;
        d.site = m_site;
        return d;
    }

    /// Key of an event of this call. `facts` and the communicators as they are decide its details.
    [[nodiscard]] trace::QuickKey keyOf(EventKind kind, const Facts& facts) const {
        // A site takes one bit more than an address, and functions take few.
        return {{m_site.value() ^ std::uint64_t{static_cast<std::uint16_t>(m_function)} << (machine::kAddressBits + 1) ^
                     std::uint64_t{static_cast<std::uint8_t>(kind)} << 63,
                 std::uint64_t{thread.ordinal} | std::uint64_t{mpi.comms.generation()} << 32, facts.words[0],
                 facts.words[1], facts.words[2], facts.words[3], facts.words[4]}};
    }

    /// Records the begin, ends an open poll before it, and holds at either if wanted; waits at `gate` before
    /// that. Then the call is on. `fill(DetailsView&)` completes the details under the lock.
    template <typename Fill>
    void begin(Fill fill, trace::Gate gate = trace::Gate::None) {
        waitWhileOtherHolds();
        endOpenPoll();
        std::uint64_t number = 0;
        {
            const RankLock lock;
            DetailsView d = details(EventKind::Begin);
            fill(d);
            number = rank.recorder.append(d, takeEntryTime());
            tell(d, number);
        }
        m_event = number;
        if (gate != trace::Gate::None) {
            waitAtGate(gate);
        }
        holdIfWanted(number);
        enterMpi();
        callTurn.suspend();
        attend(number);
    }

    /// The same where `facts` are all that `fill` goes by. `before()` comes first under the lock, in any
    /// case.
    template <typename Fill, typename Before = Nothing>
    void begin(const Facts& facts, Fill fill, Before before = {}) {
        waitWhileOtherHolds();
        endOpenPoll();
        std::uint64_t number = 0;
        {
            const RankLock lock;
            before();
            number = rank.recorder.append(keyOf(EventKind::Begin, facts), takeEntryTime(),
                                          [&](DetailsView& d) {
                                              d = details(EventKind::Begin);
                                              fill(d);
                                          },
                                          tell);
        }
        m_event = number;
        holdIfWanted(number);
        enterMpi();
        callTurn.suspend();
        attend(number);
    }
    /// The same for the end of a call that went well.
    template <typename Fill, typename Before = Nothing>
    void endWell(const Facts& facts, Fill fill, Before before = {}) {
        if (!mpi.freed.empty()) [[unlikely]] {
            end(MPI_SUCCESS, [&](DetailsView& d) {
                before();
                fill(d);
            });
            return;
        }
        callTurn.resume();
        std::uint64_t number = 0;
        {
            const RankLock lock;
            before();
            number = rank.recorder.append(keyOf(EventKind::End, facts), executionTime(m_returned),
                                          [&](DetailsView& d) {
                                              d = details(EventKind::End);
                                              fill(d);
                                          },
                                          tell);
        }
        attend(number);
        leaveMpi();
        holdIfWanted(number);
    }

    /// Records the end and holds there if wanted. To be called after finished().
    template <typename Fill>
    void end(int code, Fill fill, trace::Gate gate = trace::Gate::None) {
        callTurn.resume();
        std::uint64_t number = 0;
        {
            const RankLock lock;
            DetailsView d = details(EventKind::End);
            setError(d, code);
            fill(d);
            addFreed(d);
            number = rank.recorder.append(d, executionTime(m_returned));
            tell(d, number);
        }
        attend(number);
        leaveMpi();
        if (gate != trace::Gate::None) {
            waitAtGate(gate);
        }
        holdIfWanted(number);
    }
    void end(int code) {
        if (code == MPI_SUCCESS) [[likely]] {
            endWell({}, [](DetailsView&) {});
        } else {
            end(code, [](DetailsView&) {});
        }
    }
    /// The end of a call with one status.
    void end(int code, const MPI_Status& status) {
        if (code == MPI_SUCCESS) [[likely]] {
            endWell(factsOf(status), [&](DetailsView& d) { d.status = traceStatus(status); });
        } else {
            end(code, [&](DetailsView& d) {
                if (hasReceived(d.error)) {
                    d.status = traceStatus(status);
                }
            });
        }
    }

    /// Records the begin of a poll unless one is open, and holds there if wanted.
    template <typename Fill>
    void beginPoll(Fill fill) {
        waitWhileOtherHolds();
        if (!pollIsOpen()) {
            const std::uint64_t number = [&] {
                const RankLock lock;
                return openPoll(fill);
            }();
            holdIfWanted(number);
        } else {
            notePauseOfPoll();
        }
        enterMpi();
        callTurn.suspend();
    }

    /// A poll that said "not yet": nothing is recorded.
    template <typename Fill>
    void pollFailed(Fill fill) {
        callTurn.resume();
        const RankLock lock;
        if (!pollIsOpen()) { // another thread's call has ended it meanwhile
            openPoll(fill);
        }
        rank.header->pollFailures.store(++ownPoll().failures, std::memory_order_release);
        ownPoll().left = executionTime(clockNow());
        leaveMpi();
    }

    /// Records the end of a poll, holds there if wanted.
    template <typename FillBegin, typename Fill>
    void endPoll(int code, FillBegin fillBegin, Fill fill) {
        callTurn.resume();
        std::uint64_t number = 0;
        {
            const RankLock lock;
            if (!pollIsOpen()) {
                openPoll(fillBegin);
            }
            DetailsView d = details(EventKind::End);
            setError(d, code);
            fill(d);
            number = closePoll(d, executionTime(m_returned));
        }
        attend(number);
        leaveMpi();
        holdIfWanted(number);
    }

    /// Number of the begin of this call; of a poll, that of the first of the polls that are one.
    [[nodiscard]] std::uint64_t event() const { return m_event; }

    /// Notes the moment at which MPI returned: the first thing after the call.
    void finished() { m_returned = clockNow(); }

  private:
    /// What is done at few events.
    static void attend(std::uint64_t event) {
        if (ordering.controls.concerns(event)) [[unlikely]] {
            ordering.controls.exchange(event);
        }
        if (ordering.forced.concerns(event)) [[unlikely]] {
            ordering.forced.await(event);
        }
        if (sent.heap.concerns(event)) [[unlikely]] {
            sent.heap.look(event);
        }
    }
    /// An event has been recorded, for who looks for races: then all events are filled in (Recorder::setFillAlways).
    static void tell(const DetailsView& d, std::uint64_t number) {
        if (ordering.online.on) [[unlikely]] {
            ordering.online.event(d, number);
        }
    }

    template <typename Fill>
    std::uint64_t openPoll(Fill fill) {
        if (slotIsOpen()) [[unlikely]] {
            abandonPoll(pollSlot());
        }
        DetailsView d = details(EventKind::Begin);
        fill(d);
        ownPoll().function = m_function;
        ownPoll().thread.store(thread.ordinal, std::memory_order_relaxed);
        ownPoll().site = m_site;
        ownPoll().failures = 0;
        ownPoll().comm = d.comm;
        ownPoll().source = d.recvPeer;
        ownPoll().tag = d.recvTag;
        rank.openPolls.store(openPolls() | std::uint64_t{1} << pollSlot(), std::memory_order_relaxed);
        ownPoll().began = ownPoll().left = takeEntryTime();
        ownPoll().work = 0;
        const std::uint64_t number = rank.recorder.append(d, ownPoll().began);
        rank.header->pollFailures.store(0, std::memory_order_release);
        rank.header->pollOpen.store(1, std::memory_order_release);
        tell(d, number);
        if (ordering.forced.concerns(number)) [[unlikely]] {
            ordering.forced.beginPoll(number);
        }
        return number;
    }
    /// At the start of a further try.
    static void notePauseOfPoll();
    static std::uint64_t closePoll(DetailsView details, TimeNs execution);
    /// Ends a poll that has not succeeded, at the time of its last try. Under the lock.
    static std::uint64_t abandonPoll(unsigned slot);
    [[nodiscard]] static std::uint64_t openPolls() { return rank.openPolls.load(std::memory_order_relaxed); }
    [[nodiscard]] static bool slotIsOpen() { return (openPolls() >> pollSlot() & 1U) != 0; }
    [[nodiscard]] static bool pollIsOpen() { return slotIsOpen() && ownPoll().thread == thread.ordinal; }
    /// A call that is no poll ends the polls of all threads.
    static void endOpenPoll() {
        if (openPolls() != 0) [[unlikely]] {
            endOpenPollNow();
        }
    }
    static void endOpenPollNow();
    static void enterMpi() {
        if (rank.multiple) {
            rank.header->insideCall.fetch_add(1, std::memory_order_release);
        } else {
            rank.header->insideCall.store(1, std::memory_order_release);
        }
    }
    static void leaveMpi() {
        if (rank.multiple) {
            rank.header->insideCall.fetch_sub(1, std::memory_order_release);
        } else {
            rank.header->insideCall.store(0, std::memory_order_release);
        }
    }

    FunctionId m_function;
    CodeAddress m_site;
    TimeNs m_returned = 0;
    std::uint64_t m_event = 0;
};

} // namespace stopline::preload
