// Stops of a rank: what gdb says of them, and what they mean to the user.
#include "replay/debugger/job/rank_process.h"

#include "gdbmi/base/processor/processor.h"
#include "replay/debugger/job/agent_tracer.h"
#include "replay/debugger/job/deferred_gdb.h"
#include "replay/debugger/job/own_breakpoints.h"
#include "replay/debugger/job/rank_pause.h"
#include "replay/debugger/job/rank_stepper.h"
#include "replay/debugger/job/wrapper_exit.h"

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
            statements().isPlain(event.frame)) {
            m_view.location = {event.frame.fullName, event.frame.line, event.frame.function, m_view.location.module};
            emit phaseChanged();
        }
        endDeferral();
        return;
    }
    const bool ourSignal = event.cause == mi::StopCause::SignalReceived && event.signalName == u"SIGSTOP";
    const bool counted = ourSignal && m_pause->takeSignal();
    if (counted && !m_pause->isWanted()) {
        resume(m_lastResume, m_lastFrame); // left over from a pause that another stop has overtaken
        return;
    }
    const bool goesOn = (ourSignal && m_pause->isHidden()) || event.cause == mi::StopCause::SolibEvent ||
                        event.cause == mi::StopCause::Fork;
    if (m_stepper->hasBreakpoints() && !goesOn) {
        if (counted) {
            m_pause->expectSignal(); // this stop comes here again
        }
        m_stepper->stopAtBreakpoints(event);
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
    if (m_stepper->isFinishingCall() && finished) {
        m_stepper->continueAfterCall(m_lastStop.frame, [this] {
            m_lastStop.cause = mi::StopCause::EndSteppingRange;
            afterStop();
        });
        return;
    }
    if (event.cause == mi::StopCause::Exec) {
        onExec(event.newProgram);
        return;
    }
    const bool ourSignal = event.cause == mi::StopCause::SignalReceived &&
                           (event.signalName == u"SIGSTOP" || (event.signalName == u"SIGINT" && pausing()));
    if (ourSignal && m_pause->isHidden()) {
        m_view.phase = RankPhase::Stopped; // seen by nobody: no signal
        m_view.why = StopWhy::Paused;
        afterStop();
        return;
    }
    m_stepper->dropPlan();
    if (m_wrapperExit->isUnderWay()) {
        m_lastStop = m_wrapperExit->end(event);
    } else if (ourSignal && pausing()) {
        m_wrapperExit->begin();
        return;
    }
    afterStop();
}

/// The process goes on with another program: what was set at addresses of the old one must go before it can.
void RankProcess::onExec(const QString& path) {
    m_stepper->dropPlan();
    m_rejoinWanted = true;
    emit programReplaced(path, m_view.place.event.value() > 0);
    m_breakpoints->unwatchStopFunction([this] { resume(mi::Resume::Continue); });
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
    m_breakpoints->watchStopFunction([this] {
        if (!ended()) {
            emit rejoined();
            m_link->openGate();
        }
    });
}

void RankProcess::afterStop() {
    if (m_pause->isForWork()) {
        const bool visible = !(m_lastStop.cause == mi::StopCause::SignalReceived && m_lastStop.signalName == u"SIGSTOP") ||
                             pausing();
        m_pause->doWork([this, visible] {
            if (visible || pausing()) {
                afterStop();
            } else {
                m_view.phase = RankPhase::Running;
                m_view.why = StopWhy::None;
                resume(m_lastResume, m_lastFrame);
                emit phaseChanged(); // a wait for a running rank may have seen the stop
            }
        });
        return;
    }
    const mi::StopEvent& event = m_lastStop;
    if (event.cause == mi::StopCause::EndSteppingRange && !pausing() && m_stepper->continueToStatement(event.frame)) {
        return;
    }
    if (event.cause == mi::StopCause::SignalReceived && event.signalName == u"SIGSTOP" && pausing() &&
        m_link->status().state == trace::RankState::Arrived) {
        // It has come to hold just before: its stop function is a better place than the middle of its waiting.
        m_link->release();
        m_view.phase = RankPhase::Running;
        resume(mi::Resume::Continue);
        return;
    }
    StopWhy why = StopWhy::Paused;
    QString detail;
    if (const std::optional<OwnBreakpoints::Reason> own = m_breakpoints->reasonOf(event)) {
        why = own->why;
        detail = own->detail;
    } else {
        switch (event.cause) {
        case mi::StopCause::BreakpointHit:
            why = StopWhy::Breakpoint;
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
            if ((event.signalName == u"SIGSTOP" || event.signalName == u"SIGINT") && pausing()) {
                why = StopWhy::Paused;
            } else {
                why = StopWhy::Signal;
                detail = QStringLiteral("%1, %2").arg(event.signalName, event.signalMeaning);
            }
            break;
        default: // see classify()
            why = m_stepper->isByInstruction() && m_lastResume == mi::Resume::Finish ? StopWhy::Step : StopWhy::Paused;
            break;
        }
    }
    if (m_pause->hasSignal()) {
        // This stop has overtaken a pause, whose signal would abort the first function call in an expression.
        m_gdb->setSignals({{.name = QStringLiteral("SIGSTOP"), .stop = false, .pass = false}}, {});
    }
    m_stepper->removeBreakpoints(event); // a Pause has made a quiet stop visible
    m_pause->endForUser();
    m_breakpoints->setDestination(0);
    m_gdbLosses = 0;
    setPhase(RankPhase::Stopped, why, detail, why == StopWhy::Signal ? event.signalName : QString());
    emit stoppedNow();
}

} // namespace stopline::replay
