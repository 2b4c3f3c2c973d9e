#include "replay/debugger/session/stops/rank_targets.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/gdb/gdb_session.h"
#include "replay/debugger/job/countdown.h"
#include "replay/debugger/job/frames/own_frames.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/rewind/arrival_check.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/rewind/frame_values.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/core/core.h"

#include <QTimer>
#include <QVector>

#include <utility>

namespace stopline::replay {

namespace {

/// The threads of an OpenMP region may divide its iterations differently in a replay.
bool isInParallelRegion(const QVector<mi::Frame>& frames) {
    return std::ranges::any_of(frames, [](const mi::Frame& frame) {
        return frame.function.contains(u"._omp_fn.") || frame.function.contains(u".omp_");
    });
}

} // namespace

RankTargets::RankTargets(Core& core, const CurrentRecording& recording, const BreakpointTable& breakpoints)
    : m_ranks(core.ranks), m_rewind(core.rewind), m_builder(core, recording, breakpoints), m_job(core.job) {
    connect(&core.job, &JobScope::renewed, this, &RankTargets::checkRemembered, Qt::QueuedConnection);
}

void RankTargets::remember(RankProcess* rank) {
    if (m_rewind.moving()) {
        return; // on its way, where it stops again and again: what it comes to is noted when all are there
    }
    const RankView& view = rank->view();
    addRanks();
    Target& target = m_targets[std::size_t(rank->rank().value())];
    // An end by a signal is the signal's stop and one step more; it runs to its end again.
    const bool exited = view.phase == RankPhase::Exited;
    target = {view.place, exited ? Mark{.kind = Mark::Kind::Exit} : m_builder.atStop(*rank, target), view.why,
              newStopNumber()};
    keepStarted(target);
    if (target.mark.kind == Mark::Kind::Code) {
        m_job->remembering[rank->rank()] = {rank, target.stop};
    } else {
        m_job->remembering.erase(rank->rank());
    }
}

void RankTargets::rememberArrival(RankProcess* rank, const RankArrival& arrival) {
    if (!arrival.exact) {
        remember(rank);
        return;
    }
    addRanks();
    Target& target = m_targets[std::size_t(rank->rank().value())] = arrival.target;
    target.alone = false;
    if (rank->stopped()) {
        m_builder.adopt(*rank, target.mark);
    }
    if (target.mark.isSought() && target.mark.stops.back().depth == 0) { // a re-execution needs the details
        m_job->remembering[rank->rank()] = {rank, target.stop};
    } else if (target.mark.kind == Mark::Kind::Event && rank->view().why != StopWhy::Stopline) {
        target.why = rank->view().why; // not every hold is a stopline of the user's
    }
    keepStarted(target);
    emit arrived(rank->rank(), target);
}

void RankTargets::noteAssignment(RankId rank, int number, bool live) {
    Target& target = m_targets.at(std::size_t(rank.value()));
    STOPLINE_ASSERT(target.mark.kind == Mark::Kind::Code, "only a stop in code is named by its assignment");
    if (live) {
        target.mark.stops.back().assignedStop = target.stop;
    }
    if (number != 0) {
        target.mark.stops.detachBack().assignment = number;
        m_job->remembering.erase(rank); // the values may just have changed
        checkRemembered();
    }
}

void RankTargets::askDetails() {
    std::erase_if(m_job->remembering,
                  [](const auto& one) { // gone with its job, or not worth the start of a gdb
                      return one.second.rank == nullptr || one.second.rank->gdbDeferred();
                  });
    for (auto& [index, one] : m_job->remembering) {
        if (!std::exchange(one.asked, true)) {
            askDetailsOf(one.rank, one.stop);
        }
    }
}

void RankTargets::refresh(std::function<void()> then) {
    constexpr int kLongestMs = 3000;
    const auto call = [once = std::make_shared<std::function<void()>>(std::move(then))] {
        if (auto now = std::exchange(*once, {})) {
            now();
        }
    };
    const Countdown one([this, call] {
        askDetails();
        m_whenRemembered.push_back(call);
        m_job->remembering.empty() ? checkRemembered() : QTimer::singleShot(kLongestMs, this, call);
    });
    for (RankProcess* rank : m_ranks.processes()) {
        if (rank->view().phase == RankPhase::Running) {
            one.begin();
            rank->look(one);
        }
    }
    one();
}

void RankTargets::leaveProcess(RankId rank) {
    m_job->remembering.erase(rank);
    QMetaObject::invokeMethod(
        this, [this] { checkRemembered(); }, Qt::QueuedConnection);
}

void RankTargets::clear() {
    m_targets.assign(std::size_t(m_ranks.count()), {});
}

void RankTargets::addRanks() {
    m_targets.resize(std::size_t(m_ranks.count()));
}

Target* RankTargets::awaitingDetails(RankId rank, quint64 stop) {
    const auto index = std::size_t(rank.value());
    const bool awaits = m_job->remembering.contains(rank) && index < m_targets.size();
    return awaits && m_targets[index].stop == stop ? &m_targets[index] : nullptr;
}

void RankTargets::askDetailsOf(RankProcess* process, quint64 number) {
    const RankId rank = process->rank();
    const auto done = [this, rank, number](const FrameValues& values) {
        if (Target* target = awaitingDetails(rank, number); target != nullptr && !values.empty()) {
            target->mark.stops.back().values = values;
        }
        if (m_job->remembering.contains(rank) && m_job->remembering[rank].stop == number) {
            m_job->remembering.erase(rank);
            checkRemembered();
        }
    };
    process->gdb()->stack(process->thread(), 256, [=, this](const Result<QVector<mi::Frame>>& frames) {
        Target* target = awaitingDetails(rank, number);
        if (!frames || target == nullptr) {
            done({});
            return;
        }
        seek::Stop& stop = target->mark.stops.back();
        if (target->why != StopWhy::Breakpoint && !stop.python.present && isBesideEvent(frames.value())) {
            target->mark.kind = Mark::Kind::Event;
            keepStarted(*target);
            done({});
            return;
        }
        stop.depth = depthOf(frames.value());
        // main begins once, with variables that hold anything.
        const bool unique = stop.python.present || target->why == StopWhy::Start ||
                            (stop.counted && !isInParallelRegion(frames.value()));
        unique ? done({}) : readFrameValues(process, frames.value(), done);
    });
}

void RankTargets::checkRemembered() {
    if (m_job->remembering.empty()) {
        for (const auto& then : std::exchange(m_whenRemembered, {})) {
            then();
        }
    }
}

} // namespace stopline::replay
