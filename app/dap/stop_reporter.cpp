#include "app/dap/stop_reporter.h"

#include "app/dap/rank_threads.h"
#include "app/script/text.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/session/inspect/rank_values.h"

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using namespace std::chrono_literals;
using namespace replay;
using enum Field::Type;

namespace {

enum Relevance { kEnded = 1, kOrdinary, kBreakpoint, kDeadlock, kFailure };

/// A client reads the stack of every thread that has an event of its own.
constexpr qsizetype kMostSeparateStops = 16;

/// Differs whenever the client has to read the rank's stack again.
QString stopKey(const RankView& view) {
    return u"%1 %2 %3 %4 %5 %6"_s.arg(int(view.phase))
        .arg(int(view.why))
        .arg(view.pid)
        .arg(view.thread)
        .arg(view.location.line)
        .arg(view.location.file);
}

/// The protocol's reason, and a short label.
std::pair<QString, QString> reasonOf(const RankView& view) {
    if (view.phase != RankPhase::Stopped) {
        return {u"pause"_s, u"No process"_s};
    }
    switch (view.why) {
    case StopWhy::Breakpoint:
        return {u"breakpoint"_s, u"Breakpoint"_s};
    case StopWhy::Watchpoint:
        return {u"data breakpoint"_s, u"Watchpoint"_s};
    case StopWhy::Step:
        return {u"step"_s, u"Step"_s};
    case StopWhy::Start:
        return {u"entry"_s, u"Start"_s};
    case StopWhy::Stopline:
    case StopWhy::RolledBack:
    case StopWhy::Forwarded:
        return {u"goto"_s, u"Moved"_s};
    case StopWhy::Signal:
        return {u"exception"_s, u"Signal"_s};
    case StopWhy::Abort:
    case StopWhy::MpiError:
    case StopWhy::ExitNoFinalize:
    case StopWhy::Departure:
        return {u"exception"_s, u"Error"_s};
    case StopWhy::None:
    case StopWhy::Paused:
        break;
    }
    return {u"pause"_s, u"Paused"_s};
}

} // namespace

StopReporter::StopReporter(Adapter& adapter) : m_adapter(adapter), m_session(adapter.session) {
    m_due.setSingleShot(true);
    m_due.setInterval(20ms);
    connect(&m_due, &QTimer::timeout, this, &StopReporter::report);
    connect(&m_names, &QTimer::timeout, this, &StopReporter::refreshNames);
    m_names.start(500ms);
    const SessionEvents* events = m_session.events();
    connect(events, &SessionEvents::rankChanged, this, &StopReporter::onRankChanged);
    connect(events, &SessionEvents::ranksChanged, this, [this] {
        std::ranges::for_each(allRanks(m_session), std::bind_front(&StopReporter::onRankChanged, this));
    });
    connect(events, &SessionEvents::stopped, this, &StopReporter::schedule);
    connect(events, &SessionEvents::operationFinished, this, [this] {
        m_travelled = true;
        schedule();
    });
    adapter.requests.add({.name = u"threads", .handler = std::bind_front(&StopReporter::threads, this)});
    adapter.requests.add({.name = u"exceptionInfo",
                          .fields = {{u"threadId", Integer, true}},
                          .handler = std::bind_front(&StopReporter::exceptionInfo, this)});
}

void StopReporter::setHeld(bool held) {
    m_held = held;
    schedule();
}

void StopReporter::expectResume(RankId rank) {
    m_requested = rank;
    m_leadRelevance = 0;
    // During a search, VS Code would otherwise turn to a rank that still looks stopped, and offer no Pause.
    for (const RankId one : focusRanks(m_session)) {
        leaveStop(one);
    }
    schedule();
}

void StopReporter::expectPause() {
    const QVector<RankId> ranks = focusRanks(m_session);
    m_awaited.insert(ranks.begin(), ranks.end());
    m_leadRelevance = 0;
    schedule();
}

void StopReporter::revealShownRank() {
    m_reveal = true;
    schedule();
}

void StopReporter::onRankChanged(RankId rank) {
    if (rank.value() < m_session.ranks().rankCount() && moving(rank)) {
        leaveStop(rank);
    }
    schedule();
}

