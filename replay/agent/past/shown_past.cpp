#include "replay/agent/past/shown_past.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/protocol/commands.h"

namespace stopline::agent {

CheckpointSet& ShownPast::checkpointsOfBuild() const {
    return m_build != 0 && m_debugBuild.get() != nullptr ? m_debugBuild.get()->checkpoints()
                                                         : m_rank.checkpoints;
}

pid_t ShownPast::sampleProcess(pid_t live) const {
    const std::vector<pid_t> checkpoints = checkpointsOfBuild().pids();
    return checkpoints.empty() ? live : checkpoints.back();
}

void ShownPast::makeWayFor(int build, pid_t live) {
    m_session.reset();
    m_build = build;
    m_gdb.stopIfOutdated(sampleProcess(live));
}

bool ShownPast::warmUpGdb(pid_t live) {
    return m_gdb.warmUp(sampleProcess(live));
}

bool ShownPast::startGdb(pid_t live) {
    if (m_gdb.pid() <= 0 && warmUpGdb(live)) {
        m_gdb.reset();
    }
    return m_gdb.pid() > 0;
}

void ShownPast::open(std::uint32_t number, std::unique_ptr<ReplayProcess> process,
                     const messages::PastConfig& config) {
    STOPLINE_ASSERT(!m_session, "a rank shows one past process at a time");
    m_gdb.reset();
    const PastWay way = checkpointsOfBuild().restore(*process, config.event, config.stop);
    m_session = std::make_unique<PastSession>(m_rank.window, number, m_gdb, std::move(process), way);
    if (m_build != 0) {
        m_session->followChecks();
    }
    if (m_rank.control.threads[0].length.load() != 0) {
        m_session->expectThreads();
    }
}

void ShownPast::handle(const Frame& frame, const Command& command, pid_t live) {
    STOPLINE_ASSERT(m_session, "frames for an earlier past process are dropped");
    const bool isObeyed = command.dispatch(
        [&](commands::Kill) {
            m_session.reset();
            m_build = 0;
            m_gdb.reset();
        },
        [&](commands::StartGdb) {
            if (!startGdb(live)) {
                m_session->process().fail("cannot start the gdb of its past process (check ulimit -u)");
            }
        },
        [&](commands::AwaitWorkers) { m_session->awaitWorkers(); },
        [&](commands::MarkStop stop) {
            trace::ReplayControl& replay = m_session->process().replay();
            replay.shownThread = stop.worker;
            checkpointsOfBuild().markStop(stop.number, m_session->process().pid(),
                                          replay.inCall.load() != 0 ? replay.calls.load() + 1 : 0,
                                          replay.shownThread != 0);
            process::storeAndWake(replay.interactive, 1);
        });
    if (!isObeyed) {
        m_session->handle(frame);
    }
}

void ShownPast::update(const OutputCopy& liveOutput) {
    if (m_session) {
        m_session->update(liveOutput);
    } else {
        std::ignore = m_gdb.receive();
    }
}

void ShownPast::reaped(pid_t pid, int status) {
    if (m_gdb.reaped(pid) && m_session) {
        m_session->onGdbEnded(status);
    }
    if (m_session) {
        m_session->process().reaped(pid, status);
    }
}

} // namespace stopline::agent
