#pragma once

#include "tracelib/preload/features/checks/loop_exits.h"
#include "tracelib/preload/features/checks/reporter.h"

namespace stopline::preload {

/// Tells a thread that only polls from one that computes and polls now and then. It measures the processor
/// time between some of the polls. Each thread has its own, in checks.cpp.
class PollWatch {
  public:
    /// `continues` says that the call is a poll, and that the thread's last call was a failed one. `frame` is
    /// that of the entry point.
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

    /// The state since the thread last had other work.
    struct Idling {
        std::int64_t ns = 0;
        std::int64_t nextLookNs = 0; ///< The exits are next examined at this time.
        std::uint64_t samples = 0;
        std::uint64_t changes = 0; ///< This counts the samples in which the caller's variables had changed.
        bool mayEnd = false;       ///< The loop may end although the polls keep failing.
        LoopExits exits;
    };

    std::uint64_t m_polls = 0;
    std::uint64_t m_nextSample = 0; ///< This is the number of the next poll to sample.
    std::uint64_t m_stride = 0;
    std::int64_t m_lastSample = 0; ///< This is the time of the last sample.
    std::int64_t m_lastPeriod = 0;
    // These were read at the end of the sampled poll.
    long m_sleeps = 0;
    std::int64_t m_sampledAt = 0;
    std::int64_t m_processorTime = 0;

    std::uint64_t m_looks = 0; ///< This counts the looks at the outside and at clocks, up to the last sample.
    std::uint64_t m_variables = 0; ///< This is a hash of the caller's variables.
    int m_sleepShare = 0;          ///< Both shares are thousandths of the recent samples.
    int m_workShare = 0;
    bool m_naps = false;
    Idling m_idling;
    trace::PollState m_reported = trace::PollState::Works;
};

} // namespace stopline::preload