void StopReporter::leaveStop(RankId rank) {
    const auto thread = m_reported.find(rank);
    if (thread == m_reported.end() || thread->second.isEmpty()) {
        return;
    }
    thread->second.clear();
    m_awaited.insert(rank);
    m_gatherUntil.reset();
    m_leadRelevance = 0;
    emit leftStop(rank);
    m_adapter.client.notify(u"continued"_s,
                            {{u"threadId"_s, threadIdOf(rank)}, {u"allThreadsContinued"_s, false}});
}

void StopReporter::schedule() {
    if (!m_due.isActive()) {
        m_due.start();
    }
}

/// On the way to a place, ranks pass through stops that are not the user's.
bool StopReporter::busy() const {
    const RunTracker& tracker = m_adapter.dispatcher.tracker();
    return tracker.launching() || tracker.operationPending() || !m_session.control().operation().isEmpty() ||
           m_session.searches().searching() || m_session.origin().reading();
}

bool StopReporter::moving(RankId rank) const {
    const RankPhase phase = m_session.ranks().brief(rank).phase;
    if (phase == RankPhase::Stopped) {
        return m_adapter.dispatcher.tracker().resuming(rank);
    }
    return phase == RankPhase::NotStarted ? m_session.ranks().jobExists() : !hasEnded(phase);
}

void StopReporter::announceThreads() {
    const QVector<RankId> ranks = threadRanks(m_session);
    const auto announce = [this](RankId rank, const QString& reason) {
        m_adapter.client.notify(u"thread"_s, {{u"reason"_s, reason}, {u"threadId"_s, threadIdOf(rank)}});
    };
    std::erase_if(m_reported, [&](const auto& thread) {
        const bool gone = !std::ranges::binary_search(ranks, thread.first);
        if (gone) {
            emit leftStop(thread.first);
            announce(thread.first, u"exited"_s);
        }
        return gone;
    });
    for (const RankId rank : ranks) {
        if (m_reported.emplace(rank, QString()).second) {
            m_awaited.insert(rank);
            announce(rank, u"started"_s);
        }
    }
}

/// The protocol has no event for a new name. VS Code reads all names again when a thread starts. The id is
/// that of no rank, because VS Code also drops the pending stop of that thread.
void StopReporter::refreshNames() {
    if (m_adapter.client.isVsCode() && !m_held && !m_reported.empty() && !m_adapter.client.congested() &&
        threadList(m_session) != m_listed) {
        m_adapter.client.notify(u"thread"_s, {{u"reason"_s, u"started"_s}, {u"threadId"_s, 0}});
    }
}

void StopReporter::report() {
    if (m_held) {
        return;
    }
    if (busy()) {
        schedule();
        return;
    }
    announceThreads();
    const QVector<RankId> ranks = threadRanks(m_session);
    const bool allAtRest = std::ranges::none_of(ranks, std::bind_front(&StopReporter::moving, this));
    const bool anyStopped = std::ranges::any_of(
        ranks, [this](RankId rank) { return m_session.ranks().brief(rank).phase == RankPhase::Stopped; });
    // An exit is no stop while others run, or while the last output is still to come.
    const bool showsEnded = allAtRest && (anyStopped || !m_session.ranks().jobExists());
    QVector<RankView> stops;
    for (const RankId rank : ranks) {
        const RankView view = m_session.ranks().rank(rank);
        const bool revealed = m_reveal && rank == m_session.ranks().shownRank();
        if (!moving(rank) && (view.phase == RankPhase::Stopped || showsEnded) &&
            (revealed || m_reported[rank] != stopKey(view))) {
            stops << view;
        }
    }
    if (gathering(stops)) {
        schedule();
        return;
    }
    if (!stops.isEmpty() && !anyStopped && !m_reveal) {
        emit jobFinished();
    }
    if (!stops.isEmpty() && !m_held) {
        const std::optional<RankId> lead = chooseLead(stops);
        if (lead && !std::ranges::count(stops, *lead, &RankView::rank)) {
            stops << m_session.ranks().rank(*lead);
        }
        sendStops(stops, lead, allAtRest);
        m_awaited.clear();
    }
    m_travelled = m_reveal = false;
}

/// Waits for the other ranks of the same command, so that the next step finds them stopped too. The wait is
/// bounded, because they may be blocked in MPI.
bool StopReporter::gathering(const QVector<RankView>& stops) {
    std::erase_if(m_awaited, [this](RankId rank) { return !m_reported.contains(rank); });
    if (!stops.isEmpty() && std::ranges::any_of(m_awaited, std::bind_front(&StopReporter::moving, this))) {
        if (!m_gatherUntil) {
            m_gatherUntil.emplace(std::ranges::count(stops, StopWhy::Step, &RankView::why) > 0 ? 1000ms
                                                                                               : 400ms);
        }
        if (!m_gatherUntil->hasExpired()) {
            return true;
        }
    }
    m_gatherUntil.reset();
    return false;
}

