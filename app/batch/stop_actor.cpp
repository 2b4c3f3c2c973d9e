#include "app/batch/stop_actor.h"

#include "app/verbs/control/stop_actions.h"

#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

StopActor::StopActor(Dispatcher& dispatcher, Report report, std::function<void()> announce)
    : m_dispatcher(dispatcher), m_session(dispatcher.session()), m_report(std::move(report)),
      m_announce(std::move(announce)) {
    m_gathering.setSingleShot(true);
    connect(&m_gathering, &QTimer::timeout, this, &StopActor::startCommands);
    connect(m_session.events(), &SessionEvents::rankChanged, this, &StopActor::noteRank);
    for (const auto signal : {&SessionEvents::ranksChanged, &SessionEvents::verbsChanged,
                              &SessionEvents::operationChanged, &SessionEvents::stopped}) {
        connect(m_session.events(), signal, this, &StopActor::retryCommands);
    }
    connect(m_session.events(), &SessionEvents::rankChanged, this, &StopActor::retryCommands);
    connect(&dispatcher.tracker(), &RunTracker::changed, this, &StopActor::retryCommands);
}

void StopActor::setSuspended(bool suspended) {
    m_suspended = suspended;
    if (!suspended) {
        return;
    }
    m_hits.clear();
    if (!busy()) {
        m_dispatcher.tracker().setActing(false);
    } else if (!m_dispatcher.tracker().anyResuming()) { // else the resume would read the user's focus
        m_work->cancel();
    }
}

void StopActor::noteRank(RankId rank) {
    constexpr int kGatherMs = 100; // ranks that stop within this time share one answer
    const RankView view = m_session.ranks().rank(rank);
    const bool travels = !m_session.control().operation().isEmpty();
    if (view.phase != RankPhase::Stopped) {
        m_stops.erase(rank);
        m_moved.erase(rank);
        for (auto& [id, ranks] : m_hits) {
            ranks.removeAll(rank);
        }
        if (travels) {
            m_runningForward.erase(rank);
        } else {
            m_runningForward.insert(rank);
        }
        return;
    }
    const std::tuple stop(view.place.event, view.location.line, view.past);
    if (!m_stops.contains(rank) || m_stops.at(rank) != stop) {
        m_stops[rank] = stop;
        m_moved.insert(rank);
    }
    if (m_runningForward.erase(rank) == 0 || travels || m_suspended) {
        return;
    }
    for (const int id : m_session.breakpoints().hitBy(rank)) {
        if (m_dispatcher.state<StopActions>().commands.contains(id)) {
            m_hits[id] << rank;
            m_dispatcher.tracker().setActing(true);
        }
    }
    if (!m_hits.empty() && (!m_gathering.isActive() || m_session.ranks().allStopped())) {
        m_gathering.start(m_session.ranks().allStopped() ? 0 : kGatherMs);
    }
}

void StopActor::startCommands() {
    m_postponed = false;
    if (m_hits.empty()) {
        return;
    }
    // A resume that has been requested has yet to read the focus.
    if (busy() || m_dispatcher.tracker().anyResuming() || !m_session.control().operation().isEmpty()) {
        m_postponed = true;
    } else {
        start(std::bind_front(&StopActor::performCommands, this));
    }
}

void StopActor::retryCommands() {
    if (m_postponed && !m_gathering.isActive()) {
        m_gathering.start(0);
    }
}

void StopActor::showDisplays() {
    const Focus focus = m_session.ranks().focus();
    if (busy() || m_dispatcher.tracker().acting() || m_dispatcher.tracker().anyResuming() ||
        !m_session.control().operation().isEmpty() ||
        std::ranges::none_of(m_moved, [&focus](RankId rank) { return focus.contains(rank); })) {
        return;
    }
    m_moved.clear();
    if (!m_dispatcher.state<StopActions>().displays.empty()) {
        start(std::bind_front(&StopActor::performDisplay, this));
    }
}

void StopActor::start(Command::Handler handler) {
    const auto command = std::make_shared<const Command>(
        Command{.usage = u"actions", .help = {}, .handler = std::move(handler)});
    m_work = std::make_unique<Invocation>(m_dispatcher, makeScriptLine(command));
    connect(m_work.get(), &Invocation::finished, this,
            [this] { m_dispatcher.tracker().setActing(!m_hits.empty()); });
    m_work->start();
}

Task<> StopActor::performDisplay(Context& c) {
    m_announce();
    const ScriptLine line = m_dispatcher.line(u"display"_s);
    const Reply reply = co_await performNested(c, line);
    m_report(line, reply);
    co_return Unit{};
}

/// Of one breakpoint. The next one follows from the timer.
Task<> StopActor::performCommands(Context& c) {
    const int id = m_hits.begin()->first;
    const QVector<RankId> ranks = m_hits.extract(id).mapped();
    m_gathering.start(0);
    if (ranks.isEmpty()) {
        co_return Unit{};
    }
    const QVector<ScriptLine> lines = m_dispatcher.state<StopActions>().commands.at(id);
    if (std::ranges::count(lines, u"silent"_s, &ScriptLine::name) == 0) {
        m_announce();
    }
    const Focus focus = m_session.ranks().focus();
    const RankId shown = m_session.ranks().shownRank();
    const auto restoration = qScopeGuard([&] {
        m_session.ranks().setFocus(focus);
        m_session.ranks().setShownRank(shown);
    });
    m_session.ranks().setFocus(Focus::of(ranks));
    m_session.ranks().setShownRank(ranks.first());
    for (const ScriptLine& line : lines) {
        if (line.name != u"silent") {
            const Reply reply = co_await performNested(c, line);
            m_report(line, reply);
            if (reply.error && !line.mayFail) {
                break;
            }
        }
    }
    co_await c.until([&] { return !c.tracker().anyResuming(); });
    co_return Unit{};
}

} // namespace stopline::app
