#pragma once

#include "replay/protocol/history/history_protocol.h"
#include "replay/protocol/host/agent_mapping.h"
#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::agent {

/// Decides for one rank when the pauses of a set must end. That concerns a rank that does not pause too,
/// because it may be waiting for one that does. HistoryService owns it. See
/// resources/docs/internals/pauses.md.
class PauseWatch {
  public:
    PauseWatch(trace::DataControl& control, Mapping& mapping);

    /// Answers Order::Kind::Ask.
    [[nodiscard]] history::TimerRoom answer(std::uint64_t question);
    /// From now on, some rank may pause. `mostPauseNs` is what the timers of all ranks have allowed.
    void open(std::int64_t mostPauseNs);
    /// The rank makes no fork until the next open().
    void close();
    [[nodiscard]] bool isOpen() const { return m_beginNs != 0; }

    /// Tells the rank its limit. Returns why the job must go on now, which completes "rank N ...", or
    /// nothing.
    [[nodiscard]] std::string look();
    /// Why the rank has ended its pause before its image was written. Follows "because"; empty if it has not.
    [[nodiscard]] static std::string whyEnded(trace::PauseEnd end);

  private:
    trace::DataControl& m_control;
    Mapping& m_mapping;
    std::int64_t m_beginNs = 0;
    std::int64_t m_jobLimitNs = 0;
    std::uint32_t m_signalsAtAnswer = 0;
    std::uint32_t m_signalsAtBegin = 0;
    bool m_getsManySignals = false; ///< If this is set, a single signal is no warning.
};

} // namespace stopline::agent
