#pragma once

#include "replay/debugger/session/api/rank_api.h"

#include <QDeadlineTimer>

#include <optional>
#include <vector>

namespace stopline::app {

/// The end of a recorded job that was killed or saved on its way. Its re-execution would run on from there.
/// MemoryCheckRun owns it.
class RecordedEnd {
  public:
    /// Returns the end of the recording that is shown without a job, or nothing if that job has ended by
    /// itself.
    [[nodiscard]] static std::optional<RecordedEnd> of(const replay::RankApi& ranks,
                                                       const replay::Timeline& timeline);
    /// Returns true if the re-execution has reached that end.
    [[nodiscard]] bool isReached(const replay::RankApi& ranks);

  private:
    std::vector<EventIndex> m_lastEvents;
    std::optional<QDeadlineTimer> m_patience;
};

} // namespace stopline::app
