// The order in which the images of a save are written. A save can be cut off at any time, so the most useful
// images come first.
#pragma once

#include "replay/protocol/flight_protocol.h"
#include "tracelib/format/types.h"

#include <QString>

#include <optional>
#include <vector>

namespace stopline::replay {

/// FlightSave owns the queue. It writes only one image of a rank at a time.
class ImageQueue {
  public:
    /// More writers would share the host's disk bandwidth, and a cut would leave all their images incomplete.
    static constexpr int kWritersPerHost = 4;

    struct Item {
        RankId rank{0};
        flight::SaveRequest request; ///< It lacks the save's number and the key.
    };

    /// If the job goes on, its ranks wait for all final states. Otherwise the first rank is completed first.
    explicit ImageQueue(bool jobGoesOn) : m_jobGoesOn(jobGoesOn) {}

    /// Add each rank once, the most important first.
    void add(RankId rank, const QString& host, bool hasFinalState, std::uint64_t checkpoints);
    /// An image that can be started now.
    [[nodiscard]] std::optional<Item> take();
    /// After a checkpoint that is not stored, the older ones are left out, because they need its log.
    void finish(RankId rank, bool stored);
    /// Leaves out the remaining images of the rank.
    void drop(RankId rank);
    /// No further image is started.
    void close() { m_isClosed = true; }

    [[nodiscard]] bool hasFinalStates() const; ///< Returns true if some final states are not finished.
    [[nodiscard]] bool isEmpty() const;
    /// Returns the ranks with an image, the most important first.
    [[nodiscard]] std::vector<RankId> savedRanks() const;

  private:
    struct Entry {
        RankId rank{0};
        QString host;
        bool awaitsFinalState = false;
        std::uint64_t nextCheckpoint = 0;
        std::uint64_t checkpoints = 0;
        std::uint64_t stored = 0;
        bool isWriting = false;

        [[nodiscard]] bool isDone() const { return !awaitsFinalState && nextCheckpoint >= checkpoints; }
        /// The next image of a lower stage is more urgent.
        [[nodiscard]] std::uint64_t stage() const { return awaitsFinalState ? 0 : nextCheckpoint + 1; }
    };
    [[nodiscard]] Entry& entryOf(RankId rank);

    bool m_jobGoesOn;
    bool m_isClosed = false;
    std::vector<Entry> m_entries;
};

} // namespace stopline::replay
