#include "replay/debugger/session/stops/mark_builder.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/gdb/gdb_requests.h"
#include "replay/debugger/chains/origin_chain.h"
#include "replay/debugger/job/agent_tracer.h"
#include "replay/debugger/job/deferred_gdb.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/rewind/arrival_check.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/stops/breakpoint_table.h"
#include "replay/model/describe/signals.h"
#include "tracelib/format/control/rest_control.h"

namespace stopline::replay {

namespace {

/// A breakpoint or a step has stopped a thread in the program's own code.
bool hasStoppedInProgram(const RankProcess& rank) {
    const StopWhy why = rank.view().why;
    const mi::Frame& top = rank.lastStop().frame;
    return (why == StopWhy::Breakpoint || why == StopWhy::Watchpoint || why == StopWhy::Step ||
            why == StopWhy::Start) &&
           (rank.view().userFrame == 0 || (top.line > 0 && !isLibraryFrame(top)));
}

Mark::Kind markKindOf(const RankProcess& rank) {
    using enum Mark::Kind;
    const StopWhy why = rank.view().why;
    if (stoppedByFailure(rank.view())) {
        const int signal = signalOfName(rank.lastStop().signalName);
        return why == StopWhy::Signal && (signal < 0 || isOwnFault(signal)) ? Signal : Abort;
    }
    if (why != StopWhy::Paused && why != StopWhy::Breakpoint && why != StopWhy::Watchpoint &&
        why != StopWhy::Step && why != StopWhy::Start) {
        return Event;
    }
    // The call in progress may be another thread's. Only the data log tells whether the main thread is in
    // one.
    const agent::ReplayStatus& status = rank.link()->status().replay;
    const bool isOthers = hasStoppedInProgram(rank) && status.calls != 0 && !status.inCall;
    // Without an address, gdb has just joined it and nothing of the program has run.
    if (rank.view().insideMpi && !isOthers) {
        return Inside;
    }
    return rank.stopAddress() != 0 ? Code : Event;
}

/// Step Into enters an inlined call without executing anything, so its stop is no further visit.
bool hasEnteredInlinedCall(RankProcess& rank, const seek::Stop& before, const seek::Stop& now) {
    return rank.view().why == StopWhy::Step && rank.lastStop().breakpoints.isEmpty() &&
           rank.statements().step() == mi::Resume::Step && !now.python.present && before.pc == now.pc &&
           before.thread.pointer == now.thread.pointer && before.line != now.line;
}

/// Of the thread that has stopped the rank.
void readStopState(RankProcess& rank, const mi::GdbSession::Handler<seek::StopState>& handler) {
    using trace::ThreadPhase;
    const QJsonArray offsets{int{offsetof(ThreadPhase, birth)}, int{offsetof(ThreadPhase, barriers)},
                             int{offsetof(ThreadPhase, regions)}, int{offsetof(ThreadPhase, regionsOfTeam)}};
    const auto take = [handler](const Result<QJsonValue>& answer) {
        if (!answer) {
            handler(answer.error());
            return;
        }
        const QJsonValue& json = answer.value();
        seek::StopState state{.frame = Scalar::fromJson(json[u"frame"][0]).cell};
        for (const QJsonValue word : json[u"registers"].toArray()) {
            state.registers.push_back(word.toString().toULongLong(nullptr, 16));
        }
        for (const QJsonValue cell : json[u"variables"].toArray()) {
            state.variables.push_back(Scalar::fromJson(cell).cell);
        }
        for (const QJsonValue cell : json[u"counters"].toArray()) {
            state.counters.push_back(Scalar::fromJson(cell).cell);
        }
        handler(state);
    };
    mi::callHelper(*rank.gdb(), {std::max(rank.lastStop().threadId, 1), 0}, "reverse.state",
                   {QJsonValue(offsets)}, take);
}

} // namespace

Mark MarkBuilder::atStop(RankProcess& rank, const Target& before) const {
    const bool strayed = m_core.rewind.state() == RewindControl::State::Arriving; // it has missed its target
    const bool continues =
        !strayed && before.mark.job == m_core.job.serial() && before.place.event == rank.view().place.event;
    Mark mark = continues ? before.mark : Mark();
    mark.kind = markKindOf(rank);
    seek::Stop stop = rank.observedStop();
    if (continues && mark.kind == Mark::Kind::Code && before.mark.kind == mark.kind &&
        hasEnteredInlinedCall(rank, mark.stops.back(), stop)) {
        mark.stops.detachBack().line = stop.line;
        return mark;
    }
    const mi::StopCause cause = rank.lastStop().cause;
    stop.first =
        !strayed && cause != mi::StopCause::SignalReceived && cause != mi::StopCause::WatchpointScope;
    stop.inCall = mark.kind == Mark::Kind::Event || mark.kind == Mark::Kind::Inside;
    if (stop.python.present) {
        stop.counted = !stop.python.hops.empty();
    } else if (mark.kind == Mark::Kind::Code) {
        stop.condition = m_breakpoints.conditionHit(&rank).toStdString();
        stop.counted = m_breakpoints.allVisitsWereStops(&rank);
        const auto first = std::reverse_iterator(mark.stops.begin());
        const auto last = std::find_if(std::reverse_iterator(mark.stops.end()), first,
                                       std::bind_front(&seek::Stop::countsWith, &stop));
        stop.ordinal = last != first ? last->ordinal + 1 : 1;
    }
    mark.stops.emplace_back(std::move(stop));
    anchor(rank, mark, continues);
    addCauseOfStop(rank, mark);
    return mark;
}

void MarkBuilder::adopt(const RankProcess& rank, Mark& mark) const {
    // Until its gdb comes, such a process holds inside the library although its place is between calls.
    const DeferredGdb* deferred = rank.deferredGdb();
    const bool awaitsGdb = deferred != nullptr && deferred->stopAddress() != 0;
    const bool holds = mark.kind == Mark::Kind::Code && mark.job == m_core.job.serial() &&
                       (awaitsGdb || !rank.link()->status().replay.inCall);
    const seek::Stop seen = rank.observedStop();
    if (mark.kind == Mark::Kind::Event || mark.stops.size() == 0) {
        mark.stops = {};
        mark.stops.emplace_back(seen).inCall = true;
    }
    seek::Stop& stop = mark.stops.back();
    if (!awaitsGdb && !(holds && stop.line != 0 && !mark.isSought())) {
        stop.thread = seen.thread;
        stop.line = seen.line;
        stop.python = stop.python.present ? stop.python : seen.python;
    }
    if (!holds) {
        stop.unanswered = 1; // its stack pointer and cells are those of another job
        anchor(rank, mark, false);
    }
}

void MarkBuilder::anchor(const RankProcess& rank, Mark& mark, bool continues) const {
    const agent::ReplayStatus& status = rank.link()->status().replay;
    const auto lead = [&mark](const Mark& counted, std::size_t pending) {
        mark.calls = counted.calls;
        mark.hops = counted.hops;
        mark.covered = mark.stops.size() - pending;
    };
    const QString signal = rank.lastStop().signalName;
    const bool signalled = rank.view().why == StopWhy::Signal;
    const bool logIsOver = rank.link()->rewindState().alone.ended == trace::PastEnd::Present; // at its exit
    seek::Stop& stop = mark.stops.back();
    stop.besideCall = (status.inCall || mark.kind == Mark::Kind::Inside) && stop.thread.pointer != 0 &&
                      !stop.python.present && hasStoppedInProgram(rank);
    if (status.inCall) {
        lead(hopsInCall(rank), 0);
    } else if (rank.lastStop().frame.function == u"stopline_python_uncaught") {
        lead(Mark{status.calls}.then(seek::Trigger::code(rank.stopAddress())), 0);
    } else if (signalled ? isOwnFault(signalOfName(signal)) : stoppedByFailure(rank.view()) || logIsOver) {
        lead(Mark::endOf(status.calls), 0);
        stop.faulted = signalled && signal != u"SIGABRT";
        stop.pc = rank.stopAddress();
    } else if (!continues || stop.python.present || stop.pc == 0 || mark.calls != status.calls ||
               mark.endsWith(seek::Trigger::Kind::End)) {
        lead({status.calls}, stop.pc != 0 ? 1 : 0);
    }
    mark.job = m_core.job.serial();
    mark.build = rank.view().build;
    STOPLINE_ASSERT(mark.covered <= mark.stops.size(), "hops cover only stops that the mark has");
}

/// A live rank that is held at the end of a call has not logged the call yet, so no replay gets past it.
Mark MarkBuilder::hopsInCall(const RankProcess& rank) const {
    const quint64 calls = rank.link()->status().replay.calls;
    const EventIndex event = rank.view().place.event;
    const Timeline& timeline = m_recording.timeline();
    const agent::AgentLink& live = *m_core.ranks.live(rank.rank())->link();
    const bool isLogged = rank.view().past || calls < live.rewindState().storedCalls;
    if (!isLogged || event > timeline.lastEvent(rank.rank()) || event < timeline.firstEvent(rank.rank()) ||
        timeline.isBegin(rank.rank(), event) ||
        !timeline.details(rank.rank(), timeline.eventDetails(rank.rank(), event)).flag) {
        return Mark::endOf(calls);
    }
    if (rank.link()->status().replay.way == agent::PastWay::Call && rank.view().why != StopWhy::Stopline) {
        return Mark::endOf(calls); // in a call without events
    }
    const bool counted =
        rank.view().build == 0 &&
        std::ranges::any_of(live.rewindState().checkpoints, [&](const trace::CheckpointInfo& one) {
            return one.kind == trace::CheckpointKind::AtEvent && one.event == event.value() &&
                   one.position.calls == calls;
        });
    return rank.link()->status().inHold ? Mark{calls + (counted ? 0 : 1)} : Mark::endOf(calls);
}

/// Notes what made gdb stop at this visit. The seeker's facts arrive before the rank's next stop.
void MarkBuilder::addCauseOfStop(RankProcess& rank, const Mark& mark) const {
    seek::Stop& stop = mark.stops.back();
    const auto all = m_breakpoints.insertedIn(&rank);
    const auto hit = std::ranges::find_if(all, [](const BreakpointTable::Inserted& one) {
        return one.stopped && one.spec.kind != BreakpointKind::Mpi; // a segment has one MPI call
    });
    if (hit != all.end()) {
        stop.watched = hit->spec.kind == BreakpointKind::Watch;
        stop.first = stop.first && !hit->missesHits &&
                     (stop.watched ? hit->memory.bytes != 0 : !m_breakpoints.skipsHits(&rank));
    }
    if (m_core.pasts.settings().mode == RewindMode::Rerun || m_core.ranks.isExternal() ||
        stop.python.present) {
        return;
    }
    if (stop.thread.pointer != 0 && (stop.besideCall || !mark.pending().empty()) && !rank.tracedByAgent()) {
        readStopState(rank, [stops = mark.stops](const Result<seek::StopState>& state) {
            stops.back().state = state ? state.value() : seek::StopState();
        });
    }
    if (mark.pending().empty() || !mark.isTraceable()) {
        return;
    }
    const auto expect = [&mark](auto take) {
        ++mark.stops.back().unanswered;
        return [stops = mark.stops, take](const auto& answer) {
            if (answer) {
                --stops.back().unanswered;
                take(stops.back(), answer.value());
            }
        };
    };
    if (rank.tracedByAgent() && rank.thread() == 1) { // it has hit no breakpoint
        stop.sp = rank.tracer()->stackPointer();
        return;
    }
    mi::GdbSession& gdb = *rank.gdb();
    gdb.readNumber(QStringLiteral("$sp"), 1, 0, expect([](seek::Stop& to, quint64 sp) { to.sp = sp; }));
    if (stop.watched) {
        mi::readMemory(gdb, hit->memory.address, hit->memory.bytes,
                       expect([address = hit->memory.address](seek::Stop& to, const QByteArray& bytes) {
                           to.cells.insert(to.cells.begin(), {address, bytes.toStdString()});
                       }));
    }
    if (hit != all.end() && !hit->spec.condition.isEmpty()) {
        mi::callHelper(gdb, {1, 0}, "reverse.condition_cells", {hit->spec.condition},
                       expect([](seek::Stop& to, const QJsonValue& cells) {
                           for (const QJsonValue cell : cells.toArray()) {
                               to.cells.push_back(Scalar::fromJson(cell).cell);
                           }
                       }));
    }
}

void markForQuery(RankProcess* rank, const Mark& mark, const mi::GdbSession::Handler<Mark>& handler) {
    const seek::Stop& last = mark.stops.back();
    if (mark.pending().empty() && !last.faulted && !last.besideCall) {
        const bool workerFailed =
            last.thread.pointer != 0 && (mark.kind == Mark::Kind::Signal || mark.kind == Mark::Kind::Abort);
        handler(workerFailed ? mark.trimmed()
                             : Mark{.calls = mark.calls, .hops = mark.hops, .build = mark.build});
        return;
    }
    // gdb answers in order, so the other facts of the stop are complete by then.
    readStopState(*rank, [mark, handler](const Result<seek::StopState>& state) {
        if (!state) {
            handler(state.error());
            return;
        }
        Mark full = mark.trimmed();
        full.stops.back().state = state.value();
        handler(full);
    });
}

} // namespace stopline::replay
