#include "replay/protocol/history/history_lookup.h"

#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/log_packer.h"
#include "replay/protocol/history/stored_state.h"
#include "replay/protocol/positional.h"
#include "tracelib/format/control/checkpoint_control.h"

#include <algorithm>
#include <fstream>
#include <ranges>

namespace stopline::history {

namespace {

/// Where the image's data has the byte at this address.
std::optional<std::uint64_t> dataOffsetOf(const agent::CheckpointImage& image, std::uint64_t address) {
    std::uint64_t offset = image.dataBytes();
    for (const agent::ImageRange& run : image.runs | std::views::reverse) {
        offset -= run.bytes();
        if (run.begin <= address && address < run.end) {
            return offset + (address - run.begin);
        }
    }
    return std::nullopt;
}

bool isUntouchedMemory(const agent::CheckpointImage& image, std::uint64_t address) {
    return std::ranges::any_of(image.regions, [address](const agent::ImageRegion& region) {
        return region.range.begin <= address && address < region.range.end &&
               region.file == agent::ImageRegion::kNoFile;
    });
}

std::optional<char> dataByteAt(std::ifstream& file, const StoredSetImage& stored, std::uint64_t offset) {
    for (const agent::ImageRange& piece : stored.pieces) {
        if (offset < piece.bytes()) {
            char byte = 0;
            return file.seekg(std::streamoff(piece.begin + offset)).get(byte) ? std::optional(byte)
                                                                              : std::nullopt;
        }
        offset -= piece.bytes();
    }
    return std::nullopt;
}

/// Visits the marks of each block of a rank's log from a set on, until `visit` returns false.
void readMarks(const HistoryFolder& folder, const HistoryIndex& index, std::int32_t rank,
               std::uint64_t firstSet, const std::function<bool(const std::vector<LogMark>&)>& visit) {
    const std::uint64_t host = index.hostOfRank.at(std::size_t(rank));
    bool wantsMore = true;
    const auto take = [&](RecordKind, std::int32_t, std::string_view payload) {
        wantsMore = visit(unpackMarks(positional::decode<LogBlock>(payload).value_or(LogBlock())));
        return wantsMore;
    };
    for (const ImageSet& set : index.sets) {
        if (set.number >= firstSet && wantsMore) {
            folder.read({.set = set.number, .host = host, .kind = FileKind::Log}, rank, take);
        }
    }
}

/// The complete sets whose cuts precede this event of the rank.
std::vector<ImageSet> setsBeforeEvent(const HistoryFolder& folder, const HistoryIndex& index,
                                      std::int32_t rank, std::uint64_t event) {
    const std::uint64_t host = index.hostOfRank.at(std::size_t(rank));
    std::vector<ImageSet> sets = index.completeSets();
    const auto later = std::ranges::partition_point(sets, [&](const ImageSet& set) {
        return StoredState::read(folder, set.number, host, rank).image.checkpoint.event < event;
    });
    sets.erase(later, sets.end());
    return sets;
}

} // namespace

std::optional<std::string> memoryInSet(const HistoryFolder& folder, const HistoryIndex& index,
                                       std::uint64_t set, std::int32_t rank, std::uint64_t address,
                                       std::size_t bytes) {
    const std::uint64_t host = index.hostOfRank.at(std::size_t(rank));
    const StoredState state = StoredState::read(folder, set, host, rank);
    const std::string path = folder.pathOf({.set = set, .host = host, .kind = FileKind::Images});
    std::ifstream file(path, std::ios::binary);
    std::string memory;
    for (std::uint64_t at = address; at < address + bytes; ++at) {
        if (const std::optional<std::uint64_t> offset = dataOffsetOf(state.image, at)) {
            const std::optional<char> byte = dataByteAt(file, state.stored, *offset);
            if (!byte) {
                throw HistoryError(path + " is missing or damaged");
            }
            memory += *byte;
        } else if (isUntouchedMemory(state.image, at)) {
            memory += '\0';
        } else {
            return std::nullopt;
        }
    }
    return memory;
}

std::map<std::int32_t, bool> floatFlagsInSet(const HistoryFolder& folder, const HistoryIndex& index,
                                             std::uint64_t set) {
    std::map<std::int32_t, bool> raised;
    const auto take = [&raised](RecordKind kind, std::int32_t rank, std::string_view payload) {
        if (kind == RecordKind::FloatFlags) {
            raised[rank] = positional::decode<bool>(payload).value_or(false);
        }
        return true;
    };
    for (std::uint64_t host = 0; host < index.hosts; ++host) {
        folder.read({.set = set, .host = host, .kind = FileKind::States}, HistoryFolder::kAllRanks, take);
    }
    return raised;
}

std::optional<std::int64_t> timeOfEvent(const HistoryFolder& folder, const HistoryIndex& index,
                                        std::int32_t rank, std::uint64_t event) {
    const std::vector<ImageSet> earlier = setsBeforeEvent(folder, index, rank, event);
    if (earlier.empty()) {
        return std::nullopt;
    }
    const ImageSet& start = earlier.back();
    std::optional<std::int64_t> timeNs;
    readMarks(folder, index, rank, start.number, [&](const std::vector<LogMark>& marks) {
        if (const auto mark = std::ranges::lower_bound(marks, event, {}, &LogMark::event);
            mark != marks.end()) {
            timeNs = std::max(mark->timeNs, start.timeNs);
        }
        return !timeNs;
    });
    return timeNs;
}

trace::CheckpointInfo cutOf(const HistoryFolder& folder, const HistoryIndex& index, std::uint64_t set,
                            std::int32_t rank) {
    return StoredState::read(folder, set, index.hostOfRank.at(std::size_t(rank)), rank).image.checkpoint;
}

std::uint64_t firstSegmentOf(const trace::CheckpointInfo& checkpoint) {
    return checkpoint.position.calls + (checkpoint.kind == trace::CheckpointKind::BeforeCall ? 1 : 0);
}

LogBracket bracketOf(const HistoryFolder& folder, const HistoryIndex& index, std::int32_t rank,
                     const LogPoint& point) {
    // A checkpoint that is ordered at a mark is taken at the next call.
    constexpr std::uint64_t kCallsOfCheckpoint = 2;
    const bool isEvent = point.event != 0;
    const auto isBefore = [&](const LogMark& mark) {
        return isEvent ? mark.event + kCallsOfCheckpoint * trace::kMostEventsOfCall < point.event
                       : mark.position.calls + kCallsOfCheckpoint < point.segment;
    };
    const auto isAfter = [&](const LogMark& mark) {
        return isEvent ? mark.event > point.event : mark.position.calls > point.segment;
    };
    const std::vector<ImageSet> sets = index.completeSets();
    const auto later = std::ranges::partition_point(sets, [&](const ImageSet& set) {
        const trace::CheckpointInfo cut = cutOf(folder, index, set.number, rank);
        return isEvent ? cut.event < point.event : firstSegmentOf(cut) <= point.segment;
    });
    LogBracket bracket{.set = later != sets.begin() ? *std::prev(later) : sets.front()};
    readMarks(folder, index, rank, bracket.set.number, [&](const std::vector<LogMark>& marks) {
        for (const LogMark& mark : marks) {
            if (isAfter(mark)) {
                bracket.afterNs = std::max(mark.timeNs, bracket.set.timeNs);
                return false;
            }
            bracket.beforeNs = isBefore(mark) ? mark.timeNs : bracket.beforeNs;
        }
        return true;
    });
    return bracket;
}

const LogMark* endOfPart(std::span<const LogMark> marks, std::int64_t timeNs) {
    constexpr std::uint64_t kFurtherCalls = 2;
    const auto reaching =
        std::ranges::find_if(marks, [&](const LogMark& mark) { return mark.timeNs >= timeNs; });
    const auto end = std::find_if(reaching, marks.end(), [&](const LogMark& mark) {
        return mark.position.calls >= reaching->position.calls + kFurtherCalls;
    });
    return end != marks.end() ? &*end : nullptr;
}

std::optional<std::int64_t> endTimeOfPart(const HistoryFolder& folder, const HistoryIndex& index,
                                          std::int32_t rank, std::int64_t timeNs) {
    const std::uint64_t start = index.setBefore(timeNs).value_or(index.sets.front()).number;
    std::vector<LogMark> later;
    readMarks(folder, index, rank, start, [&](const std::vector<LogMark>& marks) {
        std::ranges::copy_if(marks, std::back_inserter(later),
                             [&](const LogMark& mark) { return mark.timeNs >= timeNs; });
        return endOfPart(later, timeNs) == nullptr;
    });
    const LogMark* end = endOfPart(later, timeNs);
    return end != nullptr ? std::optional(end->timeNs) : std::nullopt;
}

std::optional<std::int64_t> timeBeforeEvent(const HistoryFolder& folder, const HistoryIndex& index,
                                            std::int32_t rank, std::uint64_t event) {
    const std::vector<ImageSet> earlier = setsBeforeEvent(folder, index, rank, event);
    if (earlier.empty()) {
        return std::nullopt;
    }
    std::int64_t timeNs = earlier.back().timeNs;
    readMarks(folder, index, rank, earlier.back().number, [&](const std::vector<LogMark>& marks) {
        const auto later = std::ranges::lower_bound(marks, event, {}, &LogMark::event);
        if (later != marks.begin()) {
            timeNs = std::max(timeNs, std::prev(later)->timeNs);
        }
        return later == marks.end();
    });
    return timeNs;
}

std::optional<std::int64_t> lastTimeWithin(const HistoryFolder& folder, const HistoryIndex& index,
                                           std::int32_t rank, std::uint64_t lastEvent) {
    const std::vector<ImageSet> earlier = setsBeforeEvent(folder, index, rank, lastEvent);
    if (earlier.empty()) {
        return INT64_MIN;
    }
    // A part needs some marks after its time, which the last set may not have.
    const ImageSet& start = earlier[earlier.size() - std::min<std::size_t>(earlier.size(), 2)];
    const auto isWithin = [lastEvent](const LogMark& mark) { return mark.event <= lastEvent; };
    std::vector<LogMark> within;
    bool goesFurther = false;
    readMarks(folder, index, rank, start.number, [&](const std::vector<LogMark>& marks) {
        std::ranges::copy_if(marks, std::back_inserter(within), isWithin);
        goesFurther = !std::ranges::all_of(marks, isWithin);
        return !goesFurther;
    });
    if (!goesFurther) {
        return std::nullopt;
    }
    const auto last = std::find_if(within.rbegin(), within.rend(), [&within](const LogMark& mark) {
        return endOfPart(within, mark.timeNs) != nullptr;
    });
    return last != within.rend() ? last->timeNs : INT64_MIN;
}

} // namespace stopline::history
