// Domino messages and dependence sets between independent checkpoints (Zeng, sections 4 and 5).
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace stopline::replay {

/// The computation of one rank from a checkpoint to the next.
struct CheckpointInterval {
    int rank = 0;
    int index = 0; ///< The index -1 is the time before the rank's oldest checkpoint.
    friend auto operator<=>(const CheckpointInterval&, const CheckpointInterval&) = default;
};

struct DominoMessage {
    int sender = 0;
    std::uint64_t sendEvent = 0;
    int receiver = 0;
    std::uint64_t receiveEvent = 0;
    bool dropped = false; ///< Its contents are not in the log.
};

/// A plain value with the messages between checkpoint intervals. The paper attaches vectors to the messages.
/// Here they are computed from the trace, so the program sends nothing extra.
class DominoGraph {
  public:
    /// `checkpoints` has, for each rank, the ascending numbers of the last events before its checkpoints.
    DominoGraph(std::vector<std::vector<std::uint64_t>> checkpoints, std::vector<DominoMessage> messages);

    /// Algorithm 2: drops every message that does not depend on an earlier interval of its receiver.
    void dropRegenerable();
    [[nodiscard]] std::span<const DominoMessage> messages() const { return m_messages; }

    struct Dependences {
        /// Each of these intervals must be replayed up to this event.
        std::map<CheckpointInterval, std::uint64_t> lastSends;
        std::vector<std::size_t> messages; ///< These replays regenerate these dropped messages.
    };
    /// Algorithm 3. Each interval is replayed by a process of its own, only as far as needed. Every message
    /// that one waits for was sent earlier in the recorded run, so the replays cannot deadlock.
    [[nodiscard]] Dependences dependences(CheckpointInterval interval) const;

    [[nodiscard]] CheckpointInterval intervalOf(int rank, std::uint64_t event) const;
    [[nodiscard]] std::uint64_t firstEvent(CheckpointInterval interval) const;
    /// The largest number for the last interval of a rank.
    [[nodiscard]] std::uint64_t lastEvent(CheckpointInterval interval) const;

  private:
    struct Step {
        std::uint64_t event;
        std::size_t message;
        bool receives;
    };
    std::vector<std::vector<std::uint64_t>> m_checkpoints;
    std::vector<DominoMessage> m_messages;
    std::vector<std::vector<Step>> m_steps; ///< They are indexed by rank, and are in program order.
};

} // namespace stopline::replay
