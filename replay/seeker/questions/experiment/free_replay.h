#pragma once

#include "replay/seeker/questions/experiment/queries.h"

#include <chrono>

namespace stopline::experiment {

using Clock = std::chrono::steady_clock;

/// Ends `work` when the time is over, and then returns false.
bool runWithin(seek::Inquiry& inquiry, Clock::duration time, const std::function<void()>& work);

/// A probe that can be changed, and that runs without a destination. No snapshot is taken of it. The
/// experiment that needs it owns it, and the Setup must outlive it.
class FreeReplay {
  public:
    enum class Stop : std::uint8_t { Hit, Call, Returned, SystemCall, Crash, EndOfLog, Diverged };

    FreeReplay(const Setup& setup, const seek::Mark& moment);
    ~FreeReplay();
    FreeReplay(const FreeReplay&) = delete;
    FreeReplay& operator=(const FreeReplay&) = delete;

    /// Calls with a lower serial number than `firstCall` make no stop.
    Stop advance(seek::Resumption how = {}, std::uint64_t firstCall = 0);
    /// False if the replay has ended before.
    bool runToSegment(std::uint64_t segment);
    void flipBranch();
    /// The address can be that of a register.
    void write(seek::Address address, const std::string& bytes);

    [[nodiscard]] static bool isOver(Stop stop) { return stop >= Stop::Crash; }
    [[nodiscard]] seek::Probe& probe() const { return *m_probe; }
    [[nodiscard]] std::uint64_t segment() const { return m_probe->replay().calls; }
    /// It is valid only at Stop::Call.
    [[nodiscard]] const trace::CallFacts& call() const { return m_probe->replay().probe.call; }
    [[nodiscard]] seek::Spot spot() const;

  private:
    const Setup& m_setup;
    std::unique_ptr<seek::Probe> m_probe;
    std::uint64_t m_awaitedReturn = UINT64_MAX; ///< the serial number of a call
};

} // namespace stopline::experiment
