// What the checks inside a rank tell the debugger. Each record is one ValueKind::Check item of the value log.
// The numbers of all enumerators here are stored in recordings: append only.
#pragma once

#include "tracelib/format/data/type_signature.h"

#include <cstdint>
#include <span>
#include <string_view>

namespace stopline::trace {

/// The name of the library that follows allocations and threads. It is preloaded only with checks.
inline constexpr const char* kCheckLibrary = "libstopline-checks.so";

/// Returns the names "SUM" and so on. Index 0 is no operation, and 1 is one that the program defined.
[[nodiscard]] std::span<const std::string_view> operationNames();

/// Names a call before it has an event: it is the thread's first call after `event`.
struct CallMark {
    std::uint64_t event = 0;
    std::uint16_t thread = 0;
    std::uint64_t site = 0;  ///< It is 0 if the mark names no call.
    bool traced = true;      ///< False means that the call makes no event.
    std::uint32_t stack = 0; ///< This is the number of its innermost Frame record, or 0 if that is not known.
};

enum class RankProblem : std::uint8_t {
    InvalidArgument,
    OutsideMpi,
    BufferOverlap,
    BufferModified,
    BufferFreed,
    BufferTooSmall,
    DatatypeLeak,
    ThreadLevel,
    NotANumber,
    BufferType,
    HandleLeak,
    Exception,
    SecondBuffer, ///< It concerns MPI_Buffer_attach, and `other` has attached the first buffer.
    /// `other` has stored its request over the open one of `call`. That is not a defect yet.
    RequestOverwritten,
    Count
};
/// A rank reports a problem this many times per call site.
inline constexpr std::uint32_t kMostRepeats = 100;

/// What a Place record asks of the debug information.
enum class PlaceUse : std::uint8_t {
    Data,    ///< It asks for the variable that is a buffer. This is a Buffer record.
    Pointer, ///< It asks for the type of a variable that points to a heap buffer, or to its allocation.
    // The size of an array argument.
    Statuses,
    Requests,
    Counts,
    Displacements,
    Handle, ///< It asks for the name of an invalid handle.
    /// It asks about the Fortran call at `code`. `bytes` arguments precede ierror, and `count` is a
    /// nameHash().
    ArgumentList,
    Request, ///< It asks for the name of the variable in which the call's request was overwritten.
    Members, ///< It asks for the types of the members of a struct, for the call's Members record.
    Count
};

/// Returns "statuses" and so on, for the uses from Statuses to Displacements.
[[nodiscard]] constexpr const char* arrayName(PlaceUse use) {
    switch (use) {
    case PlaceUse::Statuses:
        return "statuses";
    case PlaceUse::Requests:
        return "requests";
    case PlaceUse::Counts:
        return "counts";
    default:
        return "displacements";
    }
}

/// Hashes a function's name, regardless of its case. A Fortran binding may call other functions besides its
/// own.
[[nodiscard]] constexpr std::uint32_t nameHash(std::string_view name) {
    std::uint32_t hash = 0;
    for (const char letter : name) {
        hash = hash * 37 + (std::uint32_t(letter) | 0x20U);
    }
    return hash;
}

/// Memory that may be a variable of the program.
struct BufferPlace {
    bool output = false;
    std::uint64_t address = 0; ///< For static memory, this is the address that the linker has assigned.
    std::uint64_t bytes = 0;
    // The frame that holds it. The code address is the linker's, and 0 for static memory.
    std::uint64_t code = 0;
    std::uint64_t frameAddress = 0;
    std::uint64_t stackPointer = 0;
    std::uint64_t framePointer = 0;
    /// This is the modification time of the program or library, in ns since 1970.
    std::uint64_t modified = 0;
    PlaceUse use = PlaceUse::Data;
    // These two describe a pointer.
    std::uint64_t inRegister = 0; ///< This is 1 + the DWARF number of the register that stands for `address`.
    std::uint64_t inTarget = 0;   ///< This is 1 + its offset in the heap block to which the variable points.
};

/// One record of the check log. The comment on each kind names the fields that it uses.
struct CheckRecord {
    enum class Kind : std::uint8_t {
        Started, ///< The checks are on.
        Problem, ///< It uses `problem`, `count`, `other` and `text`.
        /// It uses `sent`, `received` and `operation`, and has any list of pieces in `text`. They hold for
        /// later calls of that thread from that site too.
        Types,
        Buffer,  ///< It uses `buffer`, with its datatype in `sent`, and the program or library in `text`.
        Threads, ///< The program has further threads that may call MPI at any time.
        /// Only release 0.1 writes it: a Python line in `count`, and its file in `text` if that changed.
        Line,
        // All further kinds store `count` and `text`.
        /// Defines the frame `call.stack`, which the frame `count` has called. It has the return address
        /// `call.site`, or the Python line `call.event` and in `text` a file, a null byte and a function.
        Frame,
        Stack,      ///< `call.stack` holds for later calls of that thread from that site too.
        End,        ///< The rank fails here. `count` has any signal, and `text` a sanitizer's verdict.
        Place,      ///< It is like Buffer, but has all members of `buffer`.
        Polling,    ///< `count` has a PollState.
        Summands,   ///< It lists the large elements of an integer sum; see kSummandShare.
        FileName,   ///< `text` has the name of the file that the call opens.
        FileAccess, ///< `count` has the offset in the view, and `text` the numbers of FileAccessField.
        Limit,      ///< Further stacks, lists, summands and file accesses are left out.
        // The ranks write these, and FileAccess without its text, also when the checks are off.
        Released, ///< A callback has freed the communicator or window with the index `count`.
        Hidden,   ///< A callback has communicated, which the trace does not show.
        Access,   ///< `text` has a record of access_log.h. It is written only with checks.
        Site,     ///< It defines the Python site `call.site`: its line in `count`, and `text` as in Frame.
        /// The call that has just ended has made the handle `count`, with its Fortran number in `text`.
        /// Without a text it has freed it.
        Communicator,
        CommunicatorName, ///< `text` has the name of the communicator with the index `count`.
        // These need the checks again.
        Unfreed, ///< The call's request still exists after MPI_Finalize.
        /// It describes the call's datatype for sending, or with `count` 1 for receiving; see MemberField.
        Members,
        Threaded, ///< The program has started a thread, at any thread level.
        Count
    };
    Kind kind = Kind::Started;
    CallMark call;
    RankProblem problem = RankProblem::InvalidArgument;
    std::uint64_t count = 1;
    CallMark other;
    TypeSignature sent;
    TypeSignature received;
    std::uint8_t operation = 0;
    BufferPlace buffer;
    std::string_view text;
};

/// A rank writes at most this many Communicator records, and as many names.
inline constexpr std::size_t kMostCommunicatorRecords = 1 << 16;

enum class PollState : std::uint8_t {
    Works,  ///< The rank has other work again.
    Hangs,  ///< It has done nothing but poll for so long that its loop is unlikely to end by itself.
    Idles,  ///< It has done nothing but poll for a shorter time.
    MayEnd, ///< It has polled for long, but something other than MPI can end its loop.
};

// Some records hold a list of signed varints in their text.

/// A list of pieces has 1 for MPI_IN_PLACE or 0, and then these numbers for each piece that is not empty. The
/// type is 0 unless each piece has its own.
enum PieceField : std::uint8_t {
    kPieceReceived,
    kPiecePeer,
    kPieceBytes,
    kPieceType,
    kPieceTypeBytes,
    kPieceFields
};

/// A Members record has these numbers for each block of a struct datatype. The offset counts from the address
/// in the call's Place records, or from the target of their pointers.
enum MemberField : std::uint8_t { kMemberOffset, kMemberType, kMemberTypeBytes, kMemberCount, kMemberFields };

/// A Summands record lists the index and the value of the first kMostSummands elements that exceed the type's
/// maximum divided by kSummandShare times the number of ranks. `count` is 0 for a rank's contribution, and 1
/// for the result.
inline constexpr std::int64_t kSummandShare = 16;
inline constexpr std::size_t kMostSummands = 16;

/// After these numbers come the first byte, size, count and stride of each region of the file.
enum FileAccessField : std::uint8_t { kFileWrites, kFileAtomic, kFileDataHash, kFileFields };

/// Returns false if a variable with such elements contradicts the datatype.
[[nodiscard]] bool canHold(ValueClass values, std::uint64_t elementBytes, const TypeSignature& signature);

/// Returns the bytes used, or 0 if the record does not fit.
[[nodiscard]] std::size_t encodeCheckRecord(const CheckRecord& record, std::span<std::byte> out);
/// Returns false for damaged bytes. The text points into them.
[[nodiscard]] bool decodeCheckRecord(std::span<const std::byte> bytes, CheckRecord& record);

} // namespace stopline::trace
