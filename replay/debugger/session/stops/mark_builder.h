#pragma once

#include "replay/debugger/job/rank_process.h"

namespace stopline::replay {

class BreakpointTable;
struct Core;
class CurrentRecording;

/// Describes the stops of ranks by marks. RankTargets owns it.
class MarkBuilder {
  public:
    MarkBuilder(const Core& core, const CurrentRecording& recording, const BreakpointTable& breakpoints)
        : m_core(core), m_recording(recording), m_breakpoints(breakpoints) {}

    /// The mark of a process that has just stopped. `before` is the rank's previous stop.
    [[nodiscard]] Mark atStop(RankProcess& rank, const Target& before) const;
    /// A rewind has brought the process to the mark. Afterwards the mark holds in the present job.
    void adopt(const RankProcess& rank, Mark& mark) const;

  private:
    /// Sets the calls and hops. With `continues`, those that the mark already has lead towards its last stop.
    void anchor(const RankProcess& rank, Mark& mark, bool continues) const;
    [[nodiscard]] Mark hopsInCall(const RankProcess& rank) const;
    void addCauseOfStop(RankProcess& rank, const Mark& mark) const;

    const Core& m_core;
    const CurrentRecording& m_recording;
    const BreakpointTable& m_breakpoints;
};

/// The mark of a stopped process, with the state that identifies the stop if the mark is not traceable.
void markForQuery(RankProcess* rank, const Mark& mark, const mi::GdbSession::Handler<Mark>& handler);

} // namespace stopline::replay
