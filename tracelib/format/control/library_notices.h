// Facts that the library wants the user to know. They lie in the mapping's header page, where the agent finds
// them in every mode.
#pragma once

#include "tracelib/format/mapping.h"

#include <array>

namespace stopline::trace {

/// The part of the library that has caused a fault.
enum class LibraryPart : std::uint8_t { None, Tracing, DataLog, Checks, SentHashes };

/// Reports a fault inside the library. Recordings store the text, and are searched for it.
struct FaultWords {
    const char* text; ///< It completes "Rank N ...".
    const char* remedy;
};
/// The entries are indexed by LibraryPart.
inline constexpr std::array<FaultWords, 5> kFaultWords{{
    {"", ""},
    {"crashed inside Stopline's tracing library, not in the program.",
     "To debug without the library, start the job plainly and use `stopline attach`."},
    {"crashed inside Stopline's data log, not in the program.",
     "To avoid the log, use `--rewind rerun` in the debugger, and omit `--data` and `--deep` elsewhere."},
    {"crashed inside Stopline's checks, not in the program.",
     "To avoid the checks, use `stopline record` or the debugger without `--checks`."},
    {"crashed inside Stopline's comparison of sent data, not in the program.",
     "To avoid the comparison, omit `--check-data`."},
}};

struct LibraryNotices {
    /// Keeps stray writes of the program from counting as a notice.
    static constexpr std::uint32_t kRaised = 0x4e4f'5400;

    /// It is kRaised if MPI got a buffer that the processor cannot read.
    std::atomic<std::uint32_t> deviceMemory;
    std::atomic<std::uint32_t> fault; ///< This is kRaised plus a LibraryPart.

    /// The notices lie before kDataDescriptorOffset.
    static constexpr std::size_t kOffset = kHeaderBytes - 16;
    static LibraryNotices& of(MappingHeader& header) {
        return *reinterpret_cast<LibraryNotices*>(reinterpret_cast<std::byte*>(&header) + kOffset);
    }
};
static_assert(sizeof(MappingHeader) <= LibraryNotices::kOffset && sizeof(LibraryNotices) == 8);

} // namespace stopline::trace
