#pragma once

#include "replay/agent/connection/agent_connection.h"
#include "replay/agent/live/stuck_gdb.h"
#include "replay/agent/logs/output_copy.h"
#include "replay/agent/past/busy_workers.h"
#include "replay/agent/past/checkpoint_set.h"
#include "replay/agent/past/past_gdb.h"
#include "replay/protocol/commands.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/host/check_messages.h"

#include <memory>

namespace stopline::agent {

/// Serves the past process that the user looks at, in the way Session serves the live rank. ShownPast owns
/// it, and the gdb, which outlives it. The session owns its process.
class PastSession {
  public:
    /// `number` addresses its frames.
    PastSession(Connection& window, std::uint32_t number, PastGdb& gdb,
                std::unique_ptr<ReplayProcess> process, PastWay way);
    ~PastSession();
    PastSession(const PastSession&) = delete;
    PastSession& operator=(const PastSession&) = delete;

    [[nodiscard]] std::uint32_t number() const { return m_number; }
    [[nodiscard]] ReplayProcess& process() const { return *m_process; }

    void handle(const Frame& frame);
    /// Reports the state, then relays gdb's output.
    void update(const OutputCopy& liveOutput);
    /// From now on, the replay does not end at the end of the log until its threads rest.
    void awaitWorkers() { m_workers.emplace(); }
    /// For a debug build: its state names the check that has stopped it.
    void followChecks() { m_errors.emplace(); }
    /// Call it if the rank's data log has the stream of another thread than the main one.
    void expectThreads() { m_logHasThreads = true; }
    /// Keeps the process for a new gdb, or else fails it.
    void onGdbEnded(int status);

  private:
    void reportThreads();
    void obey(const Command& command);
    void send(Channel channel, std::string_view body);

    Connection& m_window;
    std::uint32_t m_number;
    PastGdb& m_gdb;
    std::unique_ptr<ReplayProcess> m_process;
    PastWay m_way;
    std::optional<BusyWorkers> m_workers;
    std::optional<ErrorOutput> m_errors;
    std::string m_report;
    std::string m_lastState;
    std::string m_lastProgress;
    std::int64_t m_lastCheck = 0;
    LineSplitter m_commands;
    LineSplitter m_output;
    bool m_isResumed = false;
    bool m_logHasThreads = false;
    bool m_hasThreads = false; ///< The debugger has been told so.
    bool m_hasArrived = false;
    bool m_attachAsked = false; ///< It refers to the present gdb.
    std::string m_gdbLoss;      ///< how the last gdb died, until the next one attaches
    StuckGdb m_stuckGdb;
};

} // namespace stopline::agent
