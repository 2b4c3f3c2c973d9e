// The ranks of which a flight recorder has stored images.
#pragma once

#include "gdbmi/base/native/temporary_folder.h"
#include "gdbmi/base/tasks/result.h"
#include "replay/debugger/job/stored/guarded_ranks.h"
#include "replay/debugger/job/stored/restore_budget.h"
#include "replay/debugger/job/stored/save_list.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/protocol/checkpoint_image.h"

#include <QFile>
#include <QTemporaryFile>

namespace stopline::replay {

class KeptProgram;

/// The usable images of one save of a rank.
struct SavedRank {
    LoneRank events;
    std::vector<agent::CheckpointImage> images; ///< The newest is first.
    std::vector<agent::RestorePlan::Image> stored;
};

/// A saved rank with the file that has the data of its images.
struct RankImages {
    SavedRank saved = {};
    std::string dataFile = {};
    std::shared_ptr<const void> keeper = {}; ///< The file stays for as long as this exists.
};

/// The events that a rank can reach from these images, of which the newest is first.
[[nodiscard]] LoneRank eventsOfImages(RankId rank, const std::vector<agent::CheckpointImage>& images);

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

    /// What the ranks of a long history have in common.
    struct Origin {
        QString path;
        const RecordingFile& file;
        std::shared_ptr<const KeptProgram> kept; ///< It may be null.
        RestoreBudget budget;
        const RestoredRanks* previous = nullptr; ///< A rank with the same images there keeps its files.
    };
    /// The members are the first of these ranks, and as many of the others as fit.
    static Result<std::shared_ptr<const RestoredRanks>>
    ofHistory(const Origin& origin, const std::vector<std::shared_ptr<const RankImages>>& ranks);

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
    /// Returns true if the job was recorded with --history, so that the other times and ranks can be had.
    [[nodiscard]] bool hasHistory() const { return m_hasHistory; }
    [[nodiscard]] std::map<RankId, std::shared_ptr<const RankImages>> images() const;

    [[nodiscard]] std::vector<LoneRank> members() const override { return m_members; }
    [[nodiscard]] QString launchLine() const override;
    void configureRank(RankId rank, agent::RankConfig& config) const override;

  private:
    [[nodiscard]] LaunchSpec buildLaunch(RankId rank) const override;
    struct Start {
        std::shared_ptr<const RankImages> images;
        RankNeed need;
        QString program;
        QTemporaryFile plan;
        TemporaryFolder folder;
    };
    /// Leaves out the images that do not fit into the memory. Completes "... because", or is empty.
    [[nodiscard]] QString fitIntoMemory(SavedRank& rank, QVector<int>& shortened) const;
    void chooseMembers(const std::vector<SavedRank>& saved, QStringList& problems);
    [[nodiscard]] QString add(std::shared_ptr<const RankImages> images, const std::string& program);

    std::shared_ptr<const KeptProgram> m_kept;
    int m_jobSize = 0;
    RestoreBudget m_budget;
    SaveList m_saves;
    bool m_hasHistory = false;
    std::vector<LoneRank> m_members;
    std::map<RankId, std::shared_ptr<const Start>> m_starts;
};

} // namespace stopline::replay
