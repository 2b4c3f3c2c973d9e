// A rank that runs alone can keep copies of its files, and can get other clock readings and seeds than it did
// live. Results that change then have their origin in those. See resources/docs/internals/comparing.md.
#pragma once

#include <cstdint>

namespace stopline::trace::varied {

/// Names the replay's folder, ROOT/RANK/NUMBER. Number 0 is the unchanged replay, which comes first.
inline constexpr const char* kFolderVariable = "STOPLINE_VARIED_REPLAY";

enum class Variation : std::uint8_t {
    None,
    SlowerClocks,
    LeapingClocks, ///< This suits coarse timers. A program with a time limit leaves its log.
    Process,       ///< This varies random bytes, the process id and the use of resources.
};
inline constexpr unsigned kVariations = 3;
constexpr Variation variationOf(unsigned number) {
    return number == 0 ? Variation::None : static_cast<Variation>(1 + (number - 1) % kVariations);
}

/// Added to a number, it gives the same variation with the logged data in all messages. Ranks that agree on
/// their next step by their timings then stay on the logged path.
inline constexpr unsigned kWithLoggedMessages = 10 * kVariations;

/// Larger messages pass no change on.
inline constexpr std::uint64_t kMostMessageBytes = 16 << 10;

// These are relative to the folder.
inline constexpr const char* kSentData = "../sent"; ///< This has the data that the unchanged replay has sent.
/// This has the changed data, named by the hash of the logged data.
inline constexpr const char* kMessages = "../../messages";
inline constexpr const char* kChangedWords = "changed";

/// Four bytes that a replay has sent differently.
struct ChangedWord {
    std::uint64_t event; ///< This is the event at the end of the call.
    std::uint64_t offset;
};

// Symbolic links beside the copy of a file.
inline constexpr const char* kPathSuffix = ".path";
inline constexpr const char* kWholeSuffix = ".whole"; ///< The rank has begun with an empty file.

} // namespace stopline::trace::varied
