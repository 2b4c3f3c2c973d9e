#pragma once

#include "replay/model/recording/recording_reader.h"

#include <expected>
#include <memory>

namespace stopline::replay {

class DiskBytes;

/// The compressed events of a rank that has no agent. They are in a recording, or in memory. Only one thread
/// at a time may read the traces of one file.
class KeptTrace {
  public:
    /// The error says why the file cannot be read.
    using Events = std::expected<trace::RankImage, std::string>;

    explicit KeptTrace(trace::RankImage image);
    /// Takes the rank's image, pieces and bookmarks. A full load would read its last `share` events.
    KeptTrace(RecordedRank& rank, std::shared_ptr<DiskBytes> file, std::uint64_t share);

    [[nodiscard]] std::uint64_t firstEvent() const;
    [[nodiscard]] std::uint64_t lastEvent() const;
    /// Returns the events that a full load would read.
    [[nodiscard]] Events all() const;
    /// Returns the last `count` events with their start, or all() if the trace is damaged or has stopped. It
    /// counts the calls since the last bookmark before them, and fails once `isCancelled` holds.
    [[nodiscard]] Events last(std::uint64_t count, const std::function<bool()>& isCancelled) const;

  private:
    [[nodiscard]] Events unlessChanged(trace::RankImage image, const std::string& error) const;

    RecordedRank m_rank; ///< It has only an image, pieces and bookmarks.
    std::shared_ptr<DiskBytes> m_file;
    std::int64_t m_modifiedAt = 0;
    std::uint64_t m_share = UINT64_MAX;
};

/// They are indexed by rank.
using KeptTraces = std::vector<std::shared_ptr<const KeptTrace>>;

} // namespace stopline::replay
