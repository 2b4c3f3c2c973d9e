// The position of a rank, in a form that every replay can reach. See resources/docs/internals/positions.md.
//
// A position is stored as directions for getting there, because no hardware counts instructions for us. A
// replay first completes a number of logged calls. It then follows hops, each of which counts occurrences of
// one trigger: "the 40th visit of this address, then the 2nd write to that cell". When gdb stops the rank,
// nobody has counted the visits, so the mark gets a pending Stop with the facts that tell this visit from
// others. The seeker later recognises that stop in a replay and turns it into hops. A hop can be added only
// when no stop is pending.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::seek {

using Address = std::uint64_t;

/// Something that happens in a process and can be counted.
struct Trigger {
    enum class Kind : std::uint8_t {
        Code,   ///< the followed thread is about to execute `address`
        Write,  ///< it has written to the `size` bytes at `address`
        Output, ///< it is about to write to descriptor `address`
        End,    ///< it enters its next logged call, crashes or exits
        /// It is about to raise one of the floating-point exceptions in `size`, as in flow/arithmetic.h.
        Exception,
        /// The thread with the thread pointer `address` exists, and is followed instead of the main thread.
        Thread,
        /// Any thread has written to `address`. The count does not depend on how threads share their work.
        SharedWrite,
        /// Any thread is about to do so at `instruction`, and is followed from there.
        Store,
    };
    Kind kind = Kind::Code;
    Address address = 0;
    std::uint64_t size = 0;
    /// A heap address is valid only in replays from one checkpoint. Zero means that it is valid in all.
    std::uint64_t lineage = 0;
    /// This is for Store. If it is zero, it is unknown, and the thread stays just after it.
    Address instruction = 0;

    [[nodiscard]] static Trigger code(Address at) { return {Kind::Code, at, 0, 0}; }
    friend auto operator<=>(const Trigger&, const Trigger&) = default;
    auto fields() { return std::tie(kind, address, size, lineage, instruction); }
};

/// Leads to the `count`-th next occurrence of a trigger.
struct Hop {
    Trigger trigger;
    std::uint64_t count = 1;

    friend bool operator==(const Hop&, const Hop&) = default;
    auto fields() { return std::tie(trigger, count); }
};

/// Memory of the process that the user sees.
struct Cell {
    Address address = 0;
    std::string bytes;
    auto fields() { return std::tie(address, bytes); }
};

struct ThreadId {
    static constexpr Address kUnknown = UINT64_MAX;

    Address pointer = 0; ///< It is valid in all processes of one job. Zero means the main thread.
    /// gdb's number, which is valid in the live processes of all jobs. It is zero if unknown.
    int number = 1;

    [[nodiscard]] bool matches(const ThreadId& found, bool live) const {
        // The seeker can name the main thread by its real pointer.
        return pointer == kUnknown || pointer == found.pointer || (live && number == found.number) ||
               (number == 0 && found.pointer == 0);
    }
};

/// Leads to a later execution of a Python line, as trace::PythonHop does in the rank.
struct LineHop {
    std::uint64_t line = 0;
    std::uint64_t visits = 0;
    std::uint64_t fingerprint = 0;

    friend bool operator==(const LineHop&, const LineHop&) = default;
    auto fields() { return std::tie(line, visits, fingerprint); }
};

/// The way to a Python line from the return of the last MPI call with an event.
struct PythonLine {
    bool present = false;
    std::uint64_t event = 0;
    std::uint64_t calls = 0;
    std::vector<LineHop> hops = {}; ///< empty outside the main thread and in a callback of MPI

    friend bool operator==(const PythonLine&, const PythonLine&) = default;
    auto fields() { return std::tie(present, event, calls, hops); }
};

/// A variable's frame and name. The user's frames count from 0; calls inlined at the stop are negative.
using FrameVariable = std::pair<int, std::string>;
using FrameValues = std::map<FrameVariable, std::string>;

/// The state that tells one visit of an address from the others, if nobody has counted them. Cells have whole
/// words of four bytes.
struct StopState {
    std::vector<std::uint64_t> registers = {}; ///< in DWARF's order
    Cell frame = {};                           ///< the top of the stack
    std::vector<Cell> variables = {};
    std::vector<Cell> counters = {}; ///< of the thread's logged steps, and its trace::ThreadPhase

    [[nodiscard]] bool isKnown() const { return !registers.empty(); }
    auto fields() { return std::tie(registers, frame, variables, counters); }
};

/// A stop of gdb, with the facts that tell it from other visits of its address.
struct Stop {
    Address pc = 0;
    ThreadId thread = {};
    PythonLine python = {};
    bool first = false; ///< no visit since the stop before had these facts; false after a Pause

    // For the seeker. They hold only in the job of the mark.
    Address sp = 0;
    std::vector<Cell> cells = {};   ///< the watched memory, and the operands of the condition
    int unanswered = 0;             ///< gdb's replies that `sp` and `cells` still lack
    bool watched = false;           ///< the instruction before has changed the first cell
    bool faulted = false;           ///< the instruction at `pc` crashes
    std::uint64_t assignedStop = 0; ///< the number of the checkpoint that has the user's assignment here
    StopState state = {};           ///< of a worker, and of the last stop in a query; otherwise empty

