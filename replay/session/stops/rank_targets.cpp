#include "replay/session/stops/rank_targets.h"

#include "gdbmi/gdb/gdb_session.h"
#include "replay/describe/signals.h"
#include "replay/job/countdown.h"
#include "replay/job/python_frames.h"
#include "replay/job/rank_table.h"
#include "replay/job/rank_view.h"
#include "replay/rewind/cuts.h"
#include "replay/rewind/frame_values.h"
#include "replay/rewind/rewind_control.h"
#include "replay/session/core/core.h"
#include "replay/session/stops/breakpoint_table.h"

#include <QTimer>
#include <QVector>

#include <utility>

namespace stopline::replay {

RankTargets::RankTargets(Core& core, const BreakpointTable& breakpoints)
    : m_ranks(core.ranks), m_rewind(core.rewind), m_breakpoints(breakpoints), m_job(core.job) {
    connect(&core.job, &JobScope::renewed, this, &RankTargets::checkRemembered, Qt::QueuedConnection);
}

void RankTargets::remember(RankProcess* rank) {
    if (m_rewind.moving()) {
        return; // on its way, where it stops again and again: what it comes to is noted when all are there
    }
    const RankView& view = rank->view();
    if (m_targets.size() != std::size_t(m_ranks.count())) {
        m_targets.assign(std::size_t(m_ranks.count()), {});
    }
    const auto index = std::size_t(rank->rank().value());
    Target target;
    target.place = view.place;
    target.why = view.why;
    target.stop = newStopNumber();
    if (view.phase == RankPhase::Exited) {
        // An end by a signal is the signal's stop and one step more; it runs to its end again.
        target.runOn.kind = RunOn::Kind::Exit;
        m_targets[index] = target;
        return;
    }
    switch (view.why) {
    case StopWhy::Signal:
        if (const int signal = signalOfName(rank->lastStop().signalName); signal < 0 || isOwnFault(signal)) {
            target.runOn.kind = RunOn::Kind::Signal;
            break;
        }
        [[fallthrough]]; // it came from outside, and will not come again: as a pause
    case StopWhy::Abort:
    case StopWhy::MpiError:
    case StopWhy::ExitNoFinalize:
        target.runOn.kind = RunOn::Kind::Abort;
        break;
    case StopWhy::Paused:
    case StopWhy::Breakpoint:
    case StopWhy::Watchpoint:
    case StopWhy::Step:
    case StopWhy::Start:
        if (view.insideMpi) {
            target.runOn.kind = RunOn::Kind::Inside;
            break;
        }
        if (rank->stopAddress() == 0) {
            break; // where it was joined, before anything of the program has run
        }
        target.runOn.kind = RunOn::Kind::Address;
        target.runOn.address = rank->stopAddress();
        if (const QString route = pythonRouteOf(*rank); !route.isEmpty()) {
            target.runOn.condition = route;
            target.runOn.counted = routeHasHops(route);
            break;
        }
        target.runOn.condition = m_breakpoints.conditionHit(rank);
        target.runOn.counted = m_breakpoints.allVisitsWereStops(rank);
        target.runOn.ordinal = ++m_job->visits[visitOf(int(index), target)];
        break;
    default:
        break;
    }
    keepStarted(target);
    m_targets[index] = target;
    if (m_breakpoints.skipsHits(rank)) {
        target.why = StopWhy::Paused; // as after a pause, the number of passes is unknown
    }
    emit remembered(rank->rank(), target, false);
    if (target.runOn.kind == RunOn::Kind::Address) {
        m_job->remembering[int(index)] = {rank, ++m_rememberSerial, false};
    } else {
        m_job->remembering.erase(int(index));
    }
}

void RankTargets::rememberArrival(RankProcess* rank, const RankArrival& arrival) {
    const auto index = std::size_t(rank->rank().value());
    const Target& target = arrival.target;
    if (m_targets.size() != std::size_t(m_ranks.count())) {
        m_targets.assign(std::size_t(m_ranks.count()), {});
    }
    if (target.runOn.kind == RunOn::Kind::Address && arrival.passes > 0) {
        m_job->visits[visitOf(int(index), target)] = arrival.passes;
    }
    if (!arrival.exact) {
        remember(rank);
        return;
    }
    m_targets[index] = target;
    m_targets[index].alone = false;
    if (target.runOn.kind == RunOn::Kind::Address) {
        m_targets[index].runOn.ordinal = arrival.passes;
        if (const QString route = pythonRouteOf(*rank);
            !route.isEmpty() && target.runOn.condition.isEmpty()) {
            m_targets[index].runOn.condition = route;
        }
        if (target.sought && target.runOn.depth == 0) { // a re-execution finds it by these details
            m_job->remembering[int(index)] = {rank, ++m_rememberSerial, false};
        }
    } else if (target.runOn.kind == RunOn::Kind::None && rank->view().why != StopWhy::Stopline) {
        m_targets[index].why =
            rank->view().why; // else what it stood there for: not every hold is a stopline of the user's
    }
    keepStarted(m_targets[index]);
    emit remembered(rank->rank(), m_targets[index], true);
}

void RankTargets::identifyBy(RankId rank, const QString& condition) {
    RunOn& runOn = m_targets.at(std::size_t(rank.value())).runOn;
    runOn.condition = condition;
    runOn.ordinal = 1;
    runOn.values.clear();
    m_job->remembering.erase(rank.value());
    checkRemembered();
}

void RankTargets::askDetails() {
    std::erase_if(m_job->remembering,
                  [](const auto& one) { // gone with its job, or not worth the start of a gdb
                      return one.second.rank == nullptr || one.second.rank->gdbDeferred();
                  });
    std::vector<std::pair<std::size_t, Remembering>> fresh; // an answer may take an entry out of the list
    for (auto& [index, one] : m_job->remembering) {
        if (!std::exchange(one.asked, true)) {
            fresh.emplace_back(std::size_t(index), one);
        }
    }
    for (const auto& [index, one] : fresh) {
        askPlaceOf(one.rank, index, one.serial);
    }
}

void RankTargets::refresh(std::function<void()> then) {
    const Countdown one([this, next = std::move(then)] { onceRemembered(next); });
    for (RankProcess* rank : m_ranks.processes()) {
        if (rank->view().phase == RankPhase::Running) {
            one.begin();
            rank->look(one);
        }
    }
    one();
}

void RankTargets::leaveProcess(RankId rank) {
    std::erase_if(m_job->visits,
                  [rank](const auto& visit) { return std::get<0>(visit.first) == rank.value(); });
    m_job->remembering.erase(rank.value());
    QMetaObject::invokeMethod(
        this, [this] { checkRemembered(); }, Qt::QueuedConnection);
}

void RankTargets::clear() {
    m_targets.assign(std::size_t(m_ranks.count()), {});
}

void RankTargets::addRanks() {
    m_targets.resize(std::size_t(m_ranks.count()));
}

RankTargets::Visit RankTargets::visitOf(int rank, const Target& target) {
    return {rank, target.place.event.value(), target.runOn.address, target.runOn.condition};
}

void RankTargets::askPlaceOf(RankProcess* rank, std::size_t index, int serial) {
    const auto done = [this, index, serial] {
        if (const auto it = m_job->remembering.find(int(index));
            it != m_job->remembering.end() && it->second.serial == serial) {
            m_job->remembering.erase(it);
            checkRemembered();
        }
    };
    const auto current = [this, index, serial] {
        const auto it = m_job->remembering.find(int(index));
        return it != m_job->remembering.end() && it->second.serial == serial && index < m_targets.size();
    };
    rank->gdb()->stack(rank->thread(), 256,
                       [this, index, done, current,
                        guarded = QPointer<RankProcess>(rank)](Result<QVector<mi::Frame>> frames) {
                           if (!guarded || !frames || !current()) {
                               done();
                               return;
                           }
                           RunOn& runOn = m_targets[index].runOn;
                           const bool atPythonLine = isPythonRoute(runOn.condition);
                           if (m_targets[index].why != StopWhy::Breakpoint && !atPythonLine &&
                               frames.value().value(0).from.section(u'/', -1).startsWith(u"libstopline-")) {
                               // Paused between the library's event and the program: where exactly differs
                               // from run to run.
                               runOn = {};
                               keepStarted(m_targets[index]);
                               done();
                               return;
                           }
                           runOn.depth = int(frames.value().size());
                           emit depthFound(guarded->rank(), runOn.depth);
                           if (atPythonLine || m_targets[index].why == StopWhy::Start ||
                               m_breakpoints.allVisitsWereStops(guarded)) {
                               done(); // main begins once, with variables that hold anything; of stops, their
                                       // number says which one it was
                               return;
                           }
                           readFrameValues(guarded, frames.value(),
                                           [this, index, done, current](const FrameValues& values) {
                                               if (current()) {
                                                   m_targets[index].runOn.values = values;
                                               }
                                               done();
                                           });
                       });
}

void RankTargets::onceRemembered(std::function<void()> then) {
    constexpr int kLongestMs = 3000;
    askDetails();
    if (m_job->remembering.empty()) {
        then();
        return;
    }
    auto once = std::make_shared<std::function<void()>>(std::move(then));
    const auto call = [once] {
        if (auto now = std::exchange(*once, {})) {
            now();
        }
    };
    m_whenRemembered.push_back(call);
    QTimer::singleShot(kLongestMs, this, call);
}

void RankTargets::checkRemembered() {
    if (m_job->remembering.empty()) {
        for (const auto& then : std::exchange(m_whenRemembered, {})) {
            then();
        }
    }
}

} // namespace stopline::replay
