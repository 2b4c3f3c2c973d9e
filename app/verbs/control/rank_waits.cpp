#include "app/verbs/control/rank_waits.h"

#include "app/script/text.h"
#include "app/verbs/operations.h"
#include "app/verbs/state/rank_report.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString refusedBreakpoint(Uses<BreakpointApi> session) {
    for (const UserBreakpoint& breakpoint : session.breakpoints().list()) {
        if (breakpoint.enabled && !breakpoint.refused.isEmpty()) {
            return u"the job is held at its start, as breakpoint %1 could not be set: %2"_s.arg(breakpoint.id)
                .arg(breakpoint.refused);
        }
    }
    return {};
}

QVector<RankId> endedOnTheWay(const Context& c) {
    QVector<RankId> ranks = c.tracker().moved();
    ranks.removeIf([&c](RankId rank) { return !hasEnded(c.session.ranks().brief(rank).phase); });
    return ranks;
}

/// Nothing while a rank is still on its way.
std::optional<Status> stopOutcome(const Context& c, const QVector<RankId>& ranks, Ending ending) {
    if (c.tracker().launching() || c.tracker().acting() || !c.session.control().operation().isEmpty()) {
        return std::nullopt;
    }
    if (!c.session.ranks().jobExists()) {
        return ending == Ending::Allowed ? Status(Unit{}) : failure(u"the job has ended"_s);
    }
    const QVector<RankId> wanted = awaitedRanks(c.session, ranks.isEmpty() ? focusRanks(c.session) : ranks);
    if (wanted.isEmpty()) {
        return std::nullopt;
    }
    bool anyStopped = false;
    for (const RankId rank : wanted) {
        const RankPhase phase = c.session.ranks().brief(rank).phase;
        if (phase == RankPhase::Stopped && !c.tracker().resuming(rank)) {
            anyStopped = true;
        } else if (!hasEnded(phase)) {
            return std::nullopt;
        }
    }
    if (anyStopped || ending == Ending::Allowed) {
        return Status(Unit{});
    }
    return Status(failure(u"%1 ended instead of stopping"_s.arg(
        wanted.size() == 1 ? u"rank "_s + rankText(wanted.first()) : u"all ranks have"_s)));
}

} // namespace

LastMessage::LastMessage(const Context& c) {
    const bool notes = c.options().verbose || c.options().interactive;
    connect(c.session.events(), &SessionEvents::message, this,
            [this, notes](Severity severity, const QString& text) {
                if (severity != Severity::Info || notes) {
                    m_text = text;
                }
            });
}

QVector<RankId> awaitedRanks(Uses<RankApi> session, QVector<RankId> ranks) {
    ranks.removeIf([session](RankId rank) {
        return session.ranks().brief(rank).phase == RankPhase::NotStarted &&
               (rankText(rank).contains(u':') || session.ranks().alone().value_or(rank) != rank);
    });
    return ranks;
}

Status checkLaunchBegan(const Context& c) {
    return c.tracker().neverBegan() ? failure(u"no rank has been started"_s) : Status(Unit{});
}

Task<> awaitLaunch(Context& c) {
    if (c.session.breakpoints().list().isEmpty()) {
        co_return Unit{};
    }
    // A rank that runs has been given all of its breakpoints.
    const auto begun = [&c] {
        if (!c.session.ranks().jobExists() || !refusedBreakpoint(c.session).isEmpty()) {
            return true;
        }
        const QVector<RankId> all = awaitedRanks(c.session, allRanks(c.session));
        return !c.tracker().launching() && !all.isEmpty() && std::ranges::all_of(all, [&c](RankId rank) {
            const RankPhase phase = c.session.ranks().brief(rank).phase;
            return phase != RankPhase::NotStarted && phase != RankPhase::Starting;
        });
    };
    co_await c.untilAtMost(begun, c.limit()); // the next wait reports a launch that does not reach its ranks
    co_return failureIfAny(refusedBreakpoint(c.session));
}

Task<> awaitStop(Context& c, QVector<RankId> ranks, Ending ending) {
    std::optional<Status> outcome;
    co_await c.until([&] {
        outcome = stopOutcome(c, ranks, ending);
        return outcome.has_value();
    });
    co_await listAllRanksInTurns(c);
    co_await outcome.value();
    co_await checkLaunchBegan(c);
    // If some ranks have stopped, the script decides whether all of them had to.
    if (const QVector<RankId> ended = endedOnTheWay(c); ending == Ending::Fails && !ended.isEmpty()) {
        c.warn(u"warning: %1 ended instead of stopping"_s.arg(focusText(Focus::of(ended))));
    }
    co_return Unit{};
}

Task<> resumeAndArrive(Context& c, std::function<void()> resume, QString goal) {
    const LastMessage warning(c);
    c.onCancel([&c] { interruptJob(c.session); });
    c.tracker().expectResume();
    resume();
    co_await awaitStop(c, c.tracker().moved(), Ending::Allowed);
    if (c.tracker().someStayed()) {
        co_return failure(warning.text().isEmpty() ? u"not every rank went on"_s : warning.text());
    }
    if (const QVector<RankId> ended = endedOnTheWay(c); !ended.isEmpty()) {
        co_return failure(u"%1 ended before %2"_s.arg(focusText(Focus::of(ended)), goal));
    }
    co_return Unit{};
}

} // namespace stopline::app
