#include "replay/agent/past/past_service.h"

#include "gdbmi/base/process/process_use.h"

#include <algorithm>
#include <utility>

namespace stopline::agent {

void PastService::handle(std::string_view bytes, pid_t live) {
    FrameReader reader;
    reader.append(bytes);
    Frame frame;
    if (!reader.next(frame)) {
        return;
    }
    const std::uint32_t number = frame.header.incarnation;
    const bool hasCommand = frame.channel() == Channel::Command || frame.channel() == Channel::Rewind;
    const Command command = hasCommand ? Command::decode(frame.body) : Command();
    const PastSession* session = m_replays.past.session();
    if (frame.channel() == Channel::Config) {
        start(number, wire::decode<messages::PastConfig>(frame.body).value_or(messages::PastConfig()), live);
    } else if (session != nullptr && session->number() == number) {
        if (command.is<commands::MarkStop>()) {
            m_replays.shadow.stop();
        }
        m_replays.past.handle(frame, command, live);
    }
}

void PastService::warmUpGdb(pid_t live) {
    if (m_budgets.memory().hasAmpleProcesses() &&
        m_budgets.memory().shortage(2 * RewindBudget::kGdbBytes, m_rank.localRanks).empty()) {
        m_replays.past.startGdb(live);
    }
}

/// The past process and the shadow that it replaces give their memory back.
std::string PastService::shortageAt(std::uint64_t event) {
    m_budgets.measure();
    std::uint64_t bytes = m_budgets.memory().bytesAt(event, m_rank.checkpoints.all()) +
                          (m_replays.past.gdb().pid() > 0 ? 0 : RewindBudget::kGdbBytes);
    for (const ReplayProcess* replaced : {m_replays.past.process(), m_replays.shadow.process()}) {
        if (replaced != nullptr) {
            bytes -= std::min(bytes, process::ProcessUse::of(replaced->pid()).privateBytes);
        }
    }
    return m_budgets.makeRoom(bytes, std::exchange(m_movers, 1));
}

void PastService::start(std::uint32_t number, const messages::PastConfig& config, pid_t live) {
    const int build = config.build;
    seek::Query wanted;
    wanted.mark.build = build;
    std::string obstacle = m_replays.debugBuild.select(wanted, m_budgets.limits());
    if (obstacle.empty()) {
        obstacle = shortageAt(config.event);
    }
    std::unique_ptr<ReplayProcess> process;
    if (obstacle.empty()) {
        process = build != 0 ? m_replays.debugBuild.get()->prepareReplay(m_rank.files.flush())
                             : m_starter.prepare();
    }
    m_replays.past.makeWayFor(build, live);
    m_replays.releaseDestination();
    if (!process || (!config.defersGdb && !m_replays.past.warmUpGdb(live))) {
        if (obstacle.empty()) {
            obstacle = "cannot start a past process and its gdb (check ulimit -u)";
        }
        const messages::State failure{.alive = true,
                                      .replay = {.ended = trace::PastEnd::Failed, .why = obstacle}};
        m_rank.window.send(Channel::Past, encodeFrame(Channel::State, {0, 0, number}, wire::encode(failure)));
        return;
    }
    if (m_rank.use == DataUse::Rewind && build == 0 && m_shadows.wantsApproaches()) {
        process->replay().laysCheckpoints = trace::ShadowKind::Approaches;
    }
    m_replays.past.open(number, std::move(process), config);
}

} // namespace stopline::agent
