// The tables of the commands that the session of a live rank obeys.
#include "replay/agent/agent_session.h"

#include "gdbmi/base/process/shared_block.h"
#include "replay/protocol/trace_piece.h"

#include <csignal>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::agent {

void Session::obey(const Command& command) {
    using namespace commands;
    trace::MappingHeader& header = m_mapping.header();
    command.dispatch(
        [&](OpenGate) {
            m_tracer.watchStopFunction(m_mapping.guard().header().stopFunction.load());
            process::storeAndWake(header.gateOpen, 1);
        },
        [&](SetThreshold threshold) { header.threshold.store(threshold.event, std::memory_order_release); },
        [&](LeaveOrder) { header.orderLeft.store(1, std::memory_order_release); },
        [&](ExpectExcerpts expected) { m_excerpts.expect(expected.events); },
        [&](PublishOrder) { m_mapping.publishOrder(); },
        [&](Release) { process::storeAndWake(header.release, 1); }, [&](Stop) { stopRank(); },
        [&](Kill) { killAll(); },
        [&](CheckStuckGdb check) { m_stuckGdb.check(m_gdb.pid, rankPid(), check.isFirst); },
        [&](RestartGdb restart) { restartGdb(restart.resumesRank); }, [&](Finish) { m_finish = true; },
        [&](Retire) { m_retireAsked = true; }, [&](Poll) { m_lastState.clear(); });
}

/// These commands come on Channel::Rewind, but they also work without a data log.
void Session::obeySaver(const Command& command) {
    command.dispatch(
        [&](commands::SendModules) {
            pid_t process = rankPid();
            if (m_rankEnded) {
                process = m_rewind ? m_rewind->anyCheckpoint() : 0;
            }
            const std::string modules = process > 0 ? m_modules.read(process) : std::string();
            tellModules(modules.empty() ? m_modulesTold : modules);
        },
        [&](commands::SendBlocks blocks) {
            trace::CopiedBlocks copied = m_mapping.blocksFrom(blocks.from);
            const TracePiece piece{copied.from, std::move(copied.blocks), std::move(copied.start)};
            m_window.send(Channel::Data, encodeData({DataHeader::Kind::Blocks, 0}, wire::encode(piece)));
        });
}

/// The signal goes to the thread that calls MPI, if that is known.
void Session::stopRank() {
    const pid_t caller = m_mapping.guard().header().callerTid.load(std::memory_order_relaxed);
    if (m_tracer.process() != 0) {
        m_tracer.pause(caller);
    } else if (!m_rankEnded && (caller <= 0 || ::syscall(SYS_tgkill, rankPid(), caller, SIGSTOP) != 0)) {
        ::kill(rankPid(), SIGSTOP);
    }
}

} // namespace stopline::agent