const Finding* StopReporter::deadlockOf(const RankView& view) const {
    const Finding* deadlock = m_session.findings().deadlock();
    const bool waits = view.phase == RankPhase::Stopped && view.insideMpi && !stoppedByFailure(view);
    return waits && deadlock != nullptr && deadlock->ranks.contains(view.rank) ? deadlock : nullptr;
}

int StopReporter::relevance(const RankView& view) const {
    if (view.phase != RankPhase::Stopped) {
        return kEnded;
    }
    if (stoppedByFailure(view) || view.why == StopWhy::Departure) {
        return kFailure;
    }
    if (deadlockOf(view) != nullptr) {
        return kDeadlock;
    }
    if (view.why == StopWhy::Breakpoint || view.why == StopWhy::Watchpoint) {
        return kBreakpoint;
    }
    return kOrdinary;
}

std::optional<RankId> StopReporter::chooseLead(const QVector<RankView>& stops) {
    const RankId shown = m_session.ranks().shownRank();
    const RankView shownView = m_session.ranks().rank(shown);
    const bool shownRests = m_reported.contains(shown) && !moving(shown);
    if (shownRests && (m_reveal || (m_travelled && shownView.phase == RankPhase::Stopped))) {
        m_leadRelevance = relevance(shownView);
        return shown;
    }
    const auto best = std::ranges::max_element(stops, {}, [&](const RankView& view) {
        return std::tuple(relevance(view), view.rank == m_requested, view.rank == shown, -view.rank.value());
    });
    const bool lateStep = best->rank == m_requested && best->why == StopWhy::Step;
    if (relevance(*best) + int(lateStep) <= m_leadRelevance) {
        return std::nullopt;
    }
    m_leadRelevance = relevance(*best);
    m_session.ranks().setShownRank(best->rank);
    return best->rank;
}

QJsonObject StopReporter::stopEvent(const RankView& view) const {
    const Finding* deadlock = deadlockOf(view);
    const auto [reason, label] =
        deadlock != nullptr ? std::pair(u"exception"_s, u"Deadlock"_s) : reasonOf(view);
    return {{u"threadId"_s, threadIdOf(view.rank)},
            {u"reason"_s, reason},
            {u"description"_s, label},
            {u"text"_s, deadlock != nullptr ? deadlock->text : fullStateText(view)}};
}

void StopReporter::sendStops(const QVector<RankView>& stops, std::optional<RankId> lead, bool allAtRest) {
    const bool together = allAtRest && lead && stops.size() > kMostSeparateStops;
    QVector<RankAnswer> remarks;
    QJsonObject leading;
    for (const RankView& view : stops) {
        const QString before = std::exchange(m_reported[view.rank], stopKey(view));
        if (before != stopKey(view)) {
            emit leftStop(view.rank);
            if (view.phase == RankPhase::Stopped && !view.detail.isEmpty()) {
                remarks.append({view.rank, fullStateText(view)});
            }
        }
        QJsonObject event = stopEvent(view);
        event[u"allThreadsStopped"] = together;
        event[u"preserveFocusHint"] = view.rank != lead;
        if (view.rank == lead) {
            leading = event;
        } else if (!together) {
            m_adapter.client.notify(u"stopped"_s, event);
        }
    }
    if (!remarks.isEmpty()) {
        m_adapter.client.print(answerLines(groupAnswers(remarks)).join(u'\n'));
    }
    if (lead) { // last, for the clients that ignore preserveFocusHint
        m_adapter.client.notify(u"stopped"_s, leading);
    }
}

Task<> StopReporter::threads(Context& c, Request& /*request*/) {
    c.reply.list(u"threads") = m_listed = threadList(m_session);
    co_return Unit{};
}

Task<> StopReporter::exceptionInfo(Context& c, Request& request) {
    const RankId rank = co_await rankOfThread(m_session, request[u"threadId"]);
    const QJsonObject event = stopEvent(m_session.ranks().rank(rank));
    c.reply.set(u"exceptionId", event[u"description"]);
    c.reply.set(u"description", event[u"text"]);
    c.reply.set(u"breakMode", u"always"_s);
    co_return Unit{};
}

} // namespace stopline::app::dap
