#include "replay/debugger/job/rank_process.h"

#include "gdbmi/gdb/gdb_commands.h"
#include "gdbmi/gdb/gdb_requests.h"
#include "gdbmi/gdb/resume_gate.h"
#include "replay/protocol/host/agent_guard.h"
#include "replay/protocol/host/background_processes.h"
#include "replay/debugger/launcher/launcher_check.h"
#include "replay/protocol/link_timeout.h"
#include "replay/model/describe/signals.h"
#include "replay/model/describe/words.h"
#include "replay/debugger/job/agent_tracer.h"
#include "replay/debugger/job/deferred_gdb.h"
#include "replay/debugger/job/final_stop.h"
#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/job/overdue_gdb.h"
#include "replay/debugger/job/verdicts.h"
#include "replay/debugger/job/own_breakpoints.h"
#include "replay/debugger/job/rank_pause.h"
#include "replay/debugger/job/rank_stepper.h"
#include "replay/debugger/job/wrapper_exit.h"

#include <QLoggingCategory>
#include <QTimer>

#include <sys/wait.h>

#include <csignal>
#include <cstring>
#include <utility>

namespace stopline::replay {

Q_LOGGING_CATEGORY(logRank, "stopline.rank", QtWarningMsg)

namespace {

bool legal(RankPhase from, RankPhase to) {
    switch (from) {
    case RankPhase::NotStarted:
        return to == RankPhase::Starting;
    case RankPhase::Starting:
        return to != RankPhase::NotStarted;
    case RankPhase::Running:
    case RankPhase::Holding:
    case RankPhase::Stopped:
        return to != RankPhase::NotStarted && to != RankPhase::Starting;
    case RankPhase::Exited:
        return false;
    case RankPhase::Failed:
        return to == RankPhase::Exited || to == RankPhase::Lost;
    case RankPhase::Lost:
        return to == RankPhase::Exited;
    }
    return false;
}

constexpr int kAloneMs = 800;
constexpr int kMostGdbLosses = 4;

bool isOverwritten(const agent::RankStatus& status) {
    return status.recordingOff == static_cast<int>(agent::kOverwritten);
}

QString overwrittenText() {
    return QStringLiteral("its recording was overwritten by the program");
}

const char* nameOfPhase(RankPhase phase) {
    constexpr const char* kPhaseNames[] = {"not started", "starting", "running", "holding", "stopped", "exited", "failed", "lost"};
    return kPhaseNames[std::size_t(phase) % std::size(kPhaseNames)];
}

/// Empty if verification has found only unset bytes behind it.
QString seriousDifference(const QString& difference, const RankView& view) {
    const bool isHarmless =
        view.verdict && view.verdict->state <= Verdict::State::Pending && view.verdict->reason == difference.toStdString();
    return isHarmless ? QString() : difference;
}

} // namespace

RankProcess::RankProcess(RankId rank, agent::AgentLink* link, const agent::RankConfig& config, QObject* parent)
    : QObject(parent), m_rank(rank), m_link(link) {
    m_pause = std::make_unique<RankPause>(*this, std::bind_front(&RankProcess::reportSilence, this),
                                          [this] { setSilent(false); });
    m_stepper = std::make_unique<RankStepper>(*this, RankStepper::Driver{.resume = std::bind_front(&RankProcess::resume, this),
                                                                         .stopAgain = [this] { stopHere(m_lastStop); },
                                                                         .handleStop = std::bind_front(&RankProcess::onStopped, this),
                                                                         .useThread = [this](int thread) { m_thread = thread; }});
    m_wrapperExit = std::make_unique<WrapperExit>(
        *this, WrapperExit::Driver{.finishFrame = std::bind_front(&RankProcess::resume, this, mi::Resume::Finish),
                                   .runTo = [this](quint64 address) { m_tracer->runTo(address); },
                                   .pauseAgain = [this] { stopByAgent(); },
                                   .stay = [this] { afterStop(); }});
    m_breakpoints = std::make_unique<OwnBreakpoints>(*this);
    link->setParent(this);
    qCDebug(logRank) << "rank" << rank.value() << "connected";
    m_view.rank = rank;
    m_view.phase = RankPhase::Starting;
    m_view.host = link->hello().remote ? link->hello().host : QString();
    m_overdue = new OverdueGdb(*link, this);
    startGdb(QStringLiteral("gdb %1.%2").arg(rankText(rank)).arg(config.incarnation.value()));
    if (const QString folder = qEnvironmentVariable("STOPLINE_TRANSCRIPTS"); !folder.isEmpty()) {
        m_gdb->recordTranscript(QStringLiteral("%1/rank%2.%3.mi").arg(folder).arg(rankText(rank)).arg(
            config.incarnation.value()));
    }
    connect(link->gdb(), &mi::MiTransport::received, this, [this] { setSilent(false); });
    connect(link, &agent::AgentLink::statusChanged, this, &RankProcess::onStatus);
    connect(this, &RankProcess::phaseChanged, this, [this] { // before all others, and also after a new verdict
        if (m_view.past && m_link != nullptr) {
            m_view.difference = seriousDifference(m_link->status().replay.difference, m_view);
        }
    });
    connect(link, &agent::AgentLink::fault, this, [this](const QString& code, const QString& text, const QString& remedy) {
        if (!agent::isBackgroundNotice(code.toStdString())) {
            emit fault(text, remedy);
        }
    });
    connect(link, &agent::AgentLink::closed, this, [this](const QString& why) {
        const auto lost = [this, why] {
            if (m_view.phase == RankPhase::Exited) {
                return;
            }
            if (m_killing) {
                setEndedWithJob();
            } else {
                setPhase(RankPhase::Lost, StopWhy::None, why);
            }
            emit ended_();
        };
        if (m_lastSteps == LastSteps::Leave || m_view.phase == RankPhase::Exited) {
            lost(); // what it did last is not wanted, or has been read
        } else {
            readLast(lost);
        }
    });
    if (config.data.use == agent::DataUse::Restored) {
        m_finalStop = new FinalStop(*this);
    }
    if (config.deferGdb) {
        useTracer();
    }
    link->configure(config);
}

void RankProcess::useTracer() {
    m_gdb->shareDialogue();
    m_tracer = new AgentTracer(*m_link, this);
    connect(m_tracer, &AgentTracer::seized, this, [this] {
        deferGdb(m_tracer->libraries());
        finishJoining();
    });
    connect(m_tracer, &AgentTracer::stopped, this, [this](const mi::StopEvent& event) {
        m_pause->forgetSignals();
        onStopped(event);
    });
    connect(m_tracer, &AgentTracer::librariesChanged, this, [this] {
        if (m_deferred) {
            m_deferred->expect(m_tracer->libraries());
        }
    });
    connect(m_tracer, &AgentTracer::gdbNeeded, this, [this] { awaitGdb([] {}); });
    connect(m_tracer, &AgentTracer::released, this, [this] {
        m_pause->forgetSignals();
        m_takeover = {QString(), m_tracer->runs()};
        tryJoin();
    });
    const auto failRequests = [this] {
        if (tracedByAgent() && ended()) { // no gdb will answer them
            emit m_link->gdb()->closed(QStringLiteral("Rank %1 has ended.").arg(rankText(m_rank)));
        }
    };
    connect(this, &RankProcess::ended_, this, failRequests, Qt::QueuedConnection);
}

bool RankProcess::isFinalState() const {
    return m_finalStop != nullptr && m_finalStop->stands();
}

StatementFrames& RankProcess::statements() const {
    return m_stepper->statements();
}

bool RankProcess::lacksGdb() const {
    return m_deferred && !m_deferred->wanted();
}

bool RankProcess::tracedByAgent() const {
    return m_deferred && m_tracer != nullptr && m_tracer->state() != AgentTracer::State::Over;
}

void RankProcess::finishHandover() {
    m_tracer->finish();
    endDeferral();
    if (m_tracer->takeOwedPause() && m_pause->isWanted()) {
        stopByAgent();
    }
    if (m_tracer->runs()) {
        awaitGdb([this] { continueAfterTakeover(); });
    }
}

RankProcess::~RankProcess() {
    m_deferred.reset();
    // Before the link, whose transport they use. Dead gdbs are kept for the callbacks that still name them.
    m_gdbs.deleteAll();
}

void RankProcess::startGdb(const QString& name) {
    m_gdb = new mi::GdbSession(m_link->gdb(), this);
    m_gdbs.add(m_gdb);
    m_gdb->setObjectName(name);
    m_overdue->watch(*m_gdb);
    statements().follow(*m_gdb);
    if (m_link->hello().remote) {
        m_gdb->setDeadline(agent::linkTimeout() + std::chrono::seconds(20)); // a request outlasts an outage
    }
    connect(m_gdb, &mi::GdbSession::stateChanged, this, [this](mi::GdbState state) {
        m_gdbRuns = state == mi::GdbState::Dead ? m_gdbRuns : state == mi::GdbState::Running;
    });
    connect(m_gdb, &mi::GdbSession::running, this, [this] { setPythonStop({}, {}); });
    connect(m_gdb, &mi::GdbSession::stopped, this, &RankProcess::onStopped);
    connect(m_gdb, &mi::GdbSession::exited, this, &RankProcess::onExited);
    connect(m_gdb, &mi::GdbSession::died, this, &RankProcess::onGdbDied);
    connect(m_gdb, &mi::GdbSession::resumeFailed, this, &RankProcess::onResumeFailed);
    connect(m_gdb, &mi::GdbSession::notResponding, this, [this](const QString& why) {
        setSilent(true);
        emit gdbSlow(why);
    });
    m_gdb->initialise([this, gdb = m_gdb](Status status) {
        if (gdb != m_gdb) {
            return;
        }
        if (!status) {
            if (!leaving()) {
                emit fault(QStringLiteral("gdb of rank %1 could not be started: %2").arg(rankText(m_rank)).arg(
                               status.error().text),
                           QStringLiteral("Install gdb, or name one in STOPLINE_GDB."));
            }
            return;
        }
        m_gdbReady = true;
        qCDebug(logRank) << "rank" << m_rank.value() << "gdb is ready";
        tryJoin();
    });
}

void RankProcess::onExited(const mi::StopEvent& event) {
    if (m_view.past) {
        return; // the rank has not ended; the agent reports the end of the replay
    }
    if (m_link->status().provisional) {
        // It has not called MPI_Init. The agent reports the next such process, or the end of the wrapper script.
        m_attached = m_waiting = false;
        return;
    }
    m_lastStop = event;
    m_lastLibraries = m_gdb->libraries();
    // The agent's word follows and has the true wait status, but gdb is first to know of a traced process.
    const int status = event.cause == mi::StopCause::ExitedSignalled ? 0 : (event.exitCode & 0xff) << 8;
    if (event.cause == mi::StopCause::ExitedSignalled) {
        m_link->poll();
        const int signal = signalOfName(event.signalName);
        if (m_killing && signal == SIGKILL) {
            setEndedWithJob();
        } else {
            m_view.exitSignal = signal;
            setPhase(RankPhase::Exited, StopWhy::None,
                     signal > 0 ? killedText(signal) : QStringLiteral("killed by %1").arg(event.signalName));
        }
        readLast([this] { emit ended_(); });
        return;
    }
    readLast([this, status] { endOf(status); });
}

void RankProcess::onGdbDied(const QString& why) {
    const agent::RankStatus& status = m_link->status();
    if (ended() || m_killing || (m_view.past && status.replay.ended == trace::PastEnd::Failed)) {
        return;
    }
    if (m_link->connected() && (status.gdbOutdated || (!status.gdbLoss.isEmpty() && ++m_gdbLosses <= kMostGdbLosses))) {
        replaceGdb();
        return;
    }
    // When the launcher ends the job, gdbs go just before their agents: only a gdb that dies alone is a failure.
    QTimer::singleShot(kAloneMs, this, [this, why] {
        if (leaving()) {
            return;
        }
        setPhase(RankPhase::Failed, StopWhy::None, QStringLiteral("its gdb has died (%1)").arg(why));
        emit fault(QStringLiteral("The gdb of rank %1 has died (%2); the rank is ended with it.").arg(rankText(m_rank)).arg(why),
                   QStringLiteral("Undo or Restart brings the job back; the other ranks are untouched."));
        m_link->kill();
        emit ended_();
    });
}

/// A rank that had been joined is taken over as it is. Any other one is joined from the beginning.
void RankProcess::replaceGdb() {
    const agent::RankStatus status = m_link->status();
    const bool joined = m_takeover || (m_attached && !m_deferred && m_view.phase != RankPhase::Starting);
    const bool keepsPlace = joined && !status.gdbOutdated;
    if (m_view.past && !keepsPlace) {
        m_link->restartGdb(true); // the agent answers with the end of the replay
        return;
    }
    if (status.gdbOutdated && m_stopAddress != 0) {
        emit warning(QStringLiteral("The stops so far were in a process that has not called MPI_Init. Its rank goes on in a new process."), {});
    }
    if (!keepsPlace) {
        m_takeover.reset();
        if (m_tracer != nullptr) {
            m_tracer->finish();
        }
    } else if (!m_takeover) {
        m_takeover = {status.gdbLoss, m_gdbRuns};
        // Only a plain Continue can be repeated: a step, and a run to some place, depend on the dead gdb's state.
        const bool toMain = m_breakpoints->hasStart() && m_stopAddress == 0;
        const bool plain = m_lastResume == mi::Resume::Continue && !m_breakpoints->hasDestination() && !toMain;
        if (m_gdbRuns && (!plain || m_gdbLosses > 1)) {
            m_pause->wantForUser();
        }
    }
    m_lastStop.breakpoints.clear();
    emit gdbLost();
    m_deferred.reset();
    m_gdbReady = m_attaching = m_attached = m_gdbRuns = false;
    m_breakpoints->forget();
    m_pause->forgetSignals();
    const QVector<mi::Library> libraries = m_gdb->libraries();
    startGdb(m_gdb->objectName());
    m_link->restartGdb(!keepsPlace);
    if (keepsPlace) {
        deferGdb(libraries); // the user's requests wait until the new gdb has attached
        m_deferred->want();
    } else {
        m_waiting = m_rejoinWanted = false;
        m_pause->dropWork();
        m_stopAddress = 0;
        m_thread = 1;
        m_view.phase = RankPhase::Starting;
        setPhase(RankPhase::Starting);
    }
    emit gdbReplaced();
}

void RankProcess::takeOver() {
    // A fault repeats itself. Another signal that had stopped the rank was known only to the dead gdb.
    const int signal = m_lastStop.cause == mi::StopCause::SignalReceived ? signalOfName(m_lastStop.signalName) : 0;
    const bool undelivered = !m_takeover->wasRunning && signal > 0 && !isOwnFault(signal) && signal != SIGSTOP &&
                             signal != SIGINT && signal != SIGTRAP;
    mi::callHelper(*m_gdb, {}, "takeover.begin",
                   {QString::number(m_stopAddress, 16), m_thread, undelivered ? m_lastStop.signalName : QString()},
                   [this, gdb = m_gdb](const Result<QJsonValue>& thread) {
                       if (gdb == m_gdb && gdb->state() != mi::GdbState::Dead && !ended()) {
                           finishTakeover(thread ? thread.value().toInt() : m_thread);
                       }
                   });
}

/// `stoppedThread` is 0 if no thread is at the rank's last stop.
void RankProcess::finishTakeover(int stoppedThread) {
    const Takeover takeover = *std::exchange(m_takeover, std::nullopt);
    const bool moved = stopped() && !m_pause->isWorking() && m_stopAddress != 0 && stoppedThread == 0;
    const bool stops = takeover.wasRunning && m_pause->isWanted();
    m_view.thread = m_thread = std::max(stoppedThread, 1);
    if (tracedByAgent()) {
        finishHandover();
        return;
    }
    m_gdbLosses = takeover.wasRunning ? m_gdbLosses : 0;
    const QString outcome = moved                 ? QStringLiteral("is no longer at its stop")
                            : stopped()           ? QStringLiteral("is still stopped at the same place")
                            : stops && pausing() ? QStringLiteral("has been paused")
                                                  : QStringLiteral("runs on");
    emit warning(QStringLiteral("The gdb of rank %1 ended with %2 and has been replaced. The rank %3.")
                     .arg(rankText(m_rank), takeover.loss, outcome),
                 moved ? QStringLiteral("If gdb was calling a function in it, that call cannot return: go back, or restart the job.")
                       : QString());
    endDeferral();
    if (moved || stops) {
        if (moved) {
            m_pause->wantForUser();
        }
        m_view.phase = RankPhase::Running;
        m_pause->expectSignal(); // the agent's stop counts as the one that was wanted
        mi::StopEvent event;
        event.cause = mi::StopCause::SignalReceived;
        event.signalName = QStringLiteral("SIGSTOP");
        awaitGdb([this, event] { stopHere(event); });
    } else if (takeover.wasRunning) {
        awaitGdb([this] { continueAfterTakeover(); });
    } else if (!stopped() && m_pause->isWanted() && !m_pause->hasSignal()) {
        stopByAgent(); // the takeover has discarded the earlier signal
    }
}

void RankProcess::continueAfterTakeover() {
    mi::callHelper(*m_gdb, {}, "takeover.unseen_breakpoint", {}, [this](const Result<QJsonValue>& address) {
        if (address && !address.value().toString().isEmpty()) {
            m_gdb->post({.text = "-exec-jump *" + address.value().toString().toLatin1(), .kind = mi::Command::Kind::Resume});
        } else if (!ended()) {
            resume(mi::Resume::Continue);
        }
    });
}

void RankProcess::setPhase(RankPhase phase, StopWhy why, const QString& detail, const QString& signalName) {
    if (m_view.phase != phase && !legal(m_view.phase, phase)) {
        qCWarning(logRank) << "rank" << m_rank.value() << "goes from phase" << int(m_view.phase) << "to" << int(phase);
        if (m_view.phase == RankPhase::Exited) {
            return;
        }
    }
    if (phase == RankPhase::Running || phase == RankPhase::Holding) {
        m_view.userFrame = -1;
    }
    m_view.phase = phase;
    m_view.silent = m_view.silent && !ended() && phase != RankPhase::Failed;
    m_view.why = why;
    m_view.signalName = signalName;
    m_view.detail = detail.isEmpty() && !ended() && isOverwritten(m_link->status()) ? overwrittenText() : detail;
    qCDebug(logRank) << "rank" << m_rank.value() << (m_view.past ? "past phase" : "phase") << nameOfPhase(phase) << "why" << int(why) << m_view.detail;
    emit phaseChanged();
}

void RankProcess::setSilent(bool silent) {
    if (m_view.silent != silent) {
        m_view.silent = silent;
        emit phaseChanged();
    }
}

void RankProcess::tryJoin() {
    const bool undecided = m_tracer != nullptr && m_tracer->state() == AgentTracer::State::Unused;
    if ((!m_gdbReady && !undecided) || m_attached || m_attaching || ended() || lacksGdb()) {
        return;
    }
    const agent::RankStatus& status = m_link->status();
    const bool waits = status.atGate || status.state == trace::RankState::Arrived;
    if (status.pid <= 0 || !status.alive || !(waits || m_joinWanted || m_takeover)) {
        return;
    }
    if (undecided) { // a script's lines and exceptions need gdb from the start
        status.atGate && status.mpiLinked ? m_tracer->seize() : m_tracer->startGdb();
        return;
    }
    m_attaching = true;
    qCDebug(logRank) << "rank" << m_rank.value() << "waits; gdb attaches";
    m_view.pid = status.pid;
    m_view.gdbPid = status.gdbPid;
    const auto attached = [this, gdb = m_gdb](Status result) {
        if (gdb != m_gdb) {
            return;
        }
        m_attaching = false;
        if (leaving()) {
            return;
        }
        if (!result) {
            setPhase(RankPhase::Failed, StopWhy::None, result.error().text);
            const int yama = agent::currentEnvironment({}, agent::LauncherKind::Unknown).yamaScope;
            const auto known = agent::explainAttachFailure(result.error().text, yama);
            emit fault(QStringLiteral("gdb could not join rank %1: %2").arg(rankText(m_rank)).arg(known ? known->text : result.error().text),
                       known ? known->remedy : QStringLiteral("Kill ends the job."));
            endDeferral();
            emit ended_();
            return;
        }
        m_gdb->postAs(mi::Deferred::Joining, [this] { onAttached(); });
    };
    m_gdb->postAs(mi::Deferred::Joining, [&] {
        if (status.pid != status.gdbPid) { // not a core file
            mi::loadIndexedProgram(*m_gdb, status.pid);
        }
        m_gdb->attach(status.pid, attached);
    });
}

void RankProcess::deferGdb(const QVector<mi::Library>& libraries) {
    m_deferred = std::make_unique<DeferredGdb>(*m_gdb, libraries, [this] {
        tracedByAgent() ? m_tracer->startGdb() : m_link->requestRewind(agent::commands::StartGdb());
        tryJoin();
    });
}

void RankProcess::awaitGdb(std::function<void()> then) {
    const auto pass = [this, next = std::move(then)] { m_gdb->resumeGate().pass(next); };
    m_deferred ? m_deferred->await(pass) : pass();
}

void RankProcess::arriveWithoutGdb() {
    m_link->pull([this](bool ok) {
        if (ok && m_view.phase == RankPhase::Starting) {
            takePlace();
            setPhase(RankPhase::Stopped, StopWhy::Stopline);
            emit stoppedNow();
        }
    });
}

void RankProcess::endDeferral() {
    if (const std::unique_ptr<DeferredGdb> deferred = std::move(m_deferred)) {
        deferred->finish();
    }
}

void RankProcess::onAttached() {
    m_attached = true;
    qCDebug(logRank) << "rank" << m_rank.value() << "is joined";
    m_gdb->console(QStringLiteral("stopline-attached"), {}); // see kept_libraries.py
    m_gdb->watchExec([](Status) {});
    // gdb finds a Fortran main program only after reading its file, and caches the failure. Stacks would end at different
    // depths in different gdbs, and going back compares depths.
    m_gdb->console(QStringLiteral("with language c -- info line *MAIN__"), {});
    m_gdb->console(QStringLiteral("with language c -- info line *_QQmain"), {});
    m_gdb->console(QStringLiteral("maintenance flush symbol-cache"), {});
    if (runsPython(*m_gdb) || !m_link->status().mpiLinked || linksPython(*m_gdb)) {
        m_breakpoints->watchPythonExceptions();
    }
    if (tracedByAgent() && m_rejoinWanted) { // the new program has no stop function yet
        takeOver();
        return;
    }
    m_breakpoints->watchStopFunction([this] {
        if (m_takeover) {
            takeOver();
            return;
        }
        if (m_deferred) { // into the stop function, unseen
            m_link->release();
            m_gdb->post({.text = "-exec-continue", .kind = mi::Command::Kind::Resume});
            return;
        }
        finishJoining();
    });
}

void RankProcess::finishJoining() {
    m_waiting = true; // whoever hears joined() lets it go or keeps it
    // A final state reports its own stop as soon as it is let go, and that serves the pause.
    if (std::exchange(m_joinWanted, false) && !isFinalState()) {
        m_lastStop = {};
        m_stopAddress = 0;
        m_link->pull([this](bool ok) { // it has been joined anywhere
            if (ended()) {
                return;
            }
            readTrace(ok, [this] {
                if (ended()) {
                    return;
                }
                afterStop();
                emit joined(); // the pause that was asked for; what belongs to joining is done all the same
            });
        });
        return;
    }
    emit joined();
}

void RankProcess::onStatus(const agent::RankStatus& before, const agent::RankStatus& now) {
    m_view.pid = now.pid;
    m_view.gdbPid = now.gdbPid;
    m_view.differsSince = EventIndex(now.replay.differsSince);
    if (m_view.past && seriousDifference(now.replay.difference, m_view) != m_view.difference) {
        emit phaseChanged();
    }
    if (now.ended && !ended()) {
        if (m_attached && m_gdb->state() == mi::GdbState::Running && !before.ended && now.gdbPid != 0 && !m_killing) {
            // gdb reports the end itself; it has a second for that.
            QTimer::singleShot(1000, this, [this] { settleEnd(); });
            return;
        }
        settleEnd();
        return;
    }
    if (isOverwritten(now) && !isOverwritten(before) && m_view.detail.isEmpty()) {
        m_view.detail = overwrittenText();
        emit phaseChanged();
    }
    tryJoin();
    if (m_rejoinWanted && now.atGate) {
        rejoin();
    } else if (now.atGate && !before.atGate && (m_attached || m_takeover || tracedByAgent()) && m_view.phase == RankPhase::Running) {
        m_link->openGate(); // joined before it came there, and let go since
    }
    if (now.state == trace::RankState::Arrived && before.state != trace::RankState::Arrived) {
        if (m_deferred && !m_takeover && m_view.past) {
            arriveWithoutGdb();
            return;
        }
        if (m_view.phase == RankPhase::Running) {
            setPhase(RankPhase::Holding);
        }
        m_view.place = {now.event, false};
        qCDebug(logRank) << "rank" << m_rank.value() << "arrived at" << now.event.value();
        emit arrived();
    }
}

void RankProcess::settleEnd() {
    if (ended()) {
        return;
    }
    readLast([this] {
        if (!ended()) {
            endOf(m_link->status().waitStatus);
        }
    });
}

/// Brings the history up to date with what an ended rank has recorded, by its agent or, where that has gone as well, from
/// its mapping.
void RankProcess::readLast(std::function<void()> then) {
    ++m_settling;
    const auto settled = [this, then = std::move(then)] {
        --m_settling;
        m_link->forgetMapping(); // the ranks of the next job may need its room
        then();
    };
    m_link->pull([this, settled](bool ok) {
        if (ok) {
            readTrace(true, settled);
        } else {
            m_link->readOrphan([this, settled](agent::Orphan orphan) {
                qCDebug(logRank) << "rank" << m_rank.value() << "is left by its agent:" << int(orphan);
                readTrace(orphan == agent::Orphan::Read, settled);
            });
        }
    });
}

void RankProcess::setEndedWithJob() {
    m_view.exitSignal = SIGTERM;
    m_view.endedWithJob = true;
    setPhase(RankPhase::Exited, StopWhy::None, endedWithJobText());
}

void RankProcess::endOf(int waitStatus) {
    if (m_view.phase == RankPhase::Exited) {
        return;
    }
    const bool byUs = m_killing && WIFSIGNALED(waitStatus) && WTERMSIG(waitStatus) == SIGKILL;
    if (m_link->status().endedWithJob || byUs) {
        setEndedWithJob();
    } else if (WIFSIGNALED(waitStatus)) {
        m_view.exitSignal = WTERMSIG(waitStatus);
        setPhase(RankPhase::Exited, StopWhy::None,
                 killedText(m_view.exitSignal));
    } else {
        m_view.exitCode = WEXITSTATUS(waitStatus);
        setPhase(RankPhase::Exited);
    }
    emit ended_();
}

} // namespace stopline::replay
