// Stops of a rank: what gdb says of them, and what they mean to the user.
#include "replay/debugger/job/frames/inlined_step.h"
#include "replay/debugger/job/rank_process.h"

#include "replay/protocol/host/agent_guard.h"
#include "gdbmi/base/processor/processor.h"
#include "replay/debugger/job/agent_tracer.h"
#include "replay/debugger/job/deferred_gdb.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "tracelib/format/errors.h"

#include <QPointer>

#include <cstring>
#include <memory>
#include <string>
#include <utility>

namespace stopline::replay {

void RankProcess::takePlace() {
    const std::vector<std::byte>& bytes = m_link->image().header;
    if (bytes.size() < sizeof(trace::MappingHeader) || (m_view.past && stopped())) {
        return;
    }
    const auto* header = reinterpret_cast<const trace::MappingHeader*>(bytes.data());
    const bool hold = header->inHold.load() != 0;
    m_insideCall = header->insideCall.load() != 0;
    m_view.place.event = EventIndex(header->eventCount.load());
    // A fatal error stops the rank in the middle of its call, not at an event.
    const bool failed = static_cast<trace::StopReason>(header->stopReason.load()) == trace::StopReason::MpiError;
    m_view.place.inside = (!hold || failed) && (m_insideCall || header->pollOpen.load() != 0);
    m_view.insideMpi = m_insideCall && !hold;
}

void RankProcess::look(std::function<void()> then) {
    m_link->pull([this, then = std::move(then)](bool ok) {
        if (ok && m_taker) {
            takePlace();
            m_taker(then);
        } else {
            then();
        }
    });
}

/// `then` comes when what has been pulled is in the recording, unless the rank is no more by then.
void RankProcess::readTrace(bool pulled, std::function<void()> then) {
    if (!pulled || !m_taker) {
        then();
        return;
    }
    takePlace();
    m_taker([guarded = QPointer<RankProcess>(this), then = std::move(then)] {
        if (guarded) {
            then();
        }
    });
}

void RankProcess::fetch(std::function<void(bool)> then) {
    m_link->pull([this, then = std::move(then)](bool ok) {
        if (ok) {
            takePlace();
        }
        then(ok);
    });
}

void RankProcess::onStopped(const mi::StopEvent& event) {
    const bool byAgent = tracedByAgent() && !m_takeover;
    if (m_attaching || (!m_attached && !byAgent)) {
        return; // the stop that belongs to attaching
    }
    if (m_deferred && !byAgent) {
        if (m_deferred->runOn()) {
            return;
        }
        m_lastStop = event;
        m_stopAddress = event.frame.address;
        if (m_view.userFrame == 0 && event.frame.line > 0 && event.frame.line != m_view.location.line &&
            StatementFrames::of(*this).isPlain(event.frame)) {
            m_view.location = {event.frame.fullName, event.frame.line, event.frame.function, m_view.location.module};
            emit phaseChanged();
        }
        endDeferral();
        return;
    }
    const bool ourSignal = event.cause == mi::StopCause::SignalReceived && event.signalName == u"SIGSTOP";
    const bool counted = ourSignal && m_stopsSent > 0;
    if (counted) {
        --m_stopsSent;
        if (!m_pauseWanted && !m_quietWanted) {
            resume(m_lastResume, m_lastFrame); // left over from a pause that another stop has overtaken
            return;
        }
    }
    const bool goesOn = (ourSignal && m_quietWanted && !m_pauseWanted) || event.cause == mi::StopCause::SolibEvent ||
                        event.cause == mi::StopCause::Fork;
    if (InlinedStep& step = InlinedStep::of(*this); step.hasBreakpoints() && !goesOn) {
        m_stopsSent += int(counted); // this stop comes here again
        step.end(event, [this](const mi::StopEvent& stop, bool abandoned) {
            const Verb how = StatementFrames::of(*this).step() ? Verb::StepOver : Verb::StepOut;
            m_plan = abandoned ? Plan::None : m_plan;
            m_thread = abandoned ? stop.threadId : m_thread;
            abandoned ? finishStepOf(*this, how) : onStopped(stop);
        });
        return;
    }
    m_lastStop = event;
    m_view.thread = m_thread = event.threadId > 0 ? event.threadId : 1;
    m_stopAddress = event.frame.address;
    m_stoppedThread = {m_thread == 1 ? 0 : seek::ThreadId::kUnknown, m_thread};
    const auto pulled = [this, event](bool ok) {
        if (ended()) {
            return;
        }
        readTrace(ok, [this, event] {
            if (!ended()) {
                classify(event);
            }
        });
    };
    if (m_thread == 1) {
        m_link->pull(pulled);
        return;
    }
    m_gdb->readNumber(QLatin1StringView(processor::kThreadPointer), m_thread, 0, [this, pulled](const Result<quint64>& pointer) {
        m_stoppedThread.pointer = pointer ? pointer.value() : seek::ThreadId::kUnknown;
        m_link->pull(pulled);
    });
}

void RankProcess::classify(const mi::StopEvent& event) {
    if (event.cause == mi::StopCause::SolibEvent || event.cause == mi::StopCause::Fork) {
        resume(mi::Resume::Continue);
        return;
    }
    // gdb gives no reason when it finishes out of a frame without symbols.
    const bool finished = event.cause == mi::StopCause::FunctionFinished || event.cause == mi::StopCause::Unknown;
    if (m_plan != Plan::None && finished) {
        callFinished();
        return;
    }
    if (event.cause == mi::StopCause::Exec) {
        onExec(event.newProgram);
        return;
    }
    const bool ourSignal = event.cause == mi::StopCause::SignalReceived &&
                           (event.signalName == u"SIGSTOP" || (event.signalName == u"SIGINT" && m_pauseWanted));
    if (ourSignal && m_quietWanted && !m_pauseWanted) {
        m_view.phase = RankPhase::Stopped; // seen by nobody: no signal
        m_view.why = StopWhy::Paused;
        afterStop();
        return;
    }
    m_plan = Plan::None;
    afterStop();
}

/// The process goes on with another program: what was set at addresses of the old one must go before it can.
void RankProcess::onExec(const QString& path) {
    m_plan = Plan::None;
    m_rejoinWanted = true;
    emit programReplaced(path, m_view.place.event.value() > 0);
    if (m_stopBreakpoint == 0) {
        resume(mi::Resume::Continue);
        return;
    }
    m_gdb->deleteBreakpoint(std::exchange(m_stopBreakpoint, 0), [this](Status) {
        if (!ended()) {
            resume(mi::Resume::Continue);
        }
    });
}

/// The new program has loaded the library and waits at the gate; gdb takes breakpoints while it does.
void RankProcess::rejoin() {
    if (tracedByAgent() && !lacksGdb()) {
        awaitGdb([this] { m_link->poll(); }); // the next state leads here again
        return;
    }
    m_rejoinWanted = false;
    if (tracedByAgent()) {
        emit rejoined();
        m_link->openGate();
        return;
    }
    watchStopFunction([this] {
        if (!ended()) {
            emit rejoined();
            m_link->openGate();
        }
    });
}

/// The call is over and the rank is back in the user's function: on the call's own line, which then has to be left, or,
/// where the call was the last thing on it, at the very start of the next.
void RankProcess::callFinished() {
    const Plan plan = std::exchange(m_plan, Plan::None);
    const mi::Resume next = plan == Plan::FinishThenNext ? mi::Resume::Next : mi::Resume::Step;
    if (m_lastStop.frame.line == m_callLine || m_lastStop.frame.line == 0) {
        resume(next);
        return;
    }
    const QString address = QStringLiteral("0x%1").arg(m_lastStop.frame.address, 0, 16);
    m_gdb->console(QStringLiteral("info line *%1").arg(address), [this, address, next](Result<QString> text) {
        if (ended()) {
            return;
        }
        if (text && text.value().contains(QStringLiteral("starts at address %1 ").arg(address))) {
            m_lastStop.cause = mi::StopCause::EndSteppingRange;
            afterStop();
        } else {
            resume(next);
        }
    });
}

void RankProcess::afterStop() {
    if (m_quietWanted) {
        m_quietWanted = false;
        m_working = true;
        auto work = std::exchange(m_work, {});
        auto remaining = std::make_shared<int>(int(work.size()));
        const bool visible = !(m_lastStop.cause == mi::StopCause::SignalReceived && m_lastStop.signalName == u"SIGSTOP") ||
                             m_pauseWanted;
        auto finish = [this, remaining, visible] {
            if (--*remaining > 0) {
                return;
            }
            m_working = false;
            if (visible || m_pauseWanted) {
                afterStop();
            } else {
                m_view.phase = RankPhase::Running;
                m_view.why = StopWhy::None;
                resume(m_lastResume, m_lastFrame);
            }
        };
        if (!work.empty()) {
            for (auto& one : work) {
                one(finish);
            }
            return;
        }
    }
    const mi::StopEvent& event = m_lastStop;
    if (event.cause == mi::StopCause::EndSteppingRange && !m_pauseWanted) {
        using enum StatementFrames::Onward;
        StatementFrames& statements = StatementFrames::of(*this);
        if (const auto onward = statements.afterStep(event.frame); onward != Stop) {
            const mi::Resume how = statements.step().value_or(mi::Resume::Next);
            onward == Repeat
                ? resume(how)
                : finishToUser(how == mi::Resume::Next ? Plan::FinishThenNext : Plan::FinishThenStep);
            return;
        }
    }
    if (event.cause == mi::StopCause::SignalReceived && event.signalName == u"SIGSTOP" && m_pauseWanted &&
        m_link->status().state == trace::RankState::Arrived) {
        // It has come to hold just before: its stop function is a better place than the middle of its waiting.
        m_link->release();
        m_view.phase = RankPhase::Running;
        resume(mi::Resume::Continue);
        return;
    }
    StopWhy why = StopWhy::Paused;
    QString detail;
    if ((m_stopBreakpoint != 0 && event.breakpoints.contains(m_stopBreakpoint)) ||
        event.breakpoints.contains(AgentTracer::kStopFunction)) {
        const auto* header = reinterpret_cast<const trace::MappingHeader*>(m_link->image().header.data());
        const int code = header->stopCode.load();
        switch (static_cast<trace::StopReason>(header->stopReason.load())) {
        case trace::StopReason::Abort:
            why = StopWhy::Abort;
            detail = QStringLiteral("MPI_Abort, code %1").arg(code);
            break;
        case trace::StopReason::MpiError:
            why = StopWhy::MpiError;
            detail = static_cast<trace::ErrorClass>(code) == trace::ErrorClass::Success
                         ? QStringLiteral("an error in MPI would end the job")
                         : QString::fromStdString(std::string(trace::errorName(static_cast<trace::ErrorClass>(code)))) + QStringLiteral(" would end the job");
            break;
        case trace::StopReason::ExitNoFinalize:
            why = StopWhy::ExitNoFinalize;
            detail = QStringLiteral("exits with code %1 without MPI_Finalize").arg(code);
            break;
        case trace::StopReason::Threshold:
        case trace::StopReason::None:
            why = StopWhy::Stopline;
            if (const std::uint64_t differs = header->sentDiffers.load(); differs != 0 && m_view.place.event.value() - differs <= 1) {
                why = StopWhy::Departure; // it has held by itself
            }
            if (m_link->status().recordingOff == static_cast<int>(agent::kOverwritten)) {
                why = StopWhy::Abort; // nobody can say any more which of these it is
                detail = QStringLiteral("MPI_Abort, an error in MPI, or an exit without MPI_Finalize");
            }
            break;
        }
    } else {
        switch (event.cause) {
        case mi::StopCause::BreakpointHit:
            why = StopWhy::Breakpoint;
            if (m_runToBreakpoint != 0 && event.breakpoints.contains(m_runToBreakpoint)) {
                why = StopWhy::Step;
            } else if (m_startBreakpoint != 0 && event.breakpoints.contains(m_startBreakpoint)) {
                why = StopWhy::Start;
            } else if (m_pythonBreakpoint != 0 && event.breakpoints.contains(m_pythonBreakpoint)) {
                why = StopWhy::Abort;
                detail = QStringLiteral("uncaught Python exception");
            }
            break;
        case mi::StopCause::WatchpointTrigger:
        case mi::StopCause::WatchpointScope:
            why = StopWhy::Watchpoint;
            break;
        case mi::StopCause::EndSteppingRange:
        case mi::StopCause::FunctionFinished:
        case mi::StopCause::LocationReached:
            why = StopWhy::Step;
            break;
        case mi::StopCause::SignalReceived:
            if ((event.signalName == u"SIGSTOP" || event.signalName == u"SIGINT") && m_pauseWanted) {
                why = StopWhy::Paused;
            } else {
                why = StopWhy::Signal;
                detail = QStringLiteral("%1, %2").arg(event.signalName, event.signalMeaning);
            }
            break;
        default: // see classify()
            why = m_byInstruction && m_lastResume == mi::Resume::Finish ? StopWhy::Step : StopWhy::Paused;
            break;
        }
    }
    if (m_stopsSent > 0) {
        // This stop has overtaken a pause, whose signal would abort the first function call in an expression.
        m_gdb->setSignals({{.name = QStringLiteral("SIGSTOP"), .stop = false, .pass = false}}, {});
    }
    if (InlinedStep& step = InlinedStep::of(*this); step.hasBreakpoints()) { // a Pause has made a quiet stop visible
        step.end(event, [](const mi::StopEvent&, bool) {});
    }
    m_pauseWanted = false;
    m_runToBreakpoint = 0;
    m_gdbLosses = 0;
    setPhase(RankPhase::Stopped, why, detail);
    emit stoppedNow();
}

} // namespace stopline::replay
