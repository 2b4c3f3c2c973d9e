#pragma once

#include "replay/agent/live/agent_spawn.h"
#include "replay/agent/past/replay_process.h"

namespace stopline::agent {

/// Keeps the live rank's output, with which replays compare their own. RewindService owns it.
class OutputCopy {
  public:
    explicit OutputCopy(trace::DataControl& control) : m_control(control) {}
    ~OutputCopy();
    OutputCopy(const OutputCopy&) = delete;
    OutputCopy& operator=(const OutputCopy&) = delete;

    void connect(const std::vector<OutputPipe>& outputs);
    void append(int stream, std::string_view bytes);
    /// Publishes up to which call the copies are complete. They include the text that waits in the stdout
    /// buffer of `live`, which is 0 after the rank's end.
    void complete(const std::vector<OutputPipe>& outputs, pid_t live);
    /// A replay compares its lines at its next MPI call. This looks at those of one that has stopped before
    /// it.
    void check(ReplayProcess& process) const;

  private:
    /// Writes after the stream's end. Returns the new length.
    std::uint64_t store(std::size_t index, std::string bytes);

    trace::DataControl& m_control;
    int m_files[trace::LiveOutput::kStreams] = {-1, -1};
    std::uint64_t m_lengths[trace::LiveOutput::kStreams] = {};
    bool m_full = false;
};

} // namespace stopline::agent
