#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

class CommunicatorLog;
struct OrderMarks;
class PartialLoadApi;

/// The recording of the execution on show.
class RecordingApi : public Interface {
  public:
    /// The reference is valid until SessionEvents::timelineReplaced().
    [[nodiscard]] virtual const Timeline& timeline() const = 0;
    [[nodiscard]] virtual bool hasEvents() const = 0;
    /// Returns true if the recording was made with the checks of arguments and buffers.
    [[nodiscard]] virtual bool hasChecks() const = 0;
    /// The path of the file that is shown without a job, or empty.
    [[nodiscard]] virtual QString openedRecording() const = 0;
    /// Null unless the job is a replay by tag.
    [[nodiscard]] virtual const OrderMarks* orderMarks() const = 0;
    [[nodiscard]] virtual SourceLocation sourceOf(CallRef call) const = 0;
    /// "MPI_Send to 3 tag 5 comm world 4 KiB"
    [[nodiscard]] virtual QString callText(CallRef call) const = 0;
    /// The reference is valid until the next call.
    [[nodiscard]] virtual const CommunicatorLog& communicators(RankId rank) const = 0;

    /// Reads the traces without stopping the ranks. It ends when their events so far are in the timeline.
    virtual Task<> refreshTimeline() = 0;
    /// While on, running ranks are read about twice a second.
    virtual void setFollowing(bool on) = 0;
    [[nodiscard]] virtual bool following() const = 0;
    /// It is null for a session that always has all events.
    [[nodiscard]] virtual PartialLoadApi* partialLoad() const { return nullptr; }
};

} // namespace stopline::replay
