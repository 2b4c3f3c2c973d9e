#include "replay/debugger/session/record/trace_follower.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_turns.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/gathered_signals.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/departure_monitor.h"
#include "replay/debugger/session/record/partial_loader.h"
#include "replay/debugger/session/record/trace_intake.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace stopline::replay {

namespace {

constexpr std::chrono::milliseconds kTurn{10}; ///< of the event loop that reading takes at once
constexpr auto kRest = 4 * kTurn; ///< after a turn that nobody waits for: the ranks may need this core
constexpr int kTellMs = 250;      ///< between two looks at a timeline that is still being read

} // namespace

TraceFollower::TraceFollower(Core& core, const CurrentRecording& recording, DepartureMonitor& departures,
                             TraceIntake& intake, PartialLoader& loader)
    : m_events(core.events), m_gathered(core.gathered), m_ranks(core.ranks), m_rewind(core.rewind),
      m_recording(recording), m_departures(departures), m_intake(intake), m_loader(loader) {
    connect(&loader, &PartialLoader::idle, this, &TraceFollower::takeSoon);
    connect(&m_timer, &QTimer::timeout, this, &TraceFollower::tick);
    m_rest.setSingleShot(true);
    connect(&m_rest, &QTimer::timeout, this, &TraceFollower::takeSoon);
}

void TraceFollower::setOn(bool on) {
    m_on = on;
    setTimer();
    if (on) {
        tick();
    }
}

void TraceFollower::setComparing(bool on) {
    m_comparing = on;
    setTimer();
}

void TraceFollower::setWatching(bool on) {
    m_watching = on;
    setTimer();
}

bool TraceFollower::postpones(std::function<void()> request) {
    if (!m_loader.isBusy() && m_postponed.empty()) {
        return false;
    }
    m_postponed.push_back(std::move(request));
    return true;
}

void TraceFollower::refresh(std::function<void()> done) {
    if (postpones([this, done] { refresh(done); })) {
        return;
    }
    m_waiting.push_back(std::move(done));
    for (const RankProcess* rank : m_ranks.processes()) {
        if (rank->view().past && !rank->stopped()) {
            lookAt(rank->rank()); // it has no trace, but its place moves
        }
    }
    if (!fetch([](RankProcess* rank) { return !rank->ended(); })) {
        finished();
    }
}

void TraceFollower::lookAt(RankId rank) {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || process->ended() || m_rewind.moving() ||
        postpones([this, rank] { lookAt(rank); })) {
        return;
    }
    process->look([this, guarded = QPointer<RankProcess>(process)] {
        if (guarded && m_ranks.current(guarded->rank()) == guarded) {
            emit m_events.rankChanged(guarded->rank());
        }
    });
}

void TraceFollower::lookSoon() {
    if (m_lookPending) {
        return;
    }
    m_lookPending = true;
    // A look asks every running rank, so a large job gets fewer of them while its ranks stop one by one.
    constexpr int kShortestDelayMs = 20;
    QTimer::singleShot(std::max(kShortestDelayMs, m_ranks.count()), this, [this] {
        m_lookPending = false;
        if (postpones([this] { lookSoon(); })) {
            return;
        }
        for (RankProcess* rank : m_ranks.processes()) {
            if (rank->view().phase == RankPhase::Running && !m_rewind.moving()) {
                rank->look([this, guarded = QPointer<RankProcess>(rank)] {
                    if (guarded) {
                        emit m_events.rankChanged(guarded->rank());
                    }
                });
            }
        }
    });
}

void TraceFollower::takeIn(RankProcess* rank, std::function<void()> done) {
    // The traces of a whole host arrive together, and would block the window.
    const bool isTakenAtOnce =
        m_loader.admits(*rank) && !m_gathered.isJobLarge() && !m_pending.contains(rank->rank().value());
    if (isTakenAtOnce) {
        bool grown = false;
        const std::uint64_t generation = m_generation;
        const bool all = m_intake.take(rank, kEventsAtOnce, kTurn, grown);
        if (grown && generation == m_generation) {
            m_gathered.send(GatheredSignals::Signal::TimelineChanged);
        }
        if (all) {
            done();
            return;
        }
    }
    Pending& pending = m_pending[rank->rank().value()];
    pending.rank = rank;
    pending.isAnnounced = pending.isAnnounced || isTakenAtOnce;
    pending.done.push_back(std::move(done));
    takeSoon();
}

void TraceFollower::whenTaken(std::function<void()> done) {
    if (m_pending.empty() && !m_loader.isBusy()) {
        done();
        return;
    }
    m_whenTaken.push_back(std::move(done));
}

void TraceFollower::forget() {
    ++m_generation;
    m_fetching = 0;
    std::erase_if(m_pending, [](const auto& entry) { return entry.second.done.empty(); });
    m_untold = false;
    finished();
    if (!m_pending.empty() || !m_whenTaken.empty() || !m_postponed.empty()) {
        takeSoon();
    }
}

