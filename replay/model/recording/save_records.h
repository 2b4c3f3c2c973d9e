// Why a flight recorder has saved its job. A job can be saved several times.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace stopline::replay {

/// The time of a long history that `stopline replay` has extracted.
struct HistoryPart {
    static constexpr std::int64_t kEnd = INT64_MAX;
    std::string recording = {}; ///< the absolute path of the job's; empty: the save is no such part
    std::int64_t fromNs = kEnd; ///< since the job's start, as the next one
    std::int64_t toNs = kEnd;
};

/// The contents of a ChunkType::Save.
struct SaveRecord {
    std::uint64_t number = 0; ///< from 1, as in the images of the save
    std::string cause = {};   ///< a sentence without its full stop
    bool atNan = false;       ///< the cause is the first NaN in a reduction
    std::string remarks = {}; ///< lines for whoever opens it, about a replay that has made the images
    HistoryPart part = {};
};

[[nodiscard]] std::string encodeSaveRecord(const SaveRecord& save);
/// The number is 0 if the text has none.
[[nodiscard]] SaveRecord decodeSaveRecord(std::string_view text);

} // namespace stopline::replay
