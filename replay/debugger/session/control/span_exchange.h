#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/job/history/span_cache.h"
#include "replay/debugger/rewind/rank_restoration.h"

namespace stopline::replay {

struct Core;
class JobSystem;
class RecordSystem;
class RewindOperation;
class StopSystem;

/// Restores ranks from spans of a long history, in place of the spans that they have. A rank that loses its
/// process keeps its place in the CutPlanner. HistoryPast owns it.
class SpanExchange : public QObject {
    Q_OBJECT
  public:
    /// A rank with the span that it shall have.
    using Assignment = std::pair<RankId, SpanPointer>;

    SpanExchange(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                 RewindOperation& operation);

    /// Begins with a newly opened recording, whose saved ranks come from this span. It may be null.
    void reset(const SpanPointer& ofFile, const RestoreBudget& budget);
    /// Returns null unless the rank has a process.
    [[nodiscard]] SpanPointer current(RankId rank) const;
    /// It is a step of the operation. Afterwards, only these ranks have processes, as far as they fit. The
    /// first one fits in any case. A rank with another span than before stands at its end.
    Task<> apply(std::vector<Assignment> wanted);

  signals:
    void replaced(stopline::RankId rank);

  private:
    [[nodiscard]] bool hasJob() const;
    void install(const std::shared_ptr<const RestoredRanks>& ranks, const std::set<RankId>& arriving);

    Core& m_core;
    RecordSystem& m_record;
    StopSystem& m_stops;
    JobSystem& m_jobs;
    RewindOperation& m_operation;
    RankRestoration m_restoration;
    RestoreBudget m_budget;
    std::map<RankId, SpanPointer> m_current;
};

} // namespace stopline::replay
