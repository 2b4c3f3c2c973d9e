// Races, and the executions that differ by them.
#include "app/dispatch/argument_errors.h"
#include "app/script/race_text.h"
#include "app/verbs/control/rank_waits.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/trace/trace_report.h"
#include "app/verbs/verbs.h"
#include "replay/model/describe/chance_words.h"

#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QJsonObject raceJson(Uses<RecordingApi> session, const RaceAnalysis& analysis, const Race& race) {
    QJsonArray alternatives;
    for (const Alternative& alternative : analysis.alternatives(race)) {
        alternatives << QJsonObject{{u"send"_s, callJson(session, alternative.send)},
                                    {u"tag"_s, alternative.tag}};
    }
    return {{u"call"_s, callJson(session, race.call)},
            {u"sender"_s, toJson(race.sender)},
            {u"send"_s, callJson(session, race.send)},
            {u"alternatives"_s, alternatives}};
}

Task<> racesVerb(Context& c) {
    constexpr std::uint64_t kEventsPerSlice = 50'000;
    std::optional<RankId> rank;
    if (!c.line.rest.isEmpty()) {
        rank = co_await readRank(c.session, c.line.rest);
    }
    RaceAnalysis analysis; // the session's own may lag behind the recording
    c.progress(u"Looking for races"_s);
    const auto analysed = [&] {
        c.wake();
        const Timeline& recorded = c.session.recording().timeline();
        return !recorded.usesAnySource() || analysis.update(recorded, kEventsPerSlice);
    };
    co_await c.untilAtMost(analysed, std::nullopt);
    const Timeline& timeline = c.session.recording().timeline();
    QJsonArray& list = c.reply.list(u"races");
    // Each receive of a master can race with all its workers, which gives millions of lines.
    constexpr std::uint64_t kMostListed = 10'000;
    constexpr std::uint32_t kFewAlternatives = 8;
    std::uint64_t listed = 0;
    for (const Race& race : analysis.races()) {
        if (rank && race.call.rank != *rank) {
            continue;
        }
        c.print(raceLine(timeline, race));
        if (race.alternatives > kFewAlternatives && listed > kMostListed) {
            c.print(u"    %1 other messages are not listed"_s.arg(race.alternatives));
        } else {
            listed += race.alternatives;
            for (const Alternative& alternative : analysis.alternatives(race)) {
                c.print(u"    "_s + QString::fromStdString(reasonText(timeline, race, alternative)));
            }
        }
        if (c.options().longLists) {
            list << raceJson(c.session, analysis, race);
        }
    }
    reportCoverageOfEvents(c, c.reply.text.isEmpty(), u"no races"_s);
    if (const QString chance = chanceText(timeline, rank); !chance.isEmpty()) {
        c.print(chance);
    }
    co_return Unit{};
}

Coverage coverageOfRaces(const Context& c) {
    const Timeline& timeline = c.session.recording().timeline();
    if (timeline.usesAnySource() && timeline.rankCount() > kMostRacingRanks) {
        return Coverage::none(
            Coverage::Limit::Skipped,
            u"races are not searched in a job of more than %1 ranks"_s.arg(kMostRacingRanks));
    }
    return coverageOfEvents(c);
}

/// Waits until the session's analysis has covered the whole recording.
Task<> updateRaces(Context& c) {
    bool covered = false;
    const QObject receiver;
    QObject::connect(c.session.events(), &SessionEvents::racesChanged, &receiver,
                     [&covered] { covered = true; });
    c.session.races().lookForRaces();
    if (!covered) {
        c.progress(u"Looking for races"_s);
        co_await c.until([&] { return covered; });
        c.progress({});
    }
    co_return Unit{};
}

/// A refusal can be a negative answer too.
Task<> prepareNextRace(Context& c) {
    co_await updateRaces(c);
    c.reply.set(u"coverage", coverageOfRaces(c).toJson());
    co_return Unit{};
}

QString whyNotNextRace(const Context& c) {
    return c.session.races().whyNotNextRace();
}

Task<> nextRaceVerb(Context& c) {
    const UsesAll session = c.session;
    const OperationWatch operation(c);
    std::optional<CallRef> reached;
    QObject::connect(session.events(), &SessionEvents::raceReached, &operation,
                     [&reached](const CallRef& call) { reached = call; });
    const auto forget = qScopeGuard([&c] { c.tracker().dropResume(); });
    if (session.ranks().jobExists()) {
        c.tracker().expectResume();
    }
    c.onCancel([session] { interruptJob(session); });
    session.races().stopAtNextRace();
    const bool recorded = reached.has_value();
    co_await c.until([&] {
        if (recorded) {
            return operation.finished() && session.control().operation().isEmpty();
        }
        return operation.failed() || (!session.races().runsToNextRace() &&
                                      (session.ranks().allStopped() || !session.ranks().jobExists()));
    });
    if (operation.failed()) {
        co_return operation.result().error();
    }
    const Coverage coverage = coverageOfRaces(c);
    c.reply.set(u"coverage", coverage.toJson());
    if (!reached) {
        const auto stopped = [session](RankId rank) {
            return session.ranks().rank(rank).phase == RankPhase::Stopped;
        };
        const QString claim = std::ranges::any_of(allRanks(session), stopped)
                                  ? u"the ranks have stopped, and nothing more raced up to there"_s
                                  : u"the job has ended, and nothing more raced"_s;
        co_return failure(negativeAnswer(claim, coverage));
    }
    for (const Race& race : session.races().analysis().racesOf(*reached)) {
        c.print(raceLine(session.recording().timeline(), race));
        c.reply.list(u"races") << raceJson(session, session.races().analysis(), race);
    }
    co_return Unit{};
}

