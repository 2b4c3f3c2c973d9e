#pragma once

#include "gdbmi/debuginfo/elf_file.h"
#include "replay/agent/connection/agent_connection.h"
#include "replay/agent/live/rank_tracer.h"

namespace stopline::agent {

/// Answers each peek by a short-lived stopline-seeker, so that no process keeps debug information for a rank.
/// The agent's Session owns it.
class PeekService {
  public:
    PeekService(Connection& window, const RankTracer& tracer) : m_window(window), m_tracer(tracer) {}

    /// `bytes` are a peek::Request. Every request gets an answer, which is empty after a failure.
    void ask(std::uint64_t number, std::string_view bytes);
    /// Returns true if the ended process was one of its seekers.
    bool reaped(pid_t pid);

  private:
    struct Running {
        std::uint64_t number = 0;
        FileDescriptor answer;
    };
    [[nodiscard]] bool start(std::uint64_t number, const std::string& request);
    void answer(std::uint64_t number, std::string_view bytes);

    Connection& m_window;
    const RankTracer& m_tracer;
    std::map<pid_t, Running> m_running;
};

} // namespace stopline::agent