void TraceFollower::setTimer() {
    int period = 0;
    if (m_comparing || m_watching) {
        period = kComparingMs;
    } else if (m_on) {
        period = kPeriodMs;
    }
    if (period == 0) {
        m_timer.stop();
    } else if (!m_timer.isActive() || m_timer.interval() != period) {
        m_timer.start(period);
    }
}

void TraceFollower::tick() {
    if (m_fetching > 0 || !m_pending.empty() || m_loader.isBusy()) {
        return; // still at the last one
    }
    if (m_comparing && !m_ranks.liveProcesses().empty() &&
        !m_departures.replaying()) { // none has come yet: then it will
        setComparing(false);
    }
    if (m_comparing) {
        m_departures.watchStandstill();
    }
    if (m_watching) {
        emit watched();
    }
    fetch([this](RankProcess* rank) {
        return ((m_on && !m_paused) || m_watching || m_recording.get().replaying(rank->rank())) &&
               rank->view().phase == RankPhase::Running &&
               rank->link()->status().event > m_recording.get().executed(rank->rank());
    });
}

bool TraceFollower::fetch(const std::function<bool(RankProcess*)>& which) {
    if (m_rewind.moving()) {
        return false;
    }
    std::vector<RankProcess*> asked = m_ranks.liveProcesses();
    std::erase_if(asked, std::not_fn(which));
    m_fetching += int(asked.size());
    visitInTurns(asked, this, [this, generation = m_generation](RankProcess& rank) {
        rank.fetch([this, generation, guarded = QPointer<RankProcess>(&rank)](bool ok) {
            if (generation != m_generation) {
                return;
            }
            --m_fetching;
            if (ok && guarded && m_ranks.live(guarded->rank()) == guarded && !m_ranks.alone()) {
                Pending& pending = m_pending[guarded->rank().value()];
                pending.rank = guarded;
                pending.isAnnounced = true;
                (void)m_loader.admits(*guarded); // One load serves all answers that come together.
            }
            takeSoon();
        });
    });
    return m_fetching > 0;
}

void TraceFollower::takeSoon() {
    m_rest.stop();
    if (!m_taking) {
        m_taking = true;
        QTimer::singleShot(0, this, &TraceFollower::takeSome);
    }
}

bool TraceFollower::onlyFollows() const {
    return !m_comparing && !m_watching && m_waiting.empty() && m_whenTaken.empty() &&
           std::ranges::all_of(m_pending, [](const auto& entry) {
               const Pending& one = entry.second;
               return one.done.empty() && one.rank && one.rank->view().phase == RankPhase::Running;
           });
}

void TraceFollower::takeSome() {
    m_taking = false;
    if (m_loader.isBusy()) {
        return; // Its idle() leads here again.
    }
    QElapsedTimer turn;
    turn.start();
    if (!m_told.isValid()) {
        m_told.start();
    }
    while (!m_pending.empty() && !turn.hasExpired(kTurn.count())) {
        // Ranks take turns, so that both halves of a message arrive before its page is compressed.
        const auto next = m_pending.upper_bound(m_lastTaken);
        const int number = m_lastTaken = (next == m_pending.end() ? m_pending.begin() : next)->first;
        const QPointer<RankProcess> rank = m_pending[number].rank;
        const std::uint64_t generation = m_generation;
        const bool gone = !rank || m_ranks.live(rank->rank()) != rank;
        if (!gone && !m_loader.admits(*rank)) {
            return;
        }
        const auto left = kTurn - std::chrono::milliseconds(turn.elapsed());
        const bool all = gone || m_intake.take(rank, kEventsAtOnce, left, m_untold);
        if (generation != m_generation) {
            break; // it departs from the recording, which is replaced
        }
        if (!all) {
            continue;
        }
        const Pending taken = std::move(m_pending.extract(number).mapped());
        m_lastTaken = -1;
        if (!gone && taken.isAnnounced) {
            emit m_events.rankChanged(rank->rank());
        }
        if (!taken.done.empty()) {
            if (std::exchange(m_untold, false)) {
                // Whoever hears of the stop is to see what was done up to there.
                m_gathered.send(GatheredSignals::Signal::TimelineChanged);
            }
            for (const auto& one : taken.done) {
                one();
            }
        }
    }
    if (m_untold && (m_pending.empty() || m_told.hasExpired(kTellMs))) {
        m_untold = false;
        m_told.restart();
        m_gathered.send(GatheredSignals::Signal::TimelineChanged);
    }
    if (!m_pending.empty()) {
        onlyFollows() ? m_rest.start(kRest) : takeSoon();
        return;
    }
    if (m_fetching == 0) {
        finished();
    }
    for (const auto& done : std::exchange(m_whenTaken, {})) {
        done();
    }
    for (const auto& request : std::exchange(m_postponed, {})) {
        request();
    }
}

void TraceFollower::finished() {
    if (!m_waiting.empty()) {
        m_gathered.flush();
    }
    for (const auto& done : std::exchange(m_waiting, {})) {
        done();
    }
}

} // namespace stopline::replay
