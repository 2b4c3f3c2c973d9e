// The ranks of which a flight recorder has stored images.
#pragma once

#include "gdbmi/agent/protocol/checkpoint_image.h"
#include "replay/job/stored/guarded_ranks.h"
#include "replay/recording/recording_reader.h"

#include <QFile>
#include <QTemporaryDir>
#include <QTemporaryFile>

namespace stopline::replay {

class KeptProgram;

/// The usable images of a rank's latest save.
struct SavedRank {
    LoneRank events;
    std::vector<agent::CheckpointImage> images; ///< newest first
    std::vector<agent::RestorePlan::Image> stored;
};

/// Most important first. Unusable images get a sentence in `problems`.
[[nodiscard]] std::vector<SavedRank> savedRanksOf(const RecordingFile& file, QStringList& problems);

/// Those that are restored in a session.
class RestoredRanks final : public GuardedRanks, public std::enable_shared_from_this<RestoredRanks> {
  public:
    using GuardedRanks::GuardedRanks;

    static constexpr std::size_t kMostAtOnce = 8;

    /// Takes the most important ranks that this host can restore, or only `options.rank`. Null if there is
    /// none. `problems` gets sentences that say why a saved rank is left out. `kept` may be null.
    static std::shared_ptr<const RestoredRanks> choose(const QString& path, const RecordingFile& file,
                                                       const AloneOptions& options, const QString& libraries,
                                                       QStringList& problems,
                                                       std::shared_ptr<const KeptProgram> kept = {});

    [[nodiscard]] std::vector<LoneRank> members() const override { return m_members; }
    [[nodiscard]] QString launchLine() const override;
    void configureRank(RankId rank, agent::RankConfig& config) const override;

  private:
    [[nodiscard]] LaunchSpec buildLaunch(RankId rank) const override;
    struct Start {
        QString program;
        QTemporaryFile plan;
        QTemporaryDir folder;
    };
    [[nodiscard]] QString add(const SavedRank& rank, const std::string& program);

    QFile m_recording; ///< stays the same file if a later run takes its name
    std::shared_ptr<const KeptProgram> m_kept;
    int m_jobSize = 0;
    std::vector<LoneRank> m_members;
    std::map<RankId, Start> m_starts;
};

} // namespace stopline::replay
