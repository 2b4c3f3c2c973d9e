#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/rewind/rank_restoration.h"
#include "replay/debugger/session/api/saved_rank_api.h"

#include <set>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class HistoryPast;
class JobSystem;
class RecordingOpener;
class RecordSystem;
class RestoredRanks;
class RewindOperation;
class StopSystem;
class VerbRules;

/// Restores a saved rank when it is shown or searched, and ends others if memory is short. ControlSystem owns
/// it.
class SavedRankCommands final : public SavedRankApi {
  public:
    SavedRankCommands(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                      const VerbRules& rules, RewindOperation& operation, const HistoryPast& history);

    [[nodiscard]] std::optional<LoneRank> savedEvents(RankId rank) const override;
    [[nodiscard]] HistoryApi* history() const override;
    [[nodiscard]] bool canRestore(RankId rank) const override;
    Status restore(RankId rank) override;
    Status restoreFor(Verb verb, const QVector<RankId>& ranks,
                      const std::function<void(bool)>& done) override;
    void noteUnrestorable(RankId rank) override { m_unusable.insert(rank); }
    [[nodiscard]] std::shared_ptr<const RankId> keep(RankId rank) override;

  private:
    /// Null unless saved ranks have been started.
    [[nodiscard]] const RestoredRanks* saved() const;
    /// The lone ranks after the restoration. It lacks the first wanted rank if that does not fit.
    [[nodiscard]] std::vector<LoneRank> plan(const QVector<RankId>& wanted) const;
    void setMembers(const std::vector<LoneRank>& members);
    void dropUnrestored(const std::set<RankId>& expected);
    void restoreShownRank();

    Core& m_core;
    CurrentRecording& m_recording;
    const RecordingOpener& m_opener;
    StopSystem& m_stops;
    JobSystem& m_jobs;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
    RankRestoration m_restoration;
    std::weak_ptr<const RankId> m_kept;
    TaskGroup m_tasks;
    std::set<RankId> m_unusable; ///< The restoration of these ranks has failed.
};

} // namespace stopline::replay
