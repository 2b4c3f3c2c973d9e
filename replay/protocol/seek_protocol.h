// Questions about one rank's past. The debugger sends them on Channel::Data, encoded by wire.h, and the agent
// relays them to its seeker. The seeker answers them in order.
#pragma once

#include "replay/protocol/box.h"
#include "replay/protocol/doubts.h"
#include "replay/protocol/mark.h"
#include "replay/protocol/other_lines.h"
#include "replay/protocol/wire.h"
#include "tracelib/format/control/probe_control.h"

#include <optional>
#include <string>

namespace stopline::seek {

struct NanLinks;
struct Provenance;

inline constexpr std::uint64_t kMostPayloadBytes = std::uint64_t{32} << 20;

/// The agent puts this before each query.
struct QueryContext {
    std::uint64_t number = 0;
    trace::LogPosition end;
    std::int32_t live = 0; ///< This and `past` are pids. They are zero if there is no such process.
    std::int32_t past = 0;
    std::int64_t samples = 0; ///< the agent's descriptor of the trace::SendSamples of a debug build
};

/// A breakpoint or a watchpoint of the user.
struct Site {
    int id = 0;
    Address address = 0;
    std::uint64_t size = 0;     ///< It is zero for a breakpoint.
    std::string rule;           ///< The JSON for reverse.last_hit. It is empty if the site is unconditional.
    std::string condition = {}; ///< if the rule is no more than that, and the seeker may evaluate it
    auto fields() { return std::tie(id, address, size, rule, condition); }
};

/// An element in the data that a call sends. A block is the data for one peer.
struct SentElement {
    std::uint64_t event = 0;      ///< the call's begin
    std::uint64_t offset = 0;     ///< in the packed block
    std::uint64_t blockBytes = 0; ///< of a collective
    int sender = 0;               ///< This and `receiver` are ranks in the communicator.
    int receiver = 0;
    int edge = 0; ///< which message of an MPI_Startall, or which edge between two neighbours
    auto fields() { return std::tie(event, offset, blockBytes, sender, receiver, edge); }
};

/// An element in the data that a call has delivered.
struct ReceivedElement {
    trace::Movement movement = trace::Movement::None;
    std::uint64_t postEvent = 0; ///< the end of the call that named the buffer
    int peer = -1; ///< It is -1 if `bytes` has equal blocks of all peers, or if there is one peer.
    int edge = 0;
    std::uint64_t offset = 0;
    std::uint64_t bytes = 0;
    auto fields() { return std::tie(movement, postEvent, peer, edge, offset, bytes); }
};

/// An element of a one-sided window whose value a rank has got from another.
struct WindowElement {
    enum class Way : std::uint8_t {
        Fetched,
        Written, ///< by a one-sided call
        Shared,  ///< by that, or by a store
    };
    std::uint64_t window = 0; ///< This and `createdAt` are as in trace::WindowRegion. Zero means no window.
    std::uint64_t createdAt = 0;
    int member = 0;                 ///< The member that owns the memory.
    std::uint64_t displacement = 0; ///< in that member's units
    std::uint64_t offset = 0;       ///< in bytes from there
    std::uint64_t unit = 0;         ///< unknown if it was fetched
    Way way = Way::Fetched;
    int writer = -1; ///< The member whose call is `sent`, or -1 if it is unknown.
    SentElement sent = {};
    std::uint64_t event = 0; ///< in a query: the searched rank's event at the time when the value was seen
    auto fields() {
        return std::tie(window, createdAt, member, displacement, offset, unit, way, writer, sent, event);
    }
};

/// True for the MPI functions that can leave another value in a window than they send.
[[nodiscard]] inline bool combinesWithWindow(const std::string& function) {
    return function.find("ccumulate") != std::string::npos || function == "MPI_Fetch_and_op";
}

struct LogRange {
    std::uint64_t position = 0;
    std::uint64_t bytes = 0;
    auto fields() { return std::tie(position, bytes); }
};

/// The part of a rank's history in which to look for operations that make a NaN or an infinity. The
/// search goes up to the query's mark if that is a known stop.
struct NanRange {
    static constexpr std::string_view kName = "NaNs";
    using Result = NanLinks;
    std::uint64_t firstSegment = 0;
    bool trustsFlags = true;                  ///< skips the checkpoints before the first exception flag
    bool toTheEnd = false;                    ///< goes on after the first checkpoint interval with a new line
    std::vector<std::string> knownLines = {}; ///< as by Spot::place()
    auto fields() { return std::tie(firstSegment, trustsFlags, toTheEnd, knownLines); }
};

/// Where a value was at a moment.
struct HeldValue {
    Mark moment = {};
    std::string bytes = {};
    std::vector<Cell> cells = {}; ///< registers or memory, as in Operand; none for a constant
    bool derived = false;         ///< the value is computed from the cells, and is not in the only one
    bool inMemory = false;
    auto fields() { return std::tie(moment, bytes, cells, derived, inMemory); }
};

/// Follows a value.
struct OriginRequest {
    static constexpr std::string_view kName = "origin";
    using Result = Provenance;
    /// Where the value is.
    enum class Kind : std::uint8_t {
        Origin,       ///< in `cell` of the process that the user sees
        Operand,      ///< Like Origin, for an address in the replays of `mark`.
        SentOrigin,   ///< in the `sent` element, which has the size of `cell`
        SentValue,    ///< Like SentOrigin, but only the first link is wanted.
        Operation,    ///< the operation at `mark` makes it, as a NaN or an infinity
        WindowOrigin, ///< `cell` has its bytes in `window`; no links if this rank is not its source
        /// The inputs of the instruction at `mark`: the condition of a branch, the arguments of a call, or
        /// the address of an access. With an event in `sent`, those of that call.
        Instruction,
        Held,
        HeldCopies, ///< Like Held, but also through assignments that only copy the value.
    };
    Kind kind = Kind::Origin;
    Mark mark = {}; ///< travels as the query's mark
    Cell cell = {};
    SentElement sent = {};
    WindowElement window = {};
    HeldValue held = {};
    std::string outcome = {}; ///< of an instruction, for its link
    /// If the value is a sum, the operands of this term are listed. Terms count from 1, and zero means the
    /// largest.
    std::uint64_t term = 0;
    /// The operands are for a comparison with another run, so they must not depend on the values.
    bool compares = false;
    auto fields() { return std::tie(kind, cell, sent, window, held, outcome, term, compares); }
};

/// Carries one request of any type. Each search has its own type, with a unique `kName`, the type of
/// its `Result`, and fields() unless it is empty.
class Query {
  public:
    Query() = default;
    template <typename Request, typename = Request::Result>
    Query(const Request& request, Mark at = {})
        : mark(std::move(at)), m_name(Request::kName), m_request(wire::encode(request)) {}
    Query(const OriginRequest& request);

