// What a rank is told to do: run, step, pause, end.
#include "gdbmi/gdb/resume_gate.h"
#include "replay/model/describe/words.h"
#include "replay/debugger/job/agent_tracer.h"
#include "replay/debugger/job/deferred_gdb.h"
#include "replay/debugger/job/final_stop.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/own_breakpoints.h"
#include "replay/debugger/job/rank_pause.h"
#include "replay/debugger/job/rank_stepper.h"
#include "replay/debugger/job/wrapper_exit.h"

#include <memory>
#include <utility>

namespace stopline::replay {

void RankProcess::resume(mi::Resume how, int frame) {
    m_lastResume = how;
    m_lastFrame = frame;
    const auto report = [this](const mi::StopEvent& event) {
        m_thread = event.threadId;
        m_pause->wantForUser();
        m_stepper->dropPlan();
        stopHere(event);
    };
    if (isFinalState() && m_finalStop->answerResume(report)) {
        return;
    }
    if (tracedByAgent() && lacksGdb() && how == mi::Resume::Continue && !m_gdb->resumeGate().held()) {
        // A request that has just been made asks for gdb from the event loop, and must find the rank stopped.
        QMetaObject::invokeMethod(this, &RankProcess::resumeByAgent, Qt::QueuedConnection);
        return;
    }
    if (m_deferred) {
        m_deferred->want(); // the request comes only after the breakpoints, which wait for gdb
    }
    if (m_pause->hasSignal()) { // see afterStop()
        m_gdb->setSignals({{.name = QStringLiteral("SIGSTOP"), .stop = true, .pass = false}}, {});
    }
    m_gdb->resume(how, m_thread, frame, [this, gdb = m_gdb](Status status) {
        if (status || ended()) {
            return;
        }
        if (m_gdb->state() == mi::GdbState::Running) {
            return; // a late answer has said so meanwhile
        }
        if (status.error().code == ErrorCode::GdbDied) {
            if (gdb != m_gdb && attached()) {
                resume(m_lastResume, m_lastFrame);
            }
            return; // told by itself, with its reason, unless the job has been killed
        }
        if (status.error().code == ErrorCode::TimedOut) {
            // A gdb that is late is no reason to take the rank for stopped. It may have got the command or not: asked
            // again it goes on, or says that it runs already.
            emit fault(QStringLiteral("Rank %1 may not have gone on yet: %2").arg(rankText(m_rank)).arg(status.error().text), {});
            resume(m_lastResume, m_lastFrame);
        } else {
            m_stepper->dropPlan();
            m_wrapperExit->cancel();
            setPhase(RankPhase::Stopped, StopWhy::Paused); // what gdb has said is of this command, not of where it stands
            emit fault(QStringLiteral("Rank %1 could not be resumed: %2").arg(rankText(m_rank)).arg(status.error().text), {});
            emit stoppedNow();
        }
    });
}

void RankProcess::resumeByAgent() {
    if (ended() || m_view.phase == RankPhase::Starting) {
        return;
    }
    if (!lacksGdb()) {
        resume(mi::Resume::Continue);
        return;
    }
    m_tracer->resume();
    if (m_tracer->takeOwedPause() && m_pause->isWanted()) {
        stopByAgent();
    }
}

/// gdb said that the program runs and then could not let it: it stands where it stood, or one instruction on.
void RankProcess::onResumeFailed(const QString& why) {
    endDeferral();
    m_stepper->dropPlan();
    emit fault(QStringLiteral("Rank %1 could not go on: %2").arg(rankText(m_rank)).arg(why),
               QStringLiteral("If it is a breakpoint that cannot be set there, delete it; then Continue."));
    stopHere({});
}

void RankProcess::stopHere(mi::StopEvent event) {
    m_gdb->stack(m_thread, 1, [this, event](Result<QVector<mi::Frame>> frames) mutable {
        if (ended() || stopped()) {
            return;
        }
        event.threadId = m_thread;
        if (frames && !frames.value().isEmpty()) {
            event.frame = frames.value().first();
        }
        onStopped(event);
    });
}

void RankProcess::keep() {
    if (m_waiting) {
        m_view.place = {m_link->status().event, false}; // the gate may be at the end of MPI_Init
        setPhase(RankPhase::Stopped, StopWhy::Start);
    }
}

void RankProcess::letGo() {
    if (ended() || !attached()) {
        return;
    }
    m_waiting = false;
    if (m_link->status().atGate) {
        m_link->openGate();
    }
    m_stepper->dropPlan();
    setPhase(RankPhase::Running);
    resume(mi::Resume::Continue);
}

void RankProcess::runToMain(const std::function<void()>& otherwise) {
    m_breakpoints->runToMain(otherwise);
}

void RankProcess::step(Verb how) {
    if (stopped()) {
        m_waiting = false;
        m_stepper->step(how);
    }
}

void RankProcess::stepInstruction(Verb how) {
    if (stopped()) {
        m_waiting = false;
        m_stepper->stepInstruction(how);
    }
}

void RankProcess::finishStepOf(const RankProcess& other, Verb how) {
    m_stepper->finishStepOf(*other.m_stepper, how);
}

void RankProcess::inheritStep(const RankProcess& other) {
    m_stepper->inheritStep(*other.m_stepper);
}

quint64 newStopNumber() {
    static quint64 last = 0;
    return ++last;
}

bool Target::operator==(const Target& other) const {
    const auto key = [](const Target& one) {
        return std::tuple(one.place, one.mark.kind, one.why, one.stop, one.alone, one.mark.build,
                          one.mark.kind == Mark::Kind::Code ? one.mark.stops.back().assignment : 0);
    };
    return key(*this) == key(other);
}

void RankProcess::markStop(const Target& stop) {
    if (m_deferred && m_deferred->stopAddress() != 0) { // it has yet to get there
        m_deferred->await([this, stop] { markStop(stop); });
        return;
    }
    // A pending signal comes first. The live process is not disturbed for the stop of a worker.
    const bool inPastWorker = m_view.past && m_thread != 1 && m_thread == m_lastStop.threadId &&
                              stop.mark.kind == Mark::Kind::Code && !m_link->status().replay.inCall;
    const quint64 worker = inPastWorker ? stop.mark.stops.back().thread.pointer : 0;
    const bool restorable = !stoppedByFailure(m_view) && (m_thread == 1 || worker != 0) && stop.place == m_view.place &&
                            !m_lastStop.afterConditionCall &&
                            (stop.mark.kind == Mark::Kind::Code || m_link->status().replay.inCall);
    m_link->markStop(restorable ? stop.stop : 0, worker);
}

void RankProcess::becomePast(const Place& place, int build) {
    m_view.build = build;
    m_view.past = true;
    m_view.place = place;
}

void RankProcess::showInsideCall() {
    m_view.place.inside = m_view.insideMpi = true;
    setWhy(StopWhy::Paused);
}

void RankProcess::runTo(int breakpoint) {
    if (m_gdb->state() != mi::GdbState::Stopped) {
        return;
    }
    m_breakpoints->setDestination(breakpoint);
    letGo();
}

void RankProcess::pause() {
    if (ended() || (stopped() && !m_pause->isWorking())) {
        return;
    }
    if (m_deferred && !tracedByAgent()) {
        m_pause->wantForUser();
        stopByAgent();
        return;
    }
    // While gdb is joining it, it stands already: a signal sent now would stop it again, some time after it has been let go.
    const bool joining = m_view.phase == RankPhase::Starting && !m_waiting;
    if (!attached() || joining) {
        m_joinWanted = true;
        m_pause->wantForUser();
        tryJoin();
        return;
    }
    if (m_waiting) {
        keep();
        emit stoppedNow();
        return;
    }
    m_pause->wantForUser();
    if (m_link->status().state == trace::RankState::Arrived) {
        m_link->release(); // its stop function is a better place than the middle of its waiting
        return;
    }
    stopByAgent();
}

bool RankProcess::pausing() const {
    return m_pause->isForUser();
}

void RankProcess::stopByAgent() {
    if (tracedByAgent()) {
        if (!m_tracer->notePause()) {
            return;
        }
    } else if (m_deferred) {
        m_deferred->await([this] { stopByAgent(); });
        return;
    }
    m_pause->sendSignal();
}

void RankProcess::reportSilence(bool agentAnswers) {
    if (agentAnswers && tracedByAgent()) {
        emit warning(QStringLiteral("Rank %1 has not stopped yet.").arg(rankText(m_rank)),
                     QStringLiteral("It may be waiting for a device or a file system; Kill ends the job if it stays so."));
        return;
    }
    setSilent(true);
    emit fellSilent(agentAnswers);
}

void RankProcess::whileStopped(std::function<void(std::function<void()>)> work) {
    if (ended()) {
        return;
    }
    if (stopped() || m_waiting) {
        work([] {});
        return;
    }
    if (!attached()) {
        return; // breakpoints and settings are given when it joins
    }
    const bool isFirst = !m_pause->isForWork();
    m_pause->addWork(std::move(work));
    if (isFirst) {
        stopByAgent();
    }
}

void RankProcess::release() {
    m_link->release();
}

void RankProcess::kill(LastSteps last) {
    m_killing = true;
    m_lastSteps = last;
    if (last == LastSteps::Leave) {
        m_link->forgetMapping();
    }
    m_link->kill();
}

void RankProcess::setLocation(const SourceLocation& location, FrameId userFrame) {
    m_view.location = location;
    m_view.userFrame = userFrame.number();
}

void RankProcess::setWhy(StopWhy why) {
    if (stopped()) {
        m_view.why = why;
        emit phaseChanged();
    }
}

void RankProcess::setDetail(const QString& detail) {
    if (stopped()) {
        m_view.detail = detail;
    }
}

void RankProcess::selectThread(int thread) {
    m_view.thread = m_thread = thread;
    emit phaseChanged();
}

void RankProcess::waitForOthers() {
    if (m_waiting && m_view.phase == RankPhase::Starting) {
        setPhase(RankPhase::Starting, StopWhy::None, QStringLiteral("ready, waits for the other ranks"));
    }
}

} // namespace stopline::replay
