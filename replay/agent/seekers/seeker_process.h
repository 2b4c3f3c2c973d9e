#pragma once

#include "replay/protocol/agent_frames.h"
#include "replay/protocol/seek_protocol.h"
#include "tracelib/format/control/checkpoint_control.h"

#include <poll.h>
#include <set>
#include <sys/types.h>

namespace stopline::agent {

/// The agent's end of stopline-seeker, which searches the rank's past. It starts at the first query. The
/// service that asks the queries owns it. `published` must outlive it.
class SeekerProcess {
  public:
    /// `published` gets its pid, for the checkpoints.
    SeekerProcess(std::int32_t& published, int controlDescriptor, std::string gdb)
        : m_published(published), m_controlDescriptor(controlDescriptor), m_gdb(std::move(gdb)) {}
    ~SeekerProcess();
    SeekerProcess(const SeekerProcess&) = delete;
    SeekerProcess& operator=(const SeekerProcess&) = delete;

    void ask(const seek::QueryContext& context, std::string_view query);
    [[nodiscard]] bool busy() const { return !m_unanswered.empty(); }
    [[nodiscard]] pid_t pid() const { return m_pid; }
    /// Returns bodies for Channel::Data. Every query gets an answer, even if the seeker dies.
    [[nodiscard]] std::vector<std::string> receive();
    void reaped(pid_t pid);
    /// Kills it without waiting. The agent reaps it later.
    void abandon();
    [[nodiscard]] pollfd wait() const;

  private:
    void start();

    std::int32_t& m_published;
    int m_controlDescriptor;
    std::string m_gdb;
    pid_t m_pid = 0;
    int m_startError = 0;
    int m_socket = -1;
    std::string m_queue;
    std::size_t m_sent = 0; ///< So many bytes of m_queue have been sent.
    FrameReader m_reader;
    std::set<std::uint64_t> m_unanswered;
};

} // namespace stopline::agent
