// `wait` and its conditions.
#include "app/dispatch/argument_errors.h"
#include "app/verbs/control/rank_waits.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/verbs.h"
#include "replay/model/describe/words.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> waitForEvents(Context& c) {
    co_await requireForm(c.line, 1, u"RANK N");
    const RankId rank = co_await readRank(c.session, c.line.words.at(1));
    bool ok = false;
    const quint64 number = c.line.words.value(2).toULongLong(&ok);
    if (!ok) {
        co_return wrongArgument(c.line, u"N", u"a number of events", c.line.words.at(2));
    }
    // Running ranks report new events only when asked. A large job would spend its time on answering.
    constexpr std::chrono::milliseconds kTimeBetweenLooks(100);
    constexpr int kRanksPerLook = 4;
    const auto exists = [&] { return rank.value() < c.session.ranks().rankCount(); };
    int looks = 0;
    TaskGroup reads;
    const auto look = [&] {
        if (!exists()) {
            return;
        }
        if (looks++ % std::max(c.session.ranks().rankCount() / kRanksPerLook, 1) == 0) {
            reads.start(c.session.recording().refreshTimeline(), [&c](const Status&) { c.wake(); });
        } else {
            c.session.ranks().lookAt(rank);
        }
        c.wake();
    };
    QTimer looking;
    QObject::connect(&looking, &QTimer::timeout, &c, look);
    looking.start(kTimeBetweenLooks);
    look();
    RankView view; // of this execution: the recording may already reach further
    co_await c.until([&] {
        if (!exists()) {
            return false;
        }
        view = c.session.ranks().rank(rank);
        return view.place.event.value() >= number || hasEnded(view.phase);
    });
    looking.stop();
    if (view.place.event.value() < number) {
        co_return failure(u"rank %1 ended at event %2"_s.arg(rankText(rank)).arg(view.place.event.value()));
    }
    co_await c.complete(c.session.recording().refreshTimeline());
    co_return Unit{};
}

/// True if the job is over, or if the phase of each rank passes the test.
bool phasesReached(Uses<RankApi, ControlApi> session, const QVector<RankId>& ranks, bool (*test)(RankPhase)) {
    if (!session.ranks().jobExists() && session.control().operation().isEmpty()) {
        return true;
    }
    const QVector<RankId> awaited = awaitedRanks(session, ranks.isEmpty() ? focusRanks(session) : ranks);
    return !awaited.isEmpty() &&
           std::ranges::all_of(awaited, [&](RankId rank) { return test(session.ranks().brief(rank).phase); });
}

Task<> waitForRunning(Context& c, QVector<RankId> ranks) {
    const auto runs = [](RankPhase phase) { return phase == RankPhase::Running; };
    co_await c.until([&] { return phasesReached(c.session, ranks, runs); });
    if (!c.session.ranks().jobExists()) {
        co_return failure(u"the job has ended"_s);
    }
    co_return Unit{};
}

bool nobodyCanExit(const Context& c) {
    const QVector<RankId> all = awaitedRanks(c.session, allRanks(c.session));
    return !all.isEmpty() && !c.tracker().acting() && c.session.control().operation().isEmpty() &&
           std::ranges::all_of(all, [&c](RankId rank) {
               const RankView view = c.session.ranks().rank(rank);
               // Launchers send these signals shortly before they kill a job.
               const bool doomed = view.signalName == u"SIGTERM" || view.signalName == u"SIGCONT";
               return hasEnded(view.phase) ||
                      (view.phase == RankPhase::Stopped && !doomed && !c.tracker().resuming(rank));
           });
}

Task<> waitForExit(Context& c, QVector<RankId> ranks) {
    // A stopped rank that was killed from outside is reported a moment later.
    constexpr std::chrono::milliseconds kGrace(500);
    bool graceIsOver = false;
    QTimer grace;
    grace.setSingleShot(true);
    QObject::connect(&grace, &QTimer::timeout, &c, [&] {
        graceIsOver = true;
        c.wake();
    });
    co_await c.until([&] {
        if (!nobodyCanExit(c)) {
            graceIsOver = false;
            grace.stop();
        } else if (!grace.isActive()) {
            grace.start(kGrace);
        }
        return phasesReached(c.session, ranks, hasEnded) || graceIsOver;
    });
    listRanks(c, allRanks(c.session));
    if (!phasesReached(c.session, ranks, hasEnded)) {
        co_return failure(u"all ranks are stopped, so none will exit; `ranks` shows why"_s);
    }
    co_return checkLaunchBegan(c);
}

Task<> waitVerb(Context& c) {
    // The number of ranks is known only when the launch has got that far.
    co_await c.until([&] { return !c.tracker().launching(); });
    const QString what = c.line.words.value(0);
    if (what == u"events") {
        co_await waitForEvents(c);
        co_return Unit{};
    }
    if (c.line.words.size() > 2) {
        co_return strayWords(c.line, 2);
    }
    QVector<RankId> ranks;
    if (c.line.words.size() > 1) {
        ranks = co_await readRanks(c.session, c.line.words.at(1));
    }
    if (what.isEmpty()) {
        co_await awaitStop(c, ranks, Ending::Allowed);
    } else if (what == u"stopped") {
        co_await awaitStop(c, ranks, Ending::Fails);
    } else if (what == u"running") {
        co_await waitForRunning(c, ranks);
    } else if (what == u"exited") {
        co_await waitForExit(c, ranks);
    } else {
        co_return failure(u"wait for stopped, running, exited or events, not `%1`"_s.arg(what));
    }
    co_return Unit{};
}

} // namespace

void addWaitVerbs(Registry& registry) {
    registry.add({.usage = u"wait [stopped [RANKS]|running [RANKS]|exited [RANKS]|events RANK N]",
                  .help = u"wait for a condition, by default until the focused ranks stop or exit; fails if "
                          u"no rank started",
                  .example = u"wait stopped 0 within 10",
                  .arguments = {arg::optional(arg::Word, u"stopped|running|exited|events"),
                                arg::optional(arg::Ranks), arg::optional(arg::Word)},
                  .spelling = Spelling::FirstKeyword,
                  .waits = true,
                  .handler = waitVerb});
}

} // namespace stopline::app
