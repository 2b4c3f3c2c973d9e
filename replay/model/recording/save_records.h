// These records say why a flight recorder has saved its job. A job can be saved several times.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace stopline::replay {

/// The time of a long history that `stopline replay` has extracted.
struct HistoryPart {
    static constexpr std::int64_t kEnd = INT64_MAX;
    /// This is the absolute path of the job's recording. It is empty if the save is not part of a long
    /// history.
    std::string recording = {};
    std::int64_t fromNs = kEnd; ///< Both times count from the job's start.
    std::int64_t toNs = kEnd;
};

/// The contents of a ChunkType::Save.
struct SaveRecord {
    std::uint64_t number = 0; ///< Saves are numbered from 1, as in their images.
    std::string cause = {};   ///< This is a sentence without its full stop.
    bool atNan = false;       ///< The cause is the first NaN in a reduction.
    std::string remarks = {}; ///< These lines tell the user about the replay that has made the images.
    HistoryPart part = {};
};

[[nodiscard]] std::string encodeSaveRecord(const SaveRecord& save);
/// The number of the result is 0 if the text has none.
[[nodiscard]] SaveRecord decodeSaveRecord(std::string_view text);

} // namespace stopline::replay
