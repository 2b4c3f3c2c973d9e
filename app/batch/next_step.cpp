#include "app/batch/next_step.h"

#include "app/dispatch/rank_lists.h"

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString nextStepWithoutRanks(UsesAll session) {
    const auto allows = [session](Verb verb) { return session.control().whyNot(verb).isEmpty(); };
    if (!session.recording().openedRecording().isEmpty()) {
        return allows(Verb::Replay) ? u"note: `replay` runs the recorded job again."_s : QString();
    }
    if (session.recording().hasEvents()) {
        return allows(Verb::Rollback) ? u"note: The program has ended. `rollback` goes back to its last MPI "
                                        u"call, and `replay` runs "
                                        u"it again."_s
                                      : u"note: The program has ended. `replay` runs it again."_s;
    }
    return allows(Verb::Restart)
               ? u"note: No job is running. `run` starts it, and `start` stops it before main."_s
               : u"note: Name the program on the command line, as in `stopline --cli -n 4 ./app`."_s;
}

QString nextStepForJobState(UsesAll session) {
    const RankApi& ranks = session.ranks();
    if (!session.control().operation().isEmpty()) {
        return {};
    }
    const auto inPhase = [&ranks](QVector<RankId> among, std::initializer_list<RankPhase> phases) {
        among.removeIf([&](RankId rank) { return std::ranges::count(phases, ranks.brief(rank).phase) == 0; });
        return among;
    };
    if (ranks.jobExists() &&
        (ranks.rankCount() == 0 ||
         !inPhase(allRanks(session), {RankPhase::NotStarted, RankPhase::Starting}).isEmpty())) {
        return u"note: The job is still starting. `wait` waits until its ranks stop, and `pause` stops them."_s;
    }
    if (!ranks.anyoneLives()) {
        return ranks.isExternal() ? QString() : nextStepWithoutRanks(session);
    }
    const QVector<RankId> running = inPhase(focusRanks(session), {RankPhase::Running, RankPhase::Holding});
    return running.isEmpty()
               ? u"note: `ranks` shows the state of each rank, and `focus RANKS` selects others."_s
               : u"note: `pause` stops %1, and `wait` waits for a stop."_s.arg(rankListText(running));
}

/// These join the errors of several ranks into one.
bool readsStoppedRanks(const QString& verb) {
    static const QStringList verbs{u"print"_s, u"parts"_s, u"locals"_s, u"stack"_s, u"across"_s, u"array"_s};
    return verbs.contains(verb);
}

bool hasStoppedRank(UsesAll session) {
    return std::ranges::any_of(focusRanks(session), [session](RankId rank) {
        return session.ranks().brief(rank).phase == RankPhase::Stopped;
    });
}

} // namespace

QString nextStepAfterRefusal(UsesAll session, const QString& verb, const Error& refusal) {
    if (refusal.code == ErrorCode::NotStopped) {
        return nextStepForJobState(session);
    }
    if (refusal.code != ErrorCode::NotNow && !readsStoppedRanks(verb)) {
        return {};
    }
    const bool hasRun = session.recording().hasEvents() || session.ranks().anyoneLives();
    if (verb == u"go" && hasRun &&
        session.control().refusalOf(Verb::Go).reason == CommandRefusal::Reason::NoStopline) {
        return u"note: `events RANK` lists the calls, `point RANK EVENT before` picks one, and "
               u"`stopline past` sets the stopline."_s;
    }
    return hasStoppedRank(session) ? QString() : nextStepForJobState(session);
}

QString nextStepAfterEmptyRead(UsesAll session, const QString& verb) {
    static const QStringList reading{u"print"_s, u"parts"_s, u"locals"_s, u"stack"_s, u"where"_s};
    return session.ranks().rankCount() == 0 && reading.contains(verb) ? nextStepForJobState(session)
                                                                      : QString();
}

} // namespace stopline::app
