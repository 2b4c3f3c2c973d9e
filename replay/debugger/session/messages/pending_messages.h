#pragma once

#include "replay/debugger/session/api/message_api.h"
#include "replay/debugger/session/api/session_types.h"

#include <QStringList>

#include <vector>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class ExecutionOutcome;
class ExecutionStore;
class JobSystem;
class RankTable;
class RankViews;
class RecordSystem;
class SourceLocator;
class StopSystem;

/// Lists the open messages and the ranks that wait for each other, at the ranks' present places.
/// MessageSystem owns it.
class PendingMessages final : public MessageApi {

  public:
    PendingMessages(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs);

    [[nodiscard]] std::vector<OpenMessage> openMessages() const override;
    [[nodiscard]] QString heldFor(CallRef call) const override;
    [[nodiscard]] QStringList deadlocks() const override;

  private:
    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    const SourceLocator& m_sources;
    const RankViews& m_views;
    const ExecutionStore& m_executions;
    const ExecutionOutcome& m_outcome;
};

} // namespace stopline::replay
