#include "replay/debugger/rewind/past_processes.h"

#include "replay/debugger/job/clients/rank_debug_build.h"
#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/model/describe/signals.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/host/checkpoint_policy.h"

#include <QTimer>

namespace stopline::replay {

RankArrival unrememberedStop(const RankProcess& process) {
    return {{process.view().place, {}, process.view().why, newStopNumber()}};
}

PastProcesses::PastProcesses(RankTable& ranks) : m_ranks(ranks) {
    connect(&ranks, &RankTable::currentChanged, this, [this](RankId rank, RankProcess* previous) {
        if (RankProcess* live = m_ranks.live(rank)) {
            live->debugBuild().setShown(m_ranks.current(rank)->view().build != 0);
        }
        if (previous == nullptr || !previous->view().past) {
            return;
        }
        if (process(rank) == previous) {
            m_entries.erase(rank);
        }
        previous->kill(LastSteps::Leave);
        previous->deleteLater();
    });
}

RankProcess* PastProcesses::start(RankId rank, const Target& target, const RankArrival& present,
                                  bool deferGdb) {
    agent::AgentLink* live = m_ranks.live(rank)->link();
    agent::RankConfig config;
    config.incarnation = Incarnation(0);
    auto* past = new RankProcess(
        rank, live->openPast(target.place.event, target.stop, deferGdb, target.mark.build), config, this);
    past->becomePast(target.place, target.mark.build);
    past->gdb()->setRunsPython(runsPython(*m_ranks.live(rank)->gdb()));
    if (target.mark.kind == Mark::Kind::Code) {
        past->statements().expect(target.mark.stops.back().pc, target.mark.stops.back().line);
    }
    if (deferGdb) {
        past->deferGdb(m_ranks.live(rank)->libraries());
    }
    connect(past->link(), &agent::AgentLink::statusChanged, past,
            [this, past](const agent::RankStatus& before, const agent::RankStatus& now) {
                onStatus(past, before.replay, now.replay);
            });
    connect(live, &agent::AgentLink::closed, past, [this, past] {
        endLater(past, trace::PastEnd::Failed, tr("lost its checkpoints when its job ended"));
    });
    m_entries[rank] = {past, present};
    m_ranks.enterPast(past);
    return past;
}

void PastProcesses::onStatus(RankProcess* past, const agent::ReplayStatus& before,
                             const agent::ReplayStatus& now) {
    const RankProcess* live = m_ranks.live(past->rank());
    const trace::DataLimit limit =
        live != nullptr ? live->link()->rewindState().limit : trace::DataLimit::None;
    if (now.ended != before.ended && now.ended == trace::PastEnd::Present &&
        limit != trace::DataLimit::None) {
        endLater(past, trace::PastEnd::Failed,
                 tr("%1, so its data log ends at event %2")
                     .arg(live->link()->rewindState().explain(limit))
                     .arg(past->link()->status().event.value()));
    } else if (now.ended != before.ended) {
        endLater(past, now.ended, now.why);
    } else if (now.missing != 0 && now.missing != before.missing) {
        emit contentsMissing(past->rank(), now.missing - 1);
    }
}

void PastProcesses::endLater(RankProcess* past, trace::PastEnd how, const QString& why) {
    QTimer::singleShot(0, past, [this, past, how, why] {
        if (process(past->rank()) == past) {
            emit replayEnded(past->rank(), how, tr("rank %1 %2").arg(rankText(past->rank()), why));
        }
    });
}

RankProcess* PastProcesses::process(RankId rank) const {
    const auto entry = m_entries.find(rank);
    return entry == m_entries.end() ? nullptr : entry->second.process.data();
}

const RankArrival* PastProcesses::present(RankId rank) const {
    const auto entry = m_entries.find(rank);
    return entry == m_entries.end() ? nullptr : &entry->second.present;
}

std::optional<EventIndex> PastProcesses::nearestExactEvent(RankId rank) const {
    const RankProcess* past = process(rank);
    const RankProcess* live = m_ranks.live(rank);
    if (past == nullptr || live == nullptr) {
        return std::nullopt;
    }
    const auto distance = [here = past->view().place.event.value()](std::uint64_t event) {
        return std::max(here, event) - std::min(here, event);
    };
    std::optional<EventIndex> nearest;
    for (const trace::CheckpointInfo& one : live->link()->rewindState().checkpoints) {
        const bool atCall =
            one.kind == trace::CheckpointKind::BeforeCall || one.kind == trace::CheckpointKind::AtEvent;
        const quint64 event = agent::firstReachableEvent(one);
        if (atCall && one.replayed == 0 && event > 0 &&
            (!nearest || distance(event) < distance(nearest->value()))) {
            nearest = EventIndex(event);
        }
    }
    return nearest;
}

void PastProcesses::discardChanges() {
    if (m_mustRerun) {
        distrust({}, false);
        emit changesDiscarded();
    }
}

void PastProcesses::setPresent(RankId rank, const RankArrival& present) {
    if (const auto entry = m_entries.find(rank); entry != m_entries.end()) {
        entry->second.present = present;
    }
}

QString PastProcesses::obstacle(bool upToPresent) const {
    if (m_settings.mode == RewindMode::Rerun) {
        return tr("checkpoints are switched off");
    }
    const std::vector<RankProcess*> all = m_ranks.liveProcesses();
    if (m_ranks.killed() || all.empty()) {
        return m_ranks.alive() && !m_ranks.killed() && !m_ranks.isExternal()
                   ? tr("the job is still starting")
                   : tr("there is no job with checkpoints");
    }
    for (const RankProcess* live : all) {
        const agent::RewindState& state = live->link()->rewindState();
        const RankView& view = live->view();
        if (upToPresent ? state.limit != trace::DataLimit::None : !agent::keepsHistory(state.limit)) {
            return tr("rank %1 %2").arg(rankText(live->rank()), state.explain(state.limit));
        }
        // The job could not go on from the present.
        if (!live->link()->connected() || view.phase == RankPhase::Failed ||
            (view.exitSignal != 0 && !isOwnFault(view.exitSignal))) {
            return tr("rank %1 has been killed").arg(rankText(live->rank()));
        }
        if (live->link()->status().recordingOff != 0) {
            return tr("the recording of rank %1 has ended").arg(rankText(live->rank()));
        }
        if (!m_ranks.complete() || view.phase == RankPhase::Starting) {
            return tr("the job is still starting");
        }
    }
    return m_distrust;
}

} // namespace stopline::replay
