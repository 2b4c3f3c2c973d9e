#pragma once

#include "replay/analyses/comparison/run_source.h"
#include "replay/model/recording/file_bytes.h"
#include "replay/model/recording/recording_sites.h"

namespace stopline::compare {

/// A recording with data logs. Events and logs stay in the file, and are read piece by piece.
class RecordedRun final : public RunSource {
  public:
    /// Throws CompareError if the file is unreadable or damaged, or lacks a data log. A file that is only cut
    /// off is read as far as it goes.
    explicit RecordedRun(const std::string& path);

    [[nodiscard]] int rankCount() const override { return m_file.rankCount(); }
    [[nodiscard]] std::uint64_t eventCount() const override;
    [[nodiscard]] RankEnding ending(RankId rank) const override;
    [[nodiscard]] std::string program() const override;
    [[nodiscard]] std::vector<std::string> damage() const override;
    [[nodiscard]] std::unique_ptr<RankSource> open(RankId rank) override;

  private:
    std::string m_path;
    replay::RecordingFile m_file;
    replay::CallSites m_sites;
    replay::DiskBytes m_disk;
};

} // namespace stopline::compare
