#pragma once

#include "tracelib/preload/features/checks/loop_exits.h"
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
    /// Notes whether the loop has looked at the outside or a clock, and whether it counts.
    void noteActivity(const void* frame);
    [[nodiscard]] trace::PollState judge(const CallMark& poll);

    /// Since the thread last had other work.
    struct Idling {
        std::int64_t ns = 0;
        std::int64_t nextLookNs = 0; ///< at the exits
        std::uint64_t samples = 0;
        std::uint64_t changes = 0; ///< samples in which the caller's variables had changed
        bool mayEnd = false;       ///< although the polls keep failing
        LoopExits exits;
    };

    std::uint64_t m_polls = 0;
    std::uint64_t m_nextSample = 0; ///< number of a poll
    std::uint64_t m_stride = 0;
    std::int64_t m_lastSample = 0; ///< its time
    std::int64_t m_lastPeriod = 0;
    // At the end of the sampled poll.
    long m_sleeps = 0;
    std::int64_t m_sampledAt = 0;
    std::int64_t m_processorTime = 0;

    std::uint64_t m_looks = 0;     ///< at the outside and at clocks, up to the last sample
    std::uint64_t m_variables = 0; ///< hash of the caller's
    int m_sleepShare = 0;          ///< of the recent samples, in thousandths
    int m_workShare = 0;
    bool m_naps = false;
    Idling m_idling;
    trace::PollState m_reported = trace::PollState::Works;
};

} // namespace stopline::preload
