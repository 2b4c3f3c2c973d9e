#include "replay/session/search/stop_trails.h"

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/describe/signals.h"
#include "replay/job/deferred_gdb.h"
#include "replay/job/python_frames.h"
#include "replay/job/rank_table.h"
#include "replay/reverse/origin_chain.h"
#include "replay/reverse/seek_client.h"
#include "replay/rewind/past_processes.h"
#include "replay/rewind/rewind_control.h"
#include "replay/session/core/core.h"
#include "replay/session/record/current_recording.h"
#include "replay/session/record/record_system.h"
#include "replay/session/stops/breakpoint_table.h"
#include "replay/session/stops/rank_targets.h"
#include "replay/session/stops/stop_system.h"

#include <QJsonArray>
#include <QScopeGuard>

namespace stopline::replay {

namespace {

void appendCells(std::vector<seek::Cell>& cells, const QJsonValue& json) {
    for (const QJsonValue cell : json.toArray()) {
        cells.push_back(Scalar::fromJson(cell).cell);
    }
}

/// Until its gdb comes, such a process holds inside the library although its place is between calls.
bool awaitsItsAddress(const RankProcess& process) {
    const DeferredGdb* deferred = DeferredGdb::of(*process.gdb());
    return deferred != nullptr && deferred->stopAddress() != 0;
}

} // namespace

StopTrails::StopTrails(Core& core, RecordSystem& record, StopSystem& stops)
    : m_ranks(core.ranks), m_rewind(core.rewind), m_pasts(core.pasts), m_recording(record.recording),
      m_breakpoints(stops.breakpoints), m_job(core.job) {
    connect(&stops.targets, &RankTargets::remembered, this, &StopTrails::onRemembered);
    core.pasts.setCheckpointProvider(std::bind_front(&StopTrails::provideCheckpoint, this));
}

void StopTrails::noteAssignment(RankId rank, quint64 stop) {
    if (const auto current = m_job->current.find(rank); current != m_job->current.end()) {
        current->second->clue.assignedStop = stop;
    }
}

void StopTrails::onRemembered(RankId rank, const Target& target, bool byRewind) {
    RankProcess* process = m_ranks.current(rank);
    if (m_pasts.settings().mode == RewindMode::Rerun || m_ranks.isExternal() || process == nullptr ||
        !process->stopped()) {
        return;
    }
    const auto noteLive = qScopeGuard([&] {
        if (process == m_ranks.live(rank)) {
            m_job->live[rank] = m_job->current[rank];
        }
    });
    const agent::ReplayStatus& status = process->link()->status().replay;
    if ((!status.inCall || awaitsItsAddress(*process)) && m_job->numbered.contains(target.stop)) {
        m_job->current[rank] = m_job->numbered[target.stop];
        return;
    }
    Stop& stop = m_job->stops->emplace_back(Stop{nullptr, {status.calls}});
    const Stop* previous = std::exchange(m_job->current[rank], &stop);
    const StopWhy why = process->view().why;
    const QString signal = process->lastStop().signalName;
    if (status.inCall) {
        stop.known = momentInCall(*process);
        return;
    }
    if (process->lastStop().frame.function == u"stopline_python_uncaught") {
        stop.known = stop.known.then(seek::Trigger::code(process->stopAddress()));
        return;
    }
    if (isPythonRoute(target.runOn.condition)) {
        stop.clue = {
            process->stopAddress(), 0, false, {{0, bytesOfRoute(target.runOn.condition).toStdString()}}};
        m_job->numbered[target.stop] = &stop;
        return;
    }
    if (why == StopWhy::Signal ? isOwnFault(signalOfName(signal)) : stoppedByFailure(process->view())) {
        stop.known = seek::Moment::endOf(status.calls);
        stop.crashed = why == StopWhy::Signal && signal != u"SIGABRT";
        return;
    }
    const bool follows = !byRewind && m_rewind.state() != RewindControl::State::Arriving;
    if (follows && previous != nullptr && previous->known.calls == status.calls &&
        !previous->known.endsWith(seek::Trigger::Kind::End)) {
        stop.previous = previous;
        stop.known = previous->known;
    }
    stop.clue.pc = process->stopAddress();
    const mi::StopCause cause = process->lastStop().cause;
    stop.broken =
        stop.clue.pc != 0 && (!follows || process->thread() != 1 || cause == mi::StopCause::SignalReceived ||
                              cause == mi::StopCause::WatchpointScope);
    if (stop.clue.pc != 0 && !stop.broken) {
        collectClue(*process, stop);
    }
    if (target.stop != 0) {
        m_job->numbered[target.stop] = &stop;
    }
}

/// A live rank that is held at the end of a call has not logged the call yet, so no replay gets past it.
seek::Moment StopTrails::momentInCall(const RankProcess& rank) const {
    const quint64 calls = rank.link()->status().replay.calls;
    const EventIndex event = rank.view().place.event;
    const Timeline& timeline = m_recording.timeline();
    const agent::AgentLink& live = *m_ranks.live(rank.rank())->link();
    if (!rank.view().past || event > timeline.lastEvent(rank.rank()) ||
        event < timeline.firstEvent(rank.rank()) || timeline.isBegin(rank.rank(), event) ||
        !timeline.details(rank.rank(), timeline.eventDetails(rank.rank(), event)).flag) {
        return seek::Moment::endOf(calls);
    }
    if (rank.link()->status().replay.way == agent::PastWay::Call && rank.view().why != StopWhy::Stopline) {
        return seek::Moment::endOf(calls); // in a call without events
    }
    const bool counted =
        std::ranges::any_of(live.rewindState().checkpoints, [&](const trace::CheckpointInfo& one) {
            return one.kind == trace::CheckpointKind::AtEvent && one.event == event.value() &&
                   one.position.calls == calls;
        });
    return rank.link()->status().inHold ? seek::Moment{calls + (counted ? 0 : 1)}
                                        : seek::Moment::endOf(calls);
}

void StopTrails::collectClue(RankProcess& rank, Stop& stop) {
    const auto expect = [this, &stop](auto take) {
        ++stop.unanswered;
        return [stops = m_job->stops, &stop, take](const auto& answer) {
            if (answer) {
                --stop.unanswered;
                take(stop.clue, answer.value());
            }
        };
    };
    mi::GdbSession& gdb = *rank.gdb();
    gdb.readNumber(QStringLiteral("$sp"), 1, 0, expect([](seek::Clue& clue, quint64 sp) { clue.sp = sp; }));
    for (const BreakpointTable::Inserted& one : m_breakpoints.insertedIn(&rank)) {
        if (!one.stopped || one.spec.kind == BreakpointKind::Mpi) { // a segment has one MPI call
            continue;
        }
        stop.broken = one.missesHits || (one.spec.kind == BreakpointKind::Watch && one.memory.bytes == 0);
        if (one.spec.kind == BreakpointKind::Watch && !stop.broken) {
            stop.clue.watched = true;
            mi::readMemory(gdb, one.memory.address, one.memory.bytes,
                           expect([address = one.memory.address](seek::Clue& clue, const QByteArray& bytes) {
                               clue.cells.insert(clue.cells.begin(), {address, bytes.toStdString()});
                           }));
        }
        if (!one.spec.condition.isEmpty() && !stop.broken) {
            mi::callHelper(
                gdb, {1, 0}, "reverse.condition_cells", {one.spec.condition},
                expect([](seek::Clue& clue, const QJsonValue& cells) { appendCells(clue.cells, cells); }));
        }
        return;
    }
}

seek::Trail StopTrails::trailTo(const Stop& stop) {
    seek::Trail trail{stop.known};
    trail.crashed = stop.crashed;
    for (const Stop* one = &stop; one != nullptr && one->clue.pc != 0; one = one->previous) {
        trail.broken = trail.broken || one->broken || one->unanswered > 0;
        trail.clues.push_back(one->clue);
    }
    std::ranges::reverse(trail.clues);
    return trail;
}

void StopTrails::trailOf(RankProcess* rank, const ResultHandler<seek::Trail>& handler) const {
    const auto found = m_job->current.find(rank->rank());
    if (found == m_job->current.end()) {
        handler(Error{ErrorCode::Unavailable, rankSentence(rank->rank(), "has not run yet")});
    } else {
        describe(rank, *found->second, handler);
    }
}

void StopTrails::liveTrailOf(RankProcess* live, const ResultHandler<seek::Trail>& handler) const {
    const auto found = m_job->live.find(live->rank());
    if (found == m_job->live.end() || !live->stopped()) {
        handler(seek::Trail{{UINT64_MAX}});
    } else {
        describe(live, *found->second, handler);
    }
}

void StopTrails::describe(RankProcess* rank, const Stop& at,
                          const ResultHandler<seek::Trail>& handler) const {
    if (at.clue.pc == 0 && !at.crashed) {
        handler(trailTo(at));
    } else { // the answers for the clue come first
        mi::callHelper(*rank->gdb(), {std::max(rank->lastStop().threadId, 1), 0}, "reverse.state", {},
                       [stops = m_job->stops, stop = &at, pc = at.crashed ? rank->stopAddress() : at.clue.pc,
                        handler](const Result<QJsonValue>& state) {
                           constexpr std::size_t kStackPointer = 7;
                           if (!state) {
                               handler(state.error());
                               return;
                           }
                           seek::Trail trail = trailTo(*stop);
                           for (const QJsonValue word : state.value()[u"registers"].toArray()) {
                               trail.registers.push_back(word.toString().toULongLong(nullptr, 16));
                           }
                           trail.state = {pc, trail.registers.at(kStackPointer)};
                           appendCells(trail.state.cells, state.value()[u"cells"]);
                           trail.thread = quint64(state.value()[u"thread"].toInteger());
                           handler(trail);
                       });
    }
}

Target StopTrails::targetOf(const seek::Spot& spot, StopWhy why) {
    Target target{{EventIndex(spot.event), false}, {}};
    if (spot.pc != 0) {
        target.runOn.kind = RunOn::Kind::Address;
        target.runOn.address = spot.pc;
        target.why = why;
        target.stop = newStopNumber();
        target.sought = m_job->used = true;
        m_job->numbered[target.stop] = &m_job->stops->emplace_back(Stop{nullptr, spot.moment});
    }
    return target;
}

/// Reverse steps push the checkpoints of earlier stops out, so those are restored by the seeker too.
void StopTrails::provideCheckpoint(RankId rank, const Target& target,
                                   const std::function<void(const QString&)>& done) const {
    RankProcess& live = *m_ranks.live(rank);
    const auto found = m_job->numbered.find(target.stop);
    const bool kept = std::ranges::count(live.link()->rewindState().checkpoints, target.stop,
                                         &trace::CheckpointInfo::stop) != 0;
    if (!m_job->used || kept || found == m_job->numbered.end() || target.runOn.kind != RunOn::Kind::Address ||
        trailTo(*found->second).broken) {
        done({});
        return;
    }
    seek::Query query{seek::Query::Kind::Checkpoint, {}, trailTo(*found->second)};
    query.stop = target.stop;
    SeekClient::of(live).ask(query, [rank, done](const seek::Answer& answer) {
        done(answer.error.empty() ? QString() : rankSentence(rank, answer.error));
    });
}

} // namespace stopline::replay
