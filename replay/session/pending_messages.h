#pragma once

#include "replay/session/session_types.h"

#include <QStringList>

#include <vector>

namespace stopline::replay {

class CurrentRecording;
class ExecutionOutcome;
class ExecutionStore;
class RankTable;
class RankViews;
class SourceLocator;

/// The messages that are open, and the ranks that wait for each other, where the ranks stand now.
class PendingMessages {

  public:
    PendingMessages(const RankTable& ranks, const CurrentRecording& recording, const SourceLocator& sources,
                    const RankViews& views, const ExecutionStore& executions,
                    const ExecutionOutcome& outcome);

    [[nodiscard]] std::vector<OpenMessage> list() const;
    [[nodiscard]] QStringList deadlocks() const;

  private:
    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    const SourceLocator& m_sources;
    const RankViews& m_views;
    const ExecutionStore& m_executions;
    const ExecutionOutcome& m_outcome;
};

} // namespace stopline::replay
