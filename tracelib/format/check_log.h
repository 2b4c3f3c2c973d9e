// What the checks inside a rank tell the debugger. Each record is one ValueKind::Check item of the value log.
// The numbers of all enumerators here are stored in recordings: append only.
#pragma once

#include "tracelib/format/type_signature.h"

#include <cstdint>
#include <span>
#include <string_view>

namespace stopline::trace {

/// The name of the library that follows allocations and threads. It is preloaded only with checks.
inline constexpr const char* kCheckLibrary = "libstopline-checks.so";

/// "SUM" and so on. Index 0 is no operation, and 1 is one that the program defined.
[[nodiscard]] std::span<const std::string_view> operationNames();

/// Names a call before it has an event: it is the thread's first call after `event`.
struct CallMark {
    std::uint64_t event = 0;
    std::uint16_t thread = 0;
    std::uint64_t site = 0; ///< 0: no call
    bool traced = true;     ///< false: the call makes no event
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
    Count
};
/// A rank reports a problem this many times per call site.
inline constexpr std::uint32_t kMostRepeats = 100;

/// A buffer that may be a variable of the program.
struct BufferPlace {
    bool output = false;
    std::uint64_t address = 0; ///< in static memory: as the linker assigned it
    std::uint64_t bytes = 0;
    // The frame that holds it. The code address is the linker's, and 0 for static memory.
    std::uint64_t code = 0;
    std::uint64_t frameAddress = 0;
    std::uint64_t stackPointer = 0;
    std::uint64_t framePointer = 0;
    std::uint64_t modified = 0; ///< of the program or library, ns since 1970
};

struct CheckRecord {
    enum class Kind : std::uint8_t {
        Started, ///< the checks are on
        Problem, ///< problem, count, other, text
        Types,   ///< sent, received, operation; they hold for later calls of that thread from that site too
        Buffer,  ///< buffer, its datatype in `sent`, the program or library in `text`
        Threads, ///< the program has further threads that may call MPI at any time
        Line, ///< a Python line in `count`, and its file in `text` if that changed; it holds until the next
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

/// Returns the bytes used, or 0 if the record does not fit.
[[nodiscard]] std::size_t encodeCheckRecord(const CheckRecord& record, std::span<std::byte> out);
/// False for damaged bytes. The text points into them.
[[nodiscard]] bool decodeCheckRecord(std::span<const std::byte> bytes, CheckRecord& record);

} // namespace stopline::trace
