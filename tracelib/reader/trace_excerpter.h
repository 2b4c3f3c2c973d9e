// Cuts the last events out of a rank's trace on its own host, so that the debugger need not read the others.
#pragma once

#include "tracelib/format/trace/ring_copy.h"
#include "tracelib/reader/block_writer.h"
#include "tracelib/reader/history_advance.h"

#include <functional>
#include <string_view>

namespace stopline::trace {

/// Some events of a rank, up to its latest one.
struct TraceExcerpt {
    /// This is a packed StartState. It is empty if the events continue those that the debugger has.
    std::string start = {};
    std::string blocks = {};
    std::uint64_t lastEvent = 0;
};

/// Counts the calls of a rank as its trace grows, up to a block that lies before its last events. The agent
/// owns it.
class TraceExcerpter {
  public:
    /// The parts of a trace, as they were at one moment.
    struct Source {
        const MappingHeader& header;
        std::string_view staging; ///< It may lack its unused middle.
        std::string_view dictionary;
        std::function<CopiedBlocks(std::uint64_t position)> blocksFrom;
    };

    /// Returns true if the trace has blocks that follow() has not read.
    [[nodiscard]] bool isBehind(const MappingHeader& header) const;
    /// Reads one piece of the new blocks, so that a later excerpt of `most` events is quick.
    void follow(const Source& source, std::uint64_t most);
    /// Returns the events after `known`, or else the last `most` with their start. It returns nothing if the
    /// trace is damaged or has stopped, or if the excerpt would exceed `mostBytes`.
    [[nodiscard]] std::optional<TraceExcerpt> excerpt(const Source& source, std::uint64_t known,
                                                      std::uint64_t most, std::size_t mostBytes);

  private:
    /// The events of one block, or of the staging area. They refer to `m_streams`.
    struct Batch {
        std::uint64_t firstEvent = 0;
        TimeNs startTime = 0;
        std::vector<EncodedEvent> events = {};
    };
    struct Meaning {
        bool isEnd = false;
        bool endsPoll = false;
    };

    void restart(const StartState* start);
    /// Returns false if there is no further block.
    bool readPiece(const Source& source);
    void countBlocksBefore(std::uint64_t event, std::string_view dictionary);
    void learnDictionary(std::string_view dictionary);
    [[nodiscard]] bool decodeBlock(std::string_view block, Batch& batch);
    [[nodiscard]] bool decodeStaging(const Source& source, Batch& batch);
    template <typename Events>
    [[nodiscard]] bool decode(Events& from, Batch& batch) const;
    /// Adds the batch's events from `first` on. If `needsStart`, the batch must follow the counted events.
    [[nodiscard]] bool addTail(const Batch& batch, std::uint64_t first, bool needsStart,
                               std::string_view dictionary, TraceExcerpt& excerpt) const;

    std::optional<HistoryAdvance> m_counted;
    std::uint64_t m_nextEvent = 1;   ///< This is the first event that has not been counted.
    std::uint64_t m_oldestEvent = 1; ///< The rank has overwritten the events before this one.
    std::string m_blocks;            ///< These blocks follow the counted ones. The last may be cut off.
    std::uint64_t m_position = 0;    ///< This is where `m_blocks` ends among all blocks of the rank.
    bool m_isDamaged = false;
    std::vector<Meaning> m_meanings; ///< They are indexed as the dictionary is.
    std::size_t m_learnedBytes = 0;
    std::vector<std::byte> m_streams;
};

} // namespace stopline::trace