Task<> takeVerb(Context& c) {
    const QStringList& words = c.line.words;
    const bool named = words.size() > 4;
    if (named) {
        co_await requireForm(c.line, 4, u"instead SENDER EVENT");
    }
    const CallRef race = co_await readCall(c.session, words.at(0), words.at(1));
    const CallRef send = co_await readCall(c.session, words.at(2), words.at(3));
    MaybeCall insteadOf;
    if (named) {
        const CallRef recorded = co_await readCall(c.session, words.at(5), words.at(6));
        insteadOf = recorded;
    }
    co_await updateRaces(c);
    if (!c.options().keepsStopAtStart) {
        c.session.job().setStopAtStart(false);
    }
    c.tracker().setLaunchRequired(!c.line.mayFail);
    c.tracker().expectLaunch();
    const OperationWatch operation(c);
    c.session.races().takeInstead(race, send, insteadOf);
    if (operation.finished()) { // refused, or the same choice was made before and is shown now
        c.tracker().dropLaunch();
        co_await operation.result();
        c.tracker().setLaunchRequired(false);
    } else {
        co_await awaitLaunch(c);
    }
    co_return Unit{};
}

Task<> executionsVerb(Context& c) {
    QJsonArray& list = c.reply.list(u"executions");
    for (const ExecutionSummary& one : c.session.executions().executions()) {
        c.print(u"%1%2 %3"_s.arg(QChar(one.shown ? u'*' : u' ')).arg(one.number).arg(executionText(one)));
        list << QJsonObject{{u"number"_s, one.number}, {u"from"_s, one.from == 0 ? QJsonValue() : one.from},
                            {u"choice"_s, one.text},   {u"events"_s, qint64(one.events)},
                            {u"shown"_s, one.shown},   {u"outcome"_s, one.outcome}};
    }
    co_return Unit{};
}

Result<ExecutionSummary> namedExecution(const Context& c) {
    for (const ExecutionSummary& one : c.session.executions().executions()) {
        if (one.number == c.line.words.first().toInt()) {
            return one;
        }
    }
    return failure(u"there is no execution "_s + c.line.words.first());
}

Task<> executionVerb(Context& c) {
    const ExecutionSummary execution = co_await namedExecution(c);
    co_await performOperation(c, [&] { c.session.travel().showExecution(execution.number); });
    co_return Unit{};
}

Task<> differVerb(Context& c) {
    const ExecutionSummary other = co_await namedExecution(c);
    if (other.shown) {
        co_return failure(
            u"execution %1 is on show: name another one, to be compared with it"_s.arg(other.number));
    }
    QJsonArray& list = c.reply.list(u"ranks");
    for (const ExecutionDifference& one : c.session.executions().differences(other.number)) {
        c.print(one.rank, differenceText(one));
        list << QJsonObject{{u"rank"_s, toJson(one.rank)},
                            {u"equalThrough"_s, toJson(one.same)},
                            {u"there"_s, one.first},
                            {u"here"_s, one.second}};
    }
    co_return Unit{};
}

} // namespace

void addRaceVerbs(Registry& registry) {
    registry.add(
        {.usage = u"races [RANK]",
         .help = u"list racing wildcard receives and probes, each with its match and its alternatives",
         .example = u"races 0",
         .arguments = {arg::optional(arg::Ranks)},
         .handler = racesVerb});
    registry.add(
        {.usage = u"nextrace",
         .help = u"stop before the next race of the focused ranks, running on if none is recorded; waits",
         .example = u"nextrace",
         .waits = true,
         .prepare = prepareNextRace,
         .whyNot = whyNotNextRace,
         .handler = nextRaceVerb});
    registry.add(
        {.usage = u"take RANK EVENT SENDER EVENT [instead SENDER EVENT]",
         .help = u"replay, matching this receive with the given send; `instead` selects one receive of an\n"
                 "        MPI_Startall by its recorded match; waits like `run`",
         .example = u"take 0 5 2 3",
         .arguments = {arg::required(arg::Ranks), arg::required(arg::Word), arg::required(arg::Ranks),
                       arg::required(arg::Word), arg::optional(arg::Word, u"instead"),
                       arg::optional(arg::Ranks), arg::optional(arg::Word)},
         .waits = true,
         .handler = takeVerb});
    registry.add({.usage = u"executions",
                  .help = u"list the kept executions and their outcomes",
                  .example = u"executions",
                  .handler = executionsVerb});
    registry.add({.usage = u"execution N",
                  .help = u"end the job and switch to execution N",
                  .example = u"execution 2",
                  .arguments = {arg::required(arg::Word)},
                  .waits = true,
                  .handler = executionVerb});
    registry.add({.usage = u"differ N",
                  .help = u"print each rank's first difference between execution N and the current one",
                  .example = u"differ 1",
                  .arguments = {arg::required(arg::Word)},
                  .handler = differVerb});
}

} // namespace stopline::app
