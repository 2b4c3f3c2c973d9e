// The frames that a host's relay has for the debugger. See resources/docs/internals/many-ranks.md.
#pragma once

#include "replay/protocol/relay_protocol.h"

namespace stopline::agent {

/// Decides when the agents' frames leave their host. An answer waits a moment while other agents owe theirs,
/// so that equal answers leave once. The relay owns it. All times are on one monotonic clock.
class RelayOutbox {
  public:
    using Time = std::chrono::nanoseconds;

    /// In a job of up to this many ranks, only the answers to peeks wait.
    static constexpr int kMostRanksWithoutWaiting = 32;
    static constexpr std::chrono::milliseconds kLongestWait{50};

    void setJobSize(int ranks) { m_jobSize = ranks; }
    /// Call it for each frame that the debugger gives to an agent.
    void noteRequest(std::uint32_t agent, const Frame& frame, Time now);
    void add(std::uint32_t agent, Channel channel, std::string_view body, Time now);
    void setProgress(std::uint32_t agent, const messages::Progress& progress, Time now);
    /// Tells the debugger that the agent has closed its connection.
    void addEnd(std::uint32_t agent);

    /// Returns the pairs that have to leave now. There may be none.
    [[nodiscard]] std::string takeDue(Time now);
    /// Returns the pairs that wait, apart from the host's status.
    [[nodiscard]] std::string takeAll() { return m_merger.take(); }
    /// Returns when takeDue() must be called at the latest, or nothing if no frame waits.
    [[nodiscard]] std::optional<Time> nextDue() const;

  private:
    /// What one agent owes. A slow gdb or a rank that runs on delays the others only until these times.
    struct Debt {
        std::ptrdiff_t answers = 0;
        Time answersUntil{0};
        Time stopUntil{0};
    };

    [[nodiscard]] bool isJobLarge() const { return m_jobSize > kMostRanksWithoutWaiting; }
    void noteAnswer(std::uint32_t agent, Channel channel, std::string_view body, Time now);
    [[nodiscard]] bool awaitsAnswers(Time now) const;

    FrameMerger m_merger;
    Time m_framesDue{0};
    HostStatus m_status;
    Time m_statusDue{0};
    std::unordered_map<std::uint32_t, Debt> m_debts;
    int m_jobSize = 0;
};

} // namespace stopline::agent
