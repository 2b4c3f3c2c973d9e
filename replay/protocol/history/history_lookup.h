// Reads single facts from a history, without a replay. All functions throw HistoryError.
#pragma once

#include "replay/protocol/history/history_index.h"
#include "replay/protocol/history/history_records.h"
#include "tracelib/format/control/checkpoint_info.h"

#include <map>
#include <span>

namespace stopline::history {

/// Some bytes of a rank's memory in a set. Nothing if the image lacks them, as it does the unwritten pages of
/// a file. The signature covers only the whole image, so it is not checked.
[[nodiscard]] std::optional<std::string> memoryInSet(const HistoryFolder& folder, const HistoryIndex& index,
                                                     std::uint64_t set, std::int32_t rank,
                                                     std::uint64_t address, std::size_t bytes);

/// By rank, whether the thread of its cut had raised an invalid operation, a division by zero or an overflow.
/// It lacks the ranks of which that is not known.
[[nodiscard]] std::map<std::int32_t, bool> floatFlagsInSet(const HistoryFolder& folder,
                                                           const HistoryIndex& index, std::uint64_t set);

/// The first time at which the rank's log has the event. Nothing if the history lacks it.
[[nodiscard]] std::optional<std::int64_t> timeOfEvent(const HistoryFolder& folder, const HistoryIndex& index,
                                                      std::int32_t rank, std::uint64_t event);

/// A place in a rank's log. It is a segment if the event is zero.
struct LogPoint {
    std::uint64_t event = 0;
    std::uint64_t segment = 0; ///< See seek::Mark::calls.
};

/// A replay from `set` reaches a point, and so does one from a checkpoint that it takes at `beforeNs`.
struct LogBracket {
    ImageSet set = {};
    std::int64_t beforeNs = INT64_MIN; ///< It keeps this value if the point is too near the set.
    std::int64_t afterNs = INT64_MAX;  ///< The log has passed the point by then.
};

/// A point before the history gets its first set.
[[nodiscard]] LogBracket bracketOf(const HistoryFolder& folder, const HistoryIndex& index, std::int32_t rank,
                                   const LogPoint& point);
/// The place of a rank's image in a set.
[[nodiscard]] trace::CheckpointInfo cutOf(const HistoryFolder& folder, const HistoryIndex& index,
                                          std::uint64_t set, std::int32_t rank);
/// The first segment that a replay from the checkpoint executes.
[[nodiscard]] std::uint64_t firstSegmentOf(const trace::CheckpointInfo& checkpoint);

/// Where a part ends that is to have this time. A search sees only complete calls, so that is a little later.
/// Null if the marks end before.
[[nodiscard]] const LogMark* endOfPart(std::span<const LogMark> marks, std::int64_t timeNs);
/// The time of that mark in a rank's log. Nothing if the log ends before.
[[nodiscard]] std::optional<std::int64_t>
endTimeOfPart(const HistoryFolder& folder, const HistoryIndex& index, std::int32_t rank, std::int64_t timeNs);

/// The last time at which the rank's log lacks the event. Nothing if the history begins after it.
[[nodiscard]] std::optional<std::int64_t> timeBeforeEvent(const HistoryFolder& folder,
                                                          const HistoryIndex& index, std::int32_t rank,
                                                          std::uint64_t event);

/// The latest time whose part needs no event of the rank after `lastEvent`, or INT64_MIN. Nothing if the log
/// has no later event.
[[nodiscard]] std::optional<std::int64_t> lastTimeWithin(const HistoryFolder& folder,
                                                         const HistoryIndex& index, std::int32_t rank,
                                                         std::uint64_t lastEvent);

} // namespace stopline::history
