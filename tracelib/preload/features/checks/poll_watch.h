#pragma once

#include "tracelib/preload/features/checks/reporter.h"

namespace stopline::preload {

/// Tells a thread that only polls from one that computes and polls now and then. It measures the processor
/// time between some of the polls.
class PollWatch {
  public:
    /// `continues`: the call is a poll, and the thread's last call was one that failed.
    /// `frame` is that of the entry point.
    void before(const CallMark& poll, const void* frame, bool continues) {
        if (continues) {
            examine(poll, frame);
        } else {
            m_polls = 0;
        }
    }
    void after();

  private:
    void examine(const CallMark& poll, const void* frame);

    std::uint64_t m_polls = 0;
    std::uint64_t m_nextSample = 0; ///< number of a poll
    std::uint64_t m_stride = 0;
    std::int64_t m_lastSample = 0; ///< its time
    std::int64_t m_lastPeriod = 0;
    // At the end of the sampled poll.
    long m_sleeps = 0;
    std::int64_t m_sampledAt = 0;
    std::int64_t m_processorTime = 0;
    std::uint64_t m_values = 0;

    std::uint64_t m_variables = 0; ///< hash of the caller's
    int m_sleepShare = 0;          ///< of the recent samples, in thousandths
    int m_workShare = 0;
    int m_changeShare = 0;
    std::int64_t m_idleNs = 0; ///< since the thread last had other work
    bool m_mayEnd = false;     ///< the loop sleeps, counts or reads a clock
    trace::PollState m_reported = trace::PollState::Works;
};

} // namespace stopline::preload