    // For gdb. They hold in every job, and are not sent to the seeker.
    std::string condition = {}; ///< The condition of the user's breakpoint.
    /// At least so many of the thread's visits since the event have met the condition. It is zero for a stop
    /// that the seeker has found.
    int ordinal = 1;
    bool counted = false;    ///< `ordinal` is exact
    int depth = 0;           ///< The depth of the stack, or zero if it is unknown.
    FrameValues values = {}; ///< It is empty if the values are unknown or not needed.
    int line = 0;
    int assignment = 0;      ///< The number of the last assignment that re-executions repeat here, or zero.
    bool anyThread = false;  ///< `thread` has not come here in a replay, so another one will do
    bool besideCall = false; ///< a worker stands in the program, while another thread is inside a call
    bool inCall = false;     ///< at an event or inside a call, so no breakpoint leads here

    /// Both are counted by the same ordinals.
    [[nodiscard]] bool countsWith(const Stop& other) const {
        return pc == other.pc && thread.pointer == other.thread.pointer && condition == other.condition &&
               python == other.python;
    }
    /// Both follow the same event. False if that is not certain.
    [[nodiscard]] bool isSameVisit(const Stop& other) const {
        return counted && other.counted && ordinal == other.ordinal && countsWith(other);
    }
    auto fields() {
        return std::tie(pc, thread.pointer, python, first, sp, cells, unanswered, watched, faulted,
                        assignedStop, state);
    }
};

/// A list whose copies share their common stops. The undo history therefore grows linearly, and it sees the
/// facts that gdb supplies after a copy was made. Lists are equal if one is a copy of the other.
class StopList {
  public:
    [[nodiscard]] std::size_t size() const { return m_size; }
    [[nodiscard]] Stop* begin() const { return m_all ? m_all->data() : nullptr; }
    [[nodiscard]] Stop* end() const { return begin() + m_size; }
    [[nodiscard]] Stop& back() const;
    /// Copies keep their length. References to their stops become invalid.
    Stop& emplace_back(Stop stop = {});
    /// The last stop, which no copy shares from now on.
    Stop& detachBack();

    friend bool operator==(const StopList&, const StopList&) = default;

  private:
    std::shared_ptr<std::vector<Stop>> m_all;
    std::size_t m_size = 0;
};

/// The build that this seeker searches; see Mark::build. It is 0 in other programs.
inline int searchedBuild = 0;

/// A segment is the program code between two logged calls. A mark is the start of a segment, followed by
/// counted hops, and then by the stops that nobody has counted yet. Different marks can name one position.
struct Mark {
    enum class Kind : std::uint8_t {
        Event,  ///< the rank holds at its last event
        Inside, ///< it waits in the call that began with that event
        Code,   ///< it stands at the last stop
        Signal, ///< it has crashed
        Abort,  ///< the library has stopped it at an abort, a fatal error or an exit without MPI_Finalize
        Exit,
        Start, ///< somewhere before its first event, for which the start of main stands
    };

    std::uint64_t calls = 0; ///< The number of logged calls that are complete before the segment.
    std::vector<Hop> hops = {};
    StopList stops = {};       ///< All stops since the last event.
    std::uint64_t covered = 0; ///< So many of the stops lie no later than the end of the hops.
    Kind kind = Kind::Event;
    /// The job in whose replays `calls` and `hops` are valid. It is zero if they are unknown, or the seeker's
    /// own.
    int job = 0;
    /// The number of the debug build whose addresses the mark has, or zero for the job's program.
    int build = searchedBuild;

    /// The stops after the hops.
    [[nodiscard]] std::span<const Stop> pending() const;
    /// The seeker can follow those stops without comparing the state of a process.
    [[nodiscard]] bool isTraceable() const;
    /// The seeker has found it, and no replay under gdb has counted the visits.
    [[nodiscard]] bool isSought() const { return kind == Kind::Code && stops.back().ordinal == 0; }
    [[nodiscard]] bool endsBesideCall() const { return stops.size() > 0 && stops.back().besideCall; }
    /// It ends at a stop of a worker, which the seeker can find by the worker's state.
    [[nodiscard]] bool endsInKnownWorker() const;
    /// For a query: without the covered stops, except the last one. A stop beside a call becomes pending, so
    /// that the query begins at its worker. It shares no stop.
    [[nodiscard]] Mark trimmed() const;
    /// The thread that is followed at the end of the hops.
    [[nodiscard]] ThreadId threadOfHops() const;

    // The remaining functions are for marks without pending stops.
    [[nodiscard]] static Mark endOf(std::uint64_t segment) {
        return Mark{segment}.then({Trigger::Kind::End, 0, 0, 0});
    }
    [[nodiscard]] Mark then(const Trigger& trigger, std::uint64_t count = 1) const;
    /// Returns the mark without its last occurrences, but not earlier than the start of the segment.
    [[nodiscard]] Mark back(std::uint64_t occurrences) const;
    [[nodiscard]] std::uint64_t length() const; ///< in occurrences
    [[nodiscard]] bool endsWith(Trigger::Kind trigger) const {
        return !hops.empty() && hops.back().trigger.kind == trigger;
    }
    /// It lies in an earlier segment, or on the way that `other` describes.
    [[nodiscard]] bool leadsTo(const Mark& other) const;
    /// The hops that remain after a mark that leads here.
    [[nodiscard]] std::vector<Hop> after(const Mark& passed) const;
    /// For the debug log: "call 7, code 401a2c x3".
    [[nodiscard]] std::string text() const;

    friend bool operator==(const Mark&, const Mark&) = default;
    auto fields() { return std::tie(calls, hops, stops, covered, build); }
};

} // namespace stopline::seek
