// Records of the memory that MPI uses on a rank's behalf: windows, one-sided transfers and the buffers of
// incomplete operations. Each is the text of a CheckRecord of kind Access, which also names its call.
#pragma once

#include "tracelib/format/logs/region.h"

#include <cstddef>
#include <span>

namespace stopline::trace {

/// A bit of AlsoNoted: the rank also logs Lent records, for `check --deep`.
inline constexpr std::uint32_t kNoteLentBuffers = 8;

/// One such record. The comment on a field names the kinds that use it.
struct AccessRecord {
    /// The numbers are stored in recordings: append only.
    enum class Kind : std::uint8_t {
        Window,   ///< The call made or attached this memory.
        Transfer, ///< The call accesses `regions` of its target, relative to its displacement.
        Sync,     ///< It has only the times of a call that locks, completes or polls.
        Local,    ///< The call's own buffer has `regions` in window memory.
        Lent,     ///< The call completes an operation that had `regions`, relative to its argument.
        Touch,    ///< A replay saw the program access such memory; the mark is the last event before that.
        Note,     ///< It says why a replay could not watch everything. The text follows the record.
        Cut,      ///< No further records of the first four kinds follow.
        LentCut,  ///< No further Lent records follow.
        Count
    };
    static constexpr std::size_t kMostRegions = 16;
    static constexpr std::size_t kMostFrames = 16;
    /// All addresses and sizes are below this, so that sums of a few cannot overflow.
    static constexpr std::int64_t kLimit = std::int64_t{1} << 58;

    Kind kind = Kind::Window;
    bool writes = false;      ///< Transfer, Local, Lent, Touch
    std::uint64_t begin = 0;  ///< Transfer, Sync: CLOCK_MONOTONIC before the call
    std::uint64_t end = 0;    ///< Sync: after it
    std::int64_t address = 0; ///< Window: its base; Transfer: the displacement; Touch: the byte's offset
    /// Window: its size. Transfer: the bytes from `first` to the end of its last element.
    std::int64_t bytes = 0;
    std::int64_t first = 0;       ///< Transfer: the lowest offset of its datatype
    std::int64_t unit = 1;        ///< Window
    std::uint32_t host = 0;       ///< Window: equal for ranks that share a clock
    std::uint8_t argument = 0;    ///< Window, Lent: the argument that gives the address
    std::uint8_t operation = 0;   ///< Transfer: index in operationNames()
    std::uint8_t type = 0;        ///< Transfer: index in basicTypes(); 0 if mixed
    std::uint8_t typeBytes = 0;   ///< Transfer
    std::uint16_t thread = 0;     ///< Lent: the thread of the next two marks.
    std::uint64_t madeEvent = 0;  ///< Lent: the mark of the call with the argument
    std::uint64_t startEvent = 0; ///< Lent: the mark of the call that started it; Touch: that call's begin
    std::uint32_t rank = 0;       ///< Touch: the rank of that call.
    std::uint32_t count = 0;      ///< Touch: repeats
    bool inWindow = false;        ///< Touch: the memory is the call's target, not its buffer
    bool mayPoll = false;         ///< Touch: the rank calls what a polling loop calls
    std::uint8_t regionCount = 0;
    Region regions[kMostRegions];
    std::uint8_t frameCount = 0;
    std::uint64_t frames[kMostFrames] = {}; ///< Touch: as return addresses, innermost first

    [[nodiscard]] std::span<const Region> usedRegions() const { return {regions, regionCount}; }
    /// Ignores a region that does not fit, or that has impossible numbers.
    void add(const Region& region);
};

/// Returns the bytes used, or 0 if the record does not fit.
[[nodiscard]] std::size_t encodeAccessRecord(const AccessRecord& record, std::span<std::byte> out);
/// Returns the bytes used, or 0 for damaged bytes.
[[nodiscard]] std::size_t decodeAccessRecord(std::span<const std::byte> bytes, AccessRecord& record);

} // namespace stopline::trace
