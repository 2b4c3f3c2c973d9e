// What a rank is told to do: run, step, pause, end.
#include "gdbmi/gdb/rank_conditions.h"
#include "gdbmi/gdb/resume_gate.h"
#include "gdbmi/source/source_file.h"
#include "replay/model/describe/words.h"
#include "replay/debugger/job/agent_tracer.h"
#include "replay/debugger/job/call_after.h"
#include "replay/debugger/job/deferred_gdb.h"
#include "replay/debugger/job/final_stop.h"
#include "replay/debugger/job/frames/inlined_program.h"
#include "replay/debugger/job/frames/inlined_step.h"
#include "replay/debugger/job/frames/python_frames.h"
#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/job/frames/user_frames.h"

#include <memory>
#include <utility>

namespace stopline::replay {

namespace {
constexpr int kStopPatienceMs = 3000; ///< then whoever has not told of a stop is named
constexpr int kLostStopMs = 250;
constexpr int kStepFrames = 256;
constexpr int kAnswerMs = 1000;       ///< for the agent to answer within, at the end of that
}

void RankProcess::resume(mi::Resume how, int frame) {
    m_lastResume = how;
    m_lastFrame = frame;
    const auto report = [this](const mi::StopEvent& event) {
        m_thread = event.threadId;
        m_pauseWanted = true;
        m_plan = Plan::None;
        stopHere(event);
    };
    if (FinalStop* saved = FinalStop::of(*this); saved != nullptr && saved->answerResume(report)) {
        return;
    }
    if (tracedByAgent() && lacksGdb() && how == mi::Resume::Continue && !mi::ResumeGate::of(*m_gdb).held()) {
        // A request that has just been made asks for gdb from the event loop, and must find the rank stopped.
        QMetaObject::invokeMethod(this, &RankProcess::resumeByAgent, Qt::QueuedConnection);
        return;
    }
    if (m_deferred) {
        m_deferred->want(); // the request comes only after the breakpoints, which wait for gdb
    }
    if (m_stopsSent > 0) { // see afterStop()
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
            m_plan = Plan::None;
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
    if (m_tracer->takeOwedPause() && (m_pauseWanted || m_quietWanted)) {
        stopByAgent();
    }
}

/// gdb said that the program runs and then could not let it: it stands where it stood, or one instruction on.
void RankProcess::onResumeFailed(const QString& why) {
    endDeferral();
    m_plan = Plan::None;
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
    m_plan = Plan::None;
    setPhase(RankPhase::Running);
    resume(mi::Resume::Continue);
}

/// Fortran's own main program first: its C main is nothing the user has written.
void RankProcess::runToFirst(const QString& function, std::function<void()> otherwise) {
    if (isScriptBeforeInit(*this)) {
        insertFirstLineStop(*this, [this](const Result<mi::Breakpoint>& bp) {
            m_startBreakpoint = bp ? bp.value().number : 0;
            if (!stopped()) {
                letGo();
            }
        });
        return;
    }
    m_gdb->insertBreakpoint(function, {}, true, [this, function, otherwise = std::move(otherwise)](Result<mi::Breakpoint> bp) {
        if (ended() || (!bp && bp.error().code == ErrorCode::GdbDied)) {
            return;
        }
        if (stopped()) { // paused meanwhile: whoever lets it go then says how far
            if (bp) {
                m_gdb->deleteBreakpoint(bp.value().number, [](Status) {});
            }
            return;
        }
        const QString plain = QStringLiteral("main");
        if (bp && function == plain && source::isFortranFile(bp.value().fullName.toStdString())) {
            moveToInlinedProgram(*m_gdb, bp.value(), [this](int number) {
                if (stopped()) {
                    m_gdb->deleteBreakpoint(number, [](Status) {});
                } else {
                    m_startBreakpoint = number;
                    letGo();
                }
            });
            return;
        }
        if ((bp && !bp.value().pending) || (function == plain && !otherwise)) {
            m_startBreakpoint = bp ? bp.value().number : 0;
            letGo();
            return;
        }
        const auto next = [this, function, plain, otherwise] {
            const QString ofFlang = QStringLiteral("_QQmain");
            if (!ended() && !stopped()) {
                function == plain ? otherwise() : runToFirst(function == ofFlang ? plain : ofFlang, otherwise);
            }
        };
        if (bp) {
            m_gdb->deleteBreakpoint(bp.value().number, [next](Status) { next(); });
        } else {
            next();
        }
    });
}

void RankProcess::finishToUser(Plan then) {
    readSourceStack(this, m_thread, kStepFrames, [this, then](Result<QVector<mi::Frame>> frames) {
        if (ended()) {
            return;
        }
        const mi::Frame* frame = frames ? StatementFrames::of(*this).takeStepFrame(frames.value()) : nullptr;
        if (frame != nullptr && frame->interpreted) {
            stepInPython(*this, then == Plan::FinishThenNext ? Verb::StepOver : Verb::StepInto, 0, m_stepDepth);
            return;
        }
        const int user = frame != nullptr ? frame->level : -1;
        m_callLine = frame != nullptr ? frame->line : m_callLine;
        m_stepDepth = {frames ? int(frames.value().size()) - std::max(user, 0) : 0, LanguageId::Unknown};
        if (m_link->status().atGate) {
            m_link->openGate();
        }
        // gdb finishes an inlined call by single steps, which end at the first instruction without a line.
        int called = user - 1;
        const auto isInlined = [&](int level) {
            return level >= 0 && isPassedFrame(frames.value()[level]) &&
                   frames.value()[level].address == frame->address;
        };
        while (isInlined(called)) {
            --called;
        }
        called =
            called < 0 && user > 0 && StatementFrames::of(*this).finishesInlined(*frame) ? user - 1 : called;
        const auto run = [this, then](mi::Resume how, int level) {
            m_plan = then;
            resume(how, level);
        };
        const auto byGdb = [=, this] {
            called >= 0 ? run(mi::Resume::Finish, called)
                        : resume(then == Plan::FinishThenNext ? mi::Resume::Next : mi::Resume::Step);
        };
        frame != nullptr && then == Plan::FinishThenNext ? InlinedStep::of(*this).begin(*frame, false, run, byGdb)
                                                         : byGdb();
    });
}

void RankProcess::step(Verb how) {
    if (!stopped()) {
        return;
    }
    m_waiting = false;
    m_byInstruction = false;
    InlinedStep::of(*this).reset();
    StatementFrames::of(*this).beginStep(how == Verb::StepOver   ? std::optional(mi::Resume::Next)
                                         : how == Verb::StepInto ? std::optional(mi::Resume::Step)
                                                                 : std::nullopt,
                                         m_view.location.line);
    setPhase(RankPhase::Running);
    if (how == Verb::StepInto && StatementFrames::of(*this).enterInlinedCall()) {
        stopHere(m_lastStop);
        return;
    }
    if (how == Verb::StepOver || how == Verb::StepInto) {
        // A stop in the library or in MPI: bring the call to its end first, then step in the user's code.
        finishToUser(how == Verb::StepOver ? Plan::FinishThenNext : Plan::FinishThenStep);
        return;
    }
    readSourceStack(this, m_thread, kStepFrames, [this](Result<QVector<mi::Frame>> frames) {
        if (ended()) {
            return;
        }
        const mi::Frame* frame = frames ? innermostUserFrame(frames.value()) : nullptr;
        if (frame != nullptr && frame->interpreted) {
            stepInPython(*this, Verb::StepOut, 0, m_stepDepth);
            return;
        }
        const int user = frame != nullptr ? frame->level : 0;
        m_stepDepth = {frames ? int(frames.value().size()) - user : 0, LanguageId::Unknown};
        InlinedStep::of(*this).begin(frame != nullptr ? *frame : mi::Frame(), true,
                                     std::bind_front(&RankProcess::resume, this),
                                     [this, user] { resume(mi::Resume::Finish, user); });
    });
}

void RankProcess::stepInstruction(Verb how) {
    if (!stopped()) {
        return;
    }
    m_waiting = false;
    m_byInstruction = true;
    StatementFrames::of(*this).beginStep(std::nullopt, m_view.location.line);
    setPhase(RankPhase::Running);
    m_gdb->stack(m_thread, kStepFrames, [this, how](Result<QVector<mi::Frame>> frames) {
        if (ended()) {
            return;
        }
        const mi::Frame* frame = frames ? innermostUserFrame(frames.value()) : nullptr;
        const bool inLibrary = frame != nullptr && frame->address != frames.value().first().address;
        const int user = inLibrary ? frame->level : 0;
        m_stepDepth = {frames ? int(frames.value().size()) - user : 0, LanguageId::Unknown};
        if (m_link->status().atGate) {
            m_link->openGate();
        }
        inLibrary ? resume(mi::Resume::Finish, user - 1)
                  : resume(how == Verb::StepOver ? mi::Resume::NextInstruction : mi::Resume::StepInstruction);
    });
}

void RankProcess::finishStepOf(const RankProcess& other, Verb how) {
    m_byInstruction = other.m_byInstruction;
    StatementFrames::of(*this).beginStep(
        how == Verb::StepOut || m_byInstruction
            ? std::nullopt
            : std::optional(how == Verb::StepOver ? mi::Resume::Next : mi::Resume::Step),
        other.m_callLine);
    if (other.m_stepDepth.interpreted() && other.m_stepDepth.level > 0) {
        stepInPython(*this, how, other.m_stepDepth.level, m_stepDepth);
        return;
    }
    if (how == Verb::StepInto && !m_byInstruction) {
        finishToUser(Plan::FinishThenStep);
        return;
    }
    m_callLine = other.m_callLine;
    m_gdb->stack(m_thread, kStepFrames, [this, how, depth = other.m_stepDepth.level](Result<QVector<mi::Frame>> frames) {
        const int level = frames ? int(frames.value().size()) - depth : 0;
        if (ended()) {
            return;
        }
        if (m_byInstruction) {
            level > 0 ? resume(mi::Resume::Finish, level - 1) : resume(mi::Resume::NextInstruction);
        } else if (level < 0 || (level == 0 && (how != Verb::StepOut || !frames))) {
            finishToUser(Plan::FinishThenNext);
        } else {
            const bool leaves = how == Verb::StepOut;
            m_plan = leaves ? m_plan : Plan::FinishThenNext;
            InlinedStep::of(*this).begin(frames.value().value(level), leaves, std::bind_front(&RankProcess::resume, this),
                                         [=, this] { resume(mi::Resume::Finish, leaves ? level : level - 1); });
        }
    });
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
    m_runToBreakpoint = breakpoint;
    letGo();
}

void RankProcess::pause() {
    if (ended() || (stopped() && !m_working)) {
        return;
    }
    if (m_deferred && !tracedByAgent()) {
        m_pauseWanted = true;
        stopByAgent();
        return;
    }
    // While gdb is joining it, it stands already: a signal sent now would stop it again, some time after it has been let go.
    const bool joining = m_view.phase == RankPhase::Starting && !m_waiting;
    if (!attached() || joining) {
        m_joinWanted = true;
        m_pauseWanted = true;
        tryJoin();
        return;
    }
    if (m_waiting) {
        keep();
        emit stoppedNow();
        return;
    }
    m_pauseWanted = true;
    if (m_link->status().state == trace::RankState::Arrived) {
        m_link->release(); // its stop function is a better place than the middle of its waiting
        return;
    }
    stopByAgent();
}

/// The agent stops the rank and gdb tells of it: neither is asked anything that it could leave unanswered, so that here
/// is watched whether the stop comes.
void RankProcess::stopByAgent() {
    if (tracedByAgent()) {
        if (!m_tracer->notePause()) {
            return;
        }
    } else if (m_deferred) {
        m_deferred->await([this] { stopByAgent(); });
        return;
    }
    ++m_stopsSent;
    m_link->stopRank();
    const auto waits = [this, asked = ++m_stopsAsked] {
        return asked == m_stopsAsked && m_stopsSent > 0 && (m_pauseWanted || m_quietWanted) && !ended() && !m_killing &&
               m_view.phase != RankPhase::Failed && m_link->connected();
    };
    callAfter(std::chrono::milliseconds(kLostStopMs), this, [this, waits] {
        mi::RankConditions* conditions = waits() && !tracedByAgent() ? mi::RankConditions::of(*m_gdb) : nullptr;
        if (conditions != nullptr && conditions->stopAtNextHit()) {
            ++m_stopsSent; // the signal may still come too
        }
    });
    callAfter(std::chrono::milliseconds(kStopPatienceMs - kAnswerMs), this, [this, waits] {
        if (!waits()) {
            return;
        }
        const auto heard = std::make_shared<bool>(false);
        m_link->pull([heard](bool ok) { *heard = ok; });
        callAfter(std::chrono::milliseconds(kAnswerMs), this, [this, heard, waits] {
            if (!waits()) {
                return;
            }
            if (*heard && tracedByAgent()) {
                emit warning(QStringLiteral("Rank %1 has not stopped yet.").arg(rankText(m_rank)),
                             QStringLiteral("It may be waiting for a device or a file system; Kill ends the job if it stays so."));
                return;
            }
            setSilent(true);
            emit fellSilent(QStringLiteral("The %1 of rank %2 does not answer: the rank has been told to stop, and %3.")
                           .arg(*heard ? QStringLiteral("gdb") : QStringLiteral("agent"))
                           .arg(rankText(m_rank))
                           .arg(*heard ? QStringLiteral("gdb has not said that it has") : QStringLiteral("nothing has been heard since")),
                       QStringLiteral("It may be busy; Kill ends the job if it stays so."));
        });
    });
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
    m_work.push_back(std::move(work));
    if (!m_quietWanted) {
        m_quietWanted = true;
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