    [[nodiscard]] const std::string& name() const { return m_name; }
    template <typename... Requests>
    [[nodiscard]] bool is() const {
        return ((m_name == Requests::kName) || ...);
    }
    /// Nothing if it carries another type.
    template <typename Request>
    [[nodiscard]] std::optional<Request> as() const {
        return is<Request>() ? wire::decode<Request>(m_request) : std::nullopt;
    }
    /// Returns the OriginRequest with its mark, or nothing if the query carries another type.
    [[nodiscard]] std::optional<OriginRequest> origin() const;

    Mark mark;
    std::vector<std::string> libraries; ///< The program's own libraries.

  private:
    std::string m_name;
    std::string m_request;

  public:
    auto fields() { return std::tie(m_name, m_request, mark, libraries); }
};

/// A moment with its description.
struct Spot {
    Mark moment;
    std::uint64_t event = 0;
    Address pc = 0; ///< It is zero if only the event is known.
    std::string file = {};
    int line = 0;
    std::string function = {};
    /// FILE:LINE, or else the function.
    [[nodiscard]] std::string place() const {
        return line != 0 ? file + ":" + std::to_string(line) : function;
    }
    auto fields() { return std::tie(moment, event, pc, file, line, function); }
};

/// One station in the history of a value.
struct Link {
    enum class Kind : std::uint8_t {
        // The value was moved by the function `by`.
        Received,
        Sent,
        Copied,
        // These end a search.
        Assigned,  ///< `by` describes an overrun, if the store is one
        Passed,    ///< as an argument of `by`
        Produced,  ///< by the library or MPI function `by`
        Decided,   ///< a branch; the value is the text of its outcome
        Accessed,  ///< the operands have chosen the memory that the statement reads or writes
        Called,    ///< the operands are the arguments of `by`
        Computed,  ///< in a register; `by` is the operation, if it has made a NaN or an infinity
        Unset,     ///< since its function was entered
        Allocated, ///< by the function `by`, and never set since
        Initial,   ///< never written
        Thread,    ///< another thread wrote it
        Unknown,   ///< `by` says why
    };
    /// What the instruction of an Accessed or Called link does with its address.
    enum class Use : std::uint8_t { Other, Store, BadCall };
    Kind kind = Kind::Unknown;
    Spot spot = {};
    std::string value = {};
    std::string by = {};
    Use use = Use::Other;
    auto fields() { return std::tie(kind, spot, value, by, use); }
};

/// A value that has flowed into that of the last link.
struct Operand {
    enum class Role : std::uint8_t {
        Value,
        Constant, ///< read-only data, which is of interest only if it has a name
        Index,    ///< it has only flowed into an address
        Result,   ///< of a call that is not replayed, so it cannot be followed
    };
    enum class RemarkKind : std::uint8_t {
        None,
        InTerm, ///< of a sum
        BeforeFirstTerm,
        BeforeLine, ///< which updates the same variable
        PreviousIteration,
        PreviousValue, ///< of the memory that the link writes
        Other,
    };
    Role role = Role::Value;
    Cell cell = {};        ///< in the replays of `moment`; the address can be a flow::Location in a register
    Mark moment = {};      ///< when it was read
    bool real = false;     ///< it was used as a floating-point number
    bool copied = false;   ///< nothing but copies lie between it and the link's value
    bool atLink = true;    ///< the address means the same at the link, so gdb can name it there
    std::string name = {}; ///< as far as the seeker knows it
    std::string remark = {}; ///< "in term 17"
    bool decides = false;    ///< it belongs to a branch that has chosen the value
    int argument = 0;        ///< its position in the link's call, from 1
    bool isNullHandle = false;
    RemarkKind remarkKind = RemarkKind::None;
    auto fields() {
        return std::tie(role, cell, moment, real, copied, atLink, name, remark, decides, argument,
                        isNullHandle, remarkKind);
    }
};

/// How the value of the last link was computed.
struct Computation {
    std::vector<Operand> operands = {};
    std::string summary = {};     ///< "a sum of 1000 terms; the largest are listed"
    std::string gap = {};         ///< why operands may be missing
    std::string partialSums = {}; ///< of a single sum: its value after each term, as doubles; see `terms`
    /// With OriginRequest::compares: the last instruction of each source line that has taken part, the latest
    /// first.
    std::vector<Spot> statements = {};
    std::vector<double> compared = {}; ///< the two numbers whose comparison has given a branch or a flag
    /// An overflow of 32-bit integers on the way, such as "70000 * 70000 in line 7".
    std::string overflow = {};
    /// The number of terms in that sum. Outside a comparison, only the first have partial sums.
    std::uint64_t terms = 0;
    std::string exception = {}; ///< the operation on the way that has made a NaN or an infinity
    bool isSelection = false;   ///< the operands are those of some terms only
    auto fields() {
        return std::tie(operands, summary, gap, partialSums, statements, compared, overflow, terms, exception,
                        isSelection);
    }
};

/// For Computation::compared: it tells nothing about how close the outcome was.
[[nodiscard]] inline bool isTestOfFlag(const std::vector<double>& compared) {
    return compared.size() == 2 && (compared[0] == 0 || compared[0] == 1) &&
           (compared[1] == 0 || compared[1] == 1);
}

/// Packed data of a call.
struct PayloadPart {
    bool sent = false;
    trace::TypeSignature signature = {};
    std::uint64_t size = 0; ///< `bytes` can be shorter
    std::string bytes = {};
    bool differs = false; ///< The data differs from that which the live rank sent.
    auto fields() { return std::tie(sent, signature, size, bytes, differs); }
};

/// The history of a value within one rank. A search that fails still gives the links that it has found.
struct Provenance {
    std::vector<Link> links = {};
    Computation computation = {};  ///< How the value of the last link was computed.
    Address address = 0;           ///< Where the value is at the last link.
    ReceivedElement received = {}; ///< It is set if the last link is Received.
    WindowElement window = {};     ///< It takes the place of `received` for one-sided communication.
    OtherLines otherLines = {};
    std::uint64_t nextSegment = 0; ///< Where the search for a write can go on. Zero means nowhere.
    auto fields() { return std::tie(links, computation, address, received, window, otherLines, nextSegment); }
};

/// The operations that have made a NaN or an infinity. A search that fails still gives those that it has
/// found.
struct NanLinks {
    std::vector<Link> links = {};
    std::uint64_t nextSegment = 0; ///< Where the search can go on. Zero means nowhere.
    auto fields() { return std::tie(links, nextSegment); }
};

/// Makes the `result` of an Answer, which must have the type that the request names.
template <typename Request>
[[nodiscard]] wire::Box boxResult(const typename Request::Result& result) {
    return wire::Box::of(result);
}

/// What the answers to all requests have in common.
struct Answer {
    /// The errors that say nothing about the rank's history.
    enum class Dropped : std::uint8_t {
        No,
        GaveWay, ///< to other work, so the query can be asked again
        NoProcess,
    };
    std::string error; ///< completes "rank N ..."
    Doubts doubts;
    wire::Box result;     ///< It has the Result that the request names. After an error it may be empty.
    bool partial = false; ///< further answers to this query follow
    Dropped dropped = Dropped::No;

    /// The result of a request of this type, or a default one if the answer has none.
    template <typename Request>
    [[nodiscard]] Request::Result resultOf() const {
        return result.as<typename Request::Result>().value_or(typename Request::Result());
    }
    auto fields() { return std::tie(error, doubts, result, partial, dropped); }
};

} // namespace stopline::seek
