// Changes the readings of a rank that runs alone, and passes the changes on through its messages.
#pragma once

#include "tracelib/format/control/varied_replay.h"
#include "tracelib/format/logs/values.h"
#include "tracelib/preload/logs/data/effects.h"

#include <atomic>
#include <span>
#include <string_view>

namespace stopline::preload {

/// The process has one instance, `variedReplay`. It is off unless start() finds its folder in the
/// environment.
class VariedReplay {
  public:
    void start();
    [[nodiscard]] bool isOn() const { return m_folder != nullptr; }
    [[nodiscard]] const char* folder() const { return m_folder; }
    [[nodiscard]] bool varies() const { return m_variation != trace::varied::Variation::None; }
    [[nodiscard]] bool variesProcess() const { return m_variation == trace::varied::Variation::Process; }
    /// Every other such replay changes only the process id, since the rest can make a library leave the log.
    [[nodiscard]] bool variesInputs() const { return variesProcess() && m_isOdd; }
    [[nodiscard]] bool leaps() const { return m_variation == trace::varied::Variation::LeapingClocks; }

    /// These change nothing in other processes.
    std::int64_t reading(trace::ValueKind kind, std::int64_t logged, std::span<std::byte> bytes = {});
    /// Returns the nanoseconds to add to the next reading of a duration.
    std::int64_t advanceClocks();

    /// `event` ends the call.
    void noteSent(const LoggedCall& call, const Effect& effect, LogState& state, std::uint64_t event);
    /// Returns the data to deliver in place of the `logged` data.
    const std::byte* delivery(const LoggedCall& call, const Effect& effect, LogState& state,
                              std::uint64_t event, const std::byte* logged);

  private:
    struct Buffers {
        std::byte unchanged[trace::varied::kMostMessageBytes];
        std::byte delivered[trace::varied::kMostMessageBytes];
    };

    /// Returns a number between 0 and 1.
    double draw();
    [[nodiscard]] long open(std::string_view name, int flags) const;
    [[nodiscard]] long openMessage(std::span<const std::byte> logged, int flags) const;
    /// Returns true if the data differs from that of the unchanged replay, which is then in its buffer.
    bool compare(std::span<const std::byte> sent, std::uint64_t event);
    void varyResult(const Effect& effect, const std::byte* own);
    /// Returns a number that is equal on all ranks. It is 0 for a large reduction, and outside
    /// MPI_COMM_WORLD, where the ranks count differently.
    std::uint64_t numberOfReduction(const LoggedCall& call, const Effect& effect, std::uint64_t event);
    [[nodiscard]] long openReduction(std::uint64_t number, int flags) const;
    /// Call it after compare() has found a change. It leaves the change for ranks that contribute a constant.
    void shareContribution(std::uint64_t reduction, std::span<const std::byte> own);
    void varyByPeer(std::uint64_t reduction, const Effect& effect);

    const char* m_folder = nullptr;
    trace::varied::Variation m_variation = trace::varied::Variation::None;
    bool m_isOdd = false;
    bool m_keepsMessages = false;
    Buffers* m_buffers = nullptr;
    std::atomic<std::uint64_t> m_draws{0};
    std::atomic<std::int64_t> m_delayNs{0};
    std::int64_t m_dateShiftNs = 0;
    std::uint64_t m_sentBytes = 0;
    std::uint64_t m_changedWords = 0;
    std::uint64_t m_messages = 0;
    std::uint64_t m_lastSentBytes = 0;
    std::uint64_t m_reductions = 0;
    std::uint64_t m_reductionEvent = 0;
    std::uint64_t m_contributions = 0;
};
extern VariedReplay variedReplay;

} // namespace stopline::preload
