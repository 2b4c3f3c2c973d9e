#include "replay/debugger/session/jobs/external_job.h"

#include "replay/debugger/job/launch/core_files.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/link/direct_link.h"
#include "replay/debugger/link/step_relay.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/launch_settings.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/jobs/recording_setup.h"
#include "replay/debugger/session/stops/rank_router.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"

#include <QFileInfo>
#include <QTimer>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

void warnOfCoreFiles(const ExternalRanks& job, Notices& notices) {
    QStringList numbered;
    for (const auto& [rank, source] : job.ranks) {
        if (const qint64 missing = missingBytesOfCore(source.core); missing > 0) {
            notices.say(
                Severity::Warning,
                u"%1 is truncated: its last %2 are missing."_s.arg(source.core,
                                                                   bytesText(std::uint64_t(missing))),
                u"Its stack and variables may be unreadable. Check `ulimit -c` and the disk quota."_s);
        }
        if (job.numberedByOrder && readCorePlace(source.core).rank != rank) {
            numbered << u"%1 as rank %2"_s.arg(QFileInfo(source.core).fileName(), QString::number(rank));
        }
    }
    if (numbered.size() == std::ssize(job.ranks)) {
        notices.say(Severity::Warning,
                    u"The core files do not name distinct ranks, so they are numbered in the order given."_s);
    } else if (!numbered.isEmpty()) {
        notices.say(Severity::Warning,
                    u"A core file that names no rank of its own is shown under a free number: %1."_s.arg(
                        numbered.join(u", ")),
                    u"The other core files keep the ranks that they name."_s);
    }
}

} // namespace

ExternalJob::ExternalJob(Core& core, StopSystem& stops, RecordingSetup& setup)
    : m_events(core.events), m_ranks(core.ranks), m_notices(core.notices), m_launch(core.launch),
      m_focus(core.focus), m_router(stops.router), m_setup(setup) {}

void ExternalJob::open(const ExternalRanks& job) {
    const bool cores = job.ranks.begin()->second.pid == 0;
    m_setup.resize(job.size);
    RankView missing;
    missing.phase = RankPhase::Lost;
    if (cores) {
        missing.detail = u"no core file"_s;
    } else if (job.srunArguments.isEmpty()) {
        missing.detail = u"not found on this host"_s;
    } else {
        missing.detail = u"not found in the step"_s;
    }
    m_ranks.setLastViews(std::vector<RankView>(std::size_t(job.size), missing));
    const Installation& files = m_launch.installation();
    const auto relay = job.srunArguments.isEmpty()
                           ? nullptr
                           : std::make_shared<agent::StepRelay>(job.srunArguments + QStringList{files.gdb});
    QVector<RankId> present;
    for (const auto& [rank, source] : job.ranks) {
        present << RankId(rank);
        agent::AgentLink* link =
            relay ? relay->open(rank, source.host, source.program, source.pid)
                  : agent::DirectLink::create(files.gdb, QFileInfo(files.agent).absolutePath(),
                                              source.program, source.pid);
        m_processes.push_back(start(RankId(rank), source, link));
    }
    m_ranks.setExternal(cores ? RankTable::External::Cores : RankTable::External::Attached, m_processes);
    m_focus.set(present.size() == job.size ? Focus{} : Focus::of(present));
    m_focus.setShown(present.first());
    for (RankProcess* process : m_processes) {
        m_router.addLive(process);
        process->pause();
    }
    emit m_events.ranksChanged();
    emit m_events.verbsChanged();
    if (cores) {
        warnOfCoreFiles(job, m_notices);
    }
    m_notices.say(Severity::Warning,
                  (cores ? u"Core files of %1: there is no message history."_s
                         : u"Attaching to %1: there is no message history."_s)
                      .arg(rankListText(present)),
                  u"Start the job under Stopline to see its messages and to go back."_s);
}

RankProcess* ExternalJob::start(RankId rank, const ExternalRanks::Rank& source, agent::AgentLink* link) {
    auto* process = new RankProcess(rank, link, {}, this);
    connect(process, &RankProcess::ended_, this, &ExternalJob::onEnded, Qt::QueuedConnection);
    connect(link, &agent::AgentLink::closed, this, &ExternalJob::onEnded, Qt::QueuedConnection);
    if (source.core.isEmpty()) {
        connect(process, &RankProcess::joined, this,
                [process] { process->gdb()->loadSymbols(u"libmpi"_s, {}); }); // for MPI breakpoints
        return process;
    }
    process->gdb()->useCore(source.program, source.core);
    const auto said = std::make_shared<QString>();
    connect(process->gdb(), &mi::GdbSession::consoleOutput, this,
            [said](const QString& text) { *said += text; });
    connect(process, &RankProcess::stoppedNow, this, [process, said] {
        const QString signal = said->section(u"terminated with signal "_s, 1).section(u".\n"_s, 0, 0);
        process->setDetail(signal.isEmpty() ? u"core file"_s : signal);
        if (!signal.isEmpty()) {
            QTimer::singleShot(0, process, [process] { process->setWhy(StopWhy::Signal); });
        }
    });
    return process;
}

void ExternalJob::close() {
    if (m_processes.empty() || !m_closing.isEmpty()) {
        return;
    }
    std::vector<RankView> views(std::size_t(m_ranks.count()));
    m_closing = u"no attached rank is left"_s;
    for (RankProcess* process : m_processes) {
        if (process->ended() || process->view().phase == RankPhase::Failed) {
            views[std::size_t(process->rank().value())] = process->view();
            views[std::size_t(process->rank().value())].untraced = true;
        } else {
            m_closing = m_ranks.external() == RankTable::External::Cores
                            ? u"closed the core files"_s
                            : u"detached; the ranks continue without Stopline"_s;
        }
        process->kill(LastSteps::Leave);
    }
    m_ranks.setLastViews(std::move(views));
    m_ranks.setExternal(m_ranks.external(), {});
}

void ExternalJob::onEnded() {
    if (std::ranges::all_of(m_processes, [](const RankProcess* process) {
            return process->ended() || process->view().phase == RankPhase::Failed;
        })) {
        close();
    }
    if (m_closing.isEmpty() || std::ranges::any_of(m_processes, [](const RankProcess* process) {
            return process->link()->connected();
        })) {
        return;
    }
    for (RankProcess* process : std::exchange(m_processes, {})) {
        process->deleteLater();
    }
    m_ranks.setExternal(RankTable::External::None, {});
    emit m_events.ranksChanged();
    emit m_events.verbsChanged();
    emit m_events.jobEnded(std::exchange(m_closing, {}));
    emit m_events.stopped();
}

} // namespace stopline::replay
