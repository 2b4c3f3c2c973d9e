// In a replay of a long history: passes messages to and from the replays of the other ranks.
// See resources/docs/internals/history.md.
#pragma once

#include "tracelib/format/control/exchange.h"
#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// The process has one instance, `jointReplay`. CallReplayer calls it for the call in progress.
class JointReplay {
  public:
    /// Call it in each new past process. It stays off unless the control block asks for it.
    void start(trace::DataControl& data, const trace::JointControl& control);
    [[nodiscard]] bool isOn() const { return m_exchange.exists(); }

    /// Returns the slot of a checkpoint that is due and has not been taken, or null. Its threads may be busy
    /// for a while.
    [[nodiscard]] trace::CheckpointSlot* dueCheckpoint() const;

    /// Sends the messages of the call that comes next in the log, and looks up those that it receives.
    void beginCall(const LoggedCall& call);
    /// Compares the data of a Sent effect with its hash, if it has one.
    void checkSent(const LoggedCall& call, const Effect& effect);
    /// Waits for the contents that the log lacks, and stores them.
    void deliver(const LoggedCall& call, const Effect& effect);

  private:
    void send(const LoggedCall& call, const trace::MessageLabel& label, const Effect& effect);
    void letOthersCatchUp();
    const trace::MessageLabel& nextAbsent();
    trace::MessageBlock& await(const LoggedCall& call, const trace::MessageLabel& label);
    void compare(const LoggedCall& call, const Effect& effect, std::uint64_t hash);
    void writeToAgent(std::int32_t descriptor, std::span<const std::byte> bytes,
                      std::uint64_t position) const;

    trace::Exchange m_exchange;
    trace::DataControl* m_data = nullptr;
    trace::JointControl m_control{};
    std::uint64_t m_cursor = 0; ///< This is a position in the call stream.
    std::span<const trace::MessageLabel> m_receives;
};
extern JointReplay jointReplay;

} // namespace stopline::preload
