#pragma once

#include "gdbmi/host/shared_block.h"
#include "gdbmi/probe/inquiry.h"
#include "gdbmi/probe/tracee.h"

#include <memory>

namespace stopline::seek {

/// A past process that the seeker traces and then discards.
class Probe {
  public:
    /// Forks it from a checkpoint. It stops inside the library.
    Probe(Inquiry& inquiry, trace::CheckpointSlot& checkpoint);
    ~Probe();
    Probe(const Probe&) = delete;
    Probe& operator=(const Probe&) = delete;

    [[nodiscard]] Tracee& tracee() { return *m_tracee; }
    [[nodiscard]] const ProcessMemory& memory() const { return m_tracee->memory(); }
    [[nodiscard]] const Registers& registers() const { return m_tracee->registers(); }
    [[nodiscard]] trace::ReplayControl& replay() const { return (*m_block)->replay; }
    [[nodiscard]] std::uint64_t event() const { return (*m_block)->header.eventCount.load(); }

    Trap run(const Resumption& how);
    /// Runs until the handler of the checkpoint signal has returned to the code with these registers.
    void returnTo(Registers interrupted);
    /// Takes a checkpoint for the agent, under a stop number.
    void publishCheckpoint(std::uint64_t stop);
    /// Takes a checkpoint that lives as long as the result. Null if that fails. It works once for each probe.
    std::shared_ptr<trace::CheckpointSlot> snapshot();
    /// Explains why the replay has not come to its destination.
    [[noreturn]] void fail() const;

  private:
    /// False if the library refuses.
    bool takeCheckpoint(const std::function<bool()>& ready);
    void awaitWhile(const std::function<bool()>& condition) const;

    Inquiry& m_inquiry;
    std::shared_ptr<agent::SharedBlock<trace::PastControl>> m_block;
    std::optional<Tracee> m_tracee;
};

} // namespace stopline::seek
