// The ranks of which a flight recorder has stored images.
#pragma once

#include "replay/debugger/job/history/history_source.h"
#include "replay/debugger/job/stored/guarded_ranks.h"
#include "replay/debugger/job/stored/restore_budget.h"
#include "replay/debugger/job/stored/save_list.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/protocol/checkpoint_image.h"

#include <QFile>
#include <QTemporaryDir>
#include <QTemporaryFile>

namespace stopline::replay {

class KeptProgram;

/// The usable images of one save of a rank.
struct SavedRank {
    LoneRank events;
    std::vector<agent::CheckpointImage> images; ///< The newest is first.
    std::vector<agent::RestorePlan::Image> stored;
};

/// Most important first. Unusable images get a sentence in `problems`. With a `save` of 0, each rank has its
/// latest one.
[[nodiscard]] std::vector<SavedRank> savedRanksOf(const RecordingFile& file, QStringList& problems,
                                                  std::uint64_t save = 0);

/// The saved ranks that a session can restore. The members are the ranks with which the session begins. It
/// must be held by a shared_ptr, as choose() returns it.
class RestoredRanks final : public GuardedRanks, public std::enable_shared_from_this<RestoredRanks> {
  public:
    using GuardedRanks::GuardedRanks;

    static constexpr std::size_t kMostAtOnce = 8;
    static constexpr std::size_t kMostOnDemand = 16;

    /// Takes the ranks that this host can restore, or only `options.rank`. Null if there is
    /// none. `problems` gets sentences that say why a saved rank is left out. `kept` may be null.
    static std::shared_ptr<const RestoredRanks> choose(const QString& path, const RecordingFile& file,
                                                       const AloneOptions& options, const QString& libraries,
                                                       QStringList& problems,
                                                       std::shared_ptr<const KeptProgram> kept = {});

    /// Returns the object from which the lone ranks of a launch come, or null if the launch has no restored
    /// ranks.
    [[nodiscard]] static const RestoredRanks* of(const LaunchSpec& launch);

    /// Nothing if the rank cannot be restored.
    [[nodiscard]] std::optional<LoneRank> eventsOf(RankId rank) const;
    /// Returns the ranks that can be restored, and are not among `present`.
    [[nodiscard]] QVector<RankId> ranksBesides(const std::vector<LoneRank>& present) const;
    /// The first of these ranks, and as many of the others as fit into the memory beside it.
    [[nodiscard]] std::vector<LoneRank> fitting(const std::vector<RankId>& ranks, std::size_t most) const;
    [[nodiscard]] const RestoreBudget& budget() const { return m_budget; }
    /// Empty if the recording has only one save.
    [[nodiscard]] const SaveList& saves() const { return m_saves; }
    [[nodiscard]] const std::optional<HistorySource>& history() const { return m_history; }

    [[nodiscard]] std::vector<LoneRank> members() const override { return m_members; }
    [[nodiscard]] QString launchLine() const override;
    void configureRank(RankId rank, agent::RankConfig& config) const override;

  private:
    [[nodiscard]] LaunchSpec buildLaunch(RankId rank) const override;
    struct Start {
        LoneRank events;
        RankNeed need;
        QString program;
        QTemporaryFile plan;
        QTemporaryDir folder;
    };
    /// Leaves out the images that do not fit into the memory. Completes "... because", or is empty.
    [[nodiscard]] QString fitIntoMemory(SavedRank& rank, QVector<int>& shortened) const;
    void chooseMembers(const std::vector<SavedRank>& saved, QStringList& problems);
    [[nodiscard]] QString add(const SavedRank& rank, const std::string& program);

    QFile m_recording; ///< It stays the same file if a later run takes its name.
    std::shared_ptr<const KeptProgram> m_kept;
    int m_jobSize = 0;
    RestoreBudget m_budget;
    SaveList m_saves;
    std::optional<HistorySource> m_history;
    std::vector<LoneRank> m_members;
    std::map<RankId, Start> m_starts;
};

} // namespace stopline::replay
