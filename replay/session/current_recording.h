#pragma once

#include "replay/recording/recording.h"
#include "replay/session/session_types.h"
#include "replay/timeline/timeline.h"

#include <QString>

#include <memory>

namespace stopline::replay {

/// Owns the recording on show. Branches and other executions replace it, so do not keep references to it or
/// its timeline.
class CurrentRecording {

  public:
    [[nodiscard]] Recording& edit() { return *m_recording; }
    [[nodiscard]] const Recording& get() const { return *m_recording; }
    [[nodiscard]] const Timeline& timeline() const { return m_recording->timeline(); }
    [[nodiscard]] bool hasEvents() const;
    [[nodiscard]] QString callText(CallRef call) const;
    /// Starts an empty recording.
    void reset(int ranks);
    /// Returns the previous recording.
    std::unique_ptr<Recording> replace(std::unique_ptr<Recording> next);
    /// The limit on events of all ranks together; 0 means none.
    [[nodiscard]] quint64 historyEvents() const { return m_historyEvents; }
    void setHistoryEvents(quint64 most);

  private:
    std::unique_ptr<Recording> m_recording = std::make_unique<Recording>(0);
    quint64 m_historyEvents = kDefaultHistoryEvents;
};

} // namespace stopline::replay
