#pragma once

#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/record/execution_state.h"
#include "replay/model/recording/recording.h"
#include "replay/model/timeline/timeline.h"

#include <QString>

#include <memory>

namespace stopline::replay {

/// Holds the execution on show. RecordSystem owns it. Branches and other executions replace its recording, so
/// do not keep references to that or its timeline. References to execution() and its members stay valid.
class CurrentRecording {

  public:
    [[nodiscard]] Recording& edit() { return *m_recording; }
    [[nodiscard]] const Recording& get() const { return *m_recording; }
    [[nodiscard]] const Timeline& timeline() const { return m_recording->timeline(); }
    [[nodiscard]] bool hasEvents() const;
    [[nodiscard]] QString callText(CallRef call) const;
    [[nodiscard]] ExecutionState& execution() { return m_execution; }
    [[nodiscard]] const ExecutionState& execution() const { return m_execution; }
    /// Replaces the execution and its recording.
    void show(ExecutionState execution, std::unique_ptr<Recording> recording);
    /// Starts an empty recording.
    void reset(int ranks);
    /// Returns the previous recording.
    std::unique_ptr<Recording> replace(std::unique_ptr<Recording> next);
    /// The limit on events of all ranks together; 0 means none.
    [[nodiscard]] quint64 historyEvents() const { return m_historyEvents; }
    void setHistoryEvents(quint64 most);
    /// Unless it is set, there is no limit for a user who has asked for more than the default number of
    /// events.
    [[nodiscard]] quint64 historyBytes() const;
    void setHistoryBytes(quint64 most);

  private:
    ExecutionState m_execution;
    std::unique_ptr<Recording> m_recording = std::make_unique<Recording>(0);
    quint64 m_historyEvents = kDefaultHistoryEvents;
    std::optional<quint64> m_historyBytes;
};

} // namespace stopline::replay
