// The defects that the analyses have found.
#include "app/dispatch/context.h"
#include "app/dispatch/needed_events.h"
#include "app/dispatch/saved_rank_wait.h"
#include "app/script/finding_stopline.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/search_coverage.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/trace/finding_update.h"
#include "app/verbs/trace/trace_report.h"
#include "app/verbs/verbs.h"
#include "replay/analyses/checks/findings/suppressions.h"
#include "replay/analyses/session/api/call_stack_reader.h"
#include "replay/analyses/session/api/debug_build_api.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/analyses/session/api/memory_api.h"
#include "replay/analyses/session/api/memory_coverage.h"
#include "replay/debugger/job/launch/seeker_presence.h"

#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QJsonValue frameOfFindingJson(const FindingSource& frame) {
    return toJson(SourceLocation{frame.file, frame.line, frame.function, {}});
}

QJsonObject findingJson(Uses<RecordingApi> session, const Finding& finding, std::size_t number) {
    QJsonArray places;
    for (const FindingSide& side : finding.sides) {
        QJsonArray stack;
        std::ranges::transform(side.stack, std::back_inserter(stack), frameOfFindingJson);
        places << QJsonObject{{u"ranks"_s, toJson(side.ranks)},
                              {u"action"_s, side.action},
                              {u"call"_s, callJson(session, side.call)},
                              {u"location"_s, frameOfFindingJson(side.source)},
                              {u"stack"_s, stack}};
    }
    return {{u"number"_s, qint64(number)},
            {u"id"_s, finding.rule().id.toString()},
            {u"level"_s, levelText(finding.level)},
            {u"text"_s, finding.text},
            {u"ranks"_s, toJson(finding.ranks)},
            {u"count"_s, qint64(finding.count)},
            {u"places"_s, places}};
}

/// The job stays like this until the user acts. `failed` asks for a crash or a fatal error as the reason.
bool standsStill(const Context& c, bool failed) {
    const QVector<RankId> ranks = allRanks(c.session);
    const auto resumes = [&c](RankId rank) {
        return c.tracker().resuming(rank) || c.session.ranks().brief(rank).phase == RankPhase::Starting;
    };
    const auto hasFailed = [&c](RankId rank) { return stoppedByFailure(c.session.ranks().rank(rank)); };
    return c.session.ranks().allStopped() && !c.tracker().launching() &&
           c.session.control().operation().isEmpty() && std::ranges::none_of(ranks, resumes) &&
           (!failed || std::ranges::any_of(ranks, hasFailed));
}

Task<> awaitDeadlockOrEnd(Context& c, FindingApi& monitor) {
    const auto restore =
        qScopeGuard([&monitor, watched = monitor.watching()] { monitor.setWatching(watched); });
    monitor.setWatching(true);
    co_await c.until(
        [&] {
            const auto isPossibleDeadlock = [](const Finding& one) {
                return one.kind == FindingKind::Deadlock && one.level == FindingLevel::Warning;
            };
            return monitor.deadlock() != nullptr ||
                   std::ranges::any_of(monitor.findings(), isPossibleDeadlock) ||
                   !c.session.ranks().jobExists() || standsStill(c, true);
        },
        failure(u"the job has neither deadlocked nor ended"_s));
    co_return Unit{};
}

Status placeStoplineAtFinding(Context& c, const std::vector<Finding>& findings, std::size_t number) {
    if (number < 1 || number > findings.size() || !setStoplineBefore(c.session, findings[number - 1])) {
        return failure(
            u"there is no finding %1 with a place in the recording; `findings` lists them"_s.arg(number));
    }
    return Unit{};
}

/// Loads the events that decide the stopline before the finding. Its calls get their new numbers.
Task<> loadEventsOfFinding(Context& c, Finding& finding) {
    std::vector<EventIndex> begins;
    begins.reserve(finding.sides.size());
    for (const FindingSide& side : finding.sides) {
        begins.push_back(side.call ? c.session.recording().timeline().call(*side.call).begin : EventIndex(0));
    }
    const auto isDecided = [&] {
        const Timeline& timeline = c.session.recording().timeline();
        const auto decides = [&](const Point& point) {
            return timeline.decidesFrontiers(point, timeline.pastFrontier(point),
                                             timeline.futureFrontier(point));
        };
        const MaybeCall first = finding.sides.empty() ? MaybeCall() : finding.sides.front().call;
        return !first ||
               (decides({.call = *first, .after = false}) && decides({.call = *first, .after = true}));
    };
    while (c.session.recording().timeline().isPartial() && !isDecided()) {
        co_await loadEarlierEvents(c);
        for (std::size_t i = 0; i < begins.size(); ++i) {
            MaybeCall& call = finding.sides[i].call;
            const auto loaded =
                call ? c.session.recording().timeline().callAt(call->rank, begins[i]) : std::nullopt;
            call = loaded ? MaybeCall(*loaded) : MaybeCall();
        }
    }
    co_return Unit{};
}

/// It does not analyse again, so that the number is that of the list which the user has seen.
Task<> goToFindingVerb(Context& c) {
    std::vector<Finding> findings = c.session.findings().findings();
    const std::size_t number = c.line.words.first().toUInt();
    const std::size_t side = c.line.words.value(1, u"1"_s).toUInt();
    const bool exists = number >= 1 && number <= findings.size();
    if (exists && side >= 1 && side <= findings[number - 1].sides.size()) {
        co_await restoreIfSaved(c, findings[number - 1].sides[side - 1].ranks.value(0, RankId(-1)));
    }
    if (exists && side >= 1 && side <= findings[number - 1].sides.size() &&
        !findings[number - 1].sides[side - 1].sighting.empty()) {
        const FindingSide& access = findings[number - 1].sides[side - 1];
        const Status begun = c.session.memory().goTo(access);
        co_await awaitSearch(c, begun);
        c.print(access.ranks.first(),
                (access.inDebugBuild ? u"is at the %1 at %2"_s : u"is just before the %1 at %2"_s)
                    .arg(access.action, access.source.shortText()));
        listRanks(c, allRanks(c.session));
        co_return Unit{};
    }
    if (exists && (side != 1 || findings[number - 1].kind == FindingKind::DataRace)) {
        co_return failure(
            u"finding %1 has no access %2 that a replay can reach; set a breakpoint at its line"_s.arg(number)
                .arg(side));
    }
    if (exists) {
        co_await loadEventsOfFinding(c, findings[number - 1]);
    }
    co_await placeStoplineAtFinding(c, findings, number);
    const ScriptLine go = c.dispatcher.line(u"go"_s);
    co_await failureIfAny(c.dispatcher.whyNot(go));
    co_await performMove(c, [&c] { c.session.travel().go(); });
    co_return Unit{};
}

void listFindings(Context& c) {
    const FindingApi& monitor = c.session.findings();
    const std::vector<Finding>& findings = monitor.findings();
    QJsonArray& list = c.reply.list(u"findings");
    for (std::size_t i = 0; i < findings.size(); ++i) {
        QString prefix = u"%1  "_s.arg(i + 1);
        for (const QString& line : findingLines({findings[i]}, false)) {
            c.print(prefix + line);
            prefix.fill(u' ');
        }
        list << findingJson(c.session, findings[i], i + 1);
    }
    if (c.session.memory().offer() != nullptr) {
        c.print(kMemoryOffer.toString());
    }
    c.print(findingTotals(findings, monitor.suppressed().size()));
    c.reply.set(u"suppressed", qint64(monitor.suppressed().size()));
    c.showPanel(u"findings"_s);
}

Task<> findingsVerb(Context& c) {
    FindingApi& monitor = c.session.findings();
    const QString word = c.line.words.value(0);
    if (word == u"wait") {
        co_await awaitDeadlockOrEnd(c, monitor);
    } else if (!word.isEmpty() && word.toInt() < 1) {
        co_return failure(u"expected `wait` or the number of a finding, not `%1`"_s.arg(word));
    }
    co_await updateFindings(c, monitor);
    const std::vector<Finding> findings = monitor.findings();
    if (const std::size_t number = word.toUInt(); number > 0) {
        co_await placeStoplineAtFinding(c, findings, number);
        c.print(u"the stopline is just before finding %1 (%2); `go` takes the ranks there"_s.arg(number).arg(
            findings[number - 1].rule().id));
        c.reply.list(u"findings") << findingJson(c.session, findings[number - 1], number);
        co_return Unit{};
    }
    listFindings(c);
    c.reply.set(u"coverage", coverageOfEvents(c).toJson());
    co_return Unit{};
}

/// A recording has no checkpoints until it is replayed, and neither has a job that was killed.
bool needsReplayForSearch(const Context& c) {
    const RankApi& ranks = c.session.ranks();
    return !ranks.jobExists() && !ranks.retired() && c.session.control().whyNot(Verb::Replay).isEmpty();
}

Task<> replayToEnd(Context& c, FindingApi& monitor, memory::Subject subject) {
    const auto restore =
        qScopeGuard([&monitor, watched = monitor.watching()] { monitor.setWatching(watched); });
    monitor.setWatching(true);
    c.progress(u"Checking %1: replaying the job"_s.arg(subject == memory::Subject::Threads ? u"threads"_s
                                                                                           : u"memory"_s));
    c.onCancel([&c] { interruptJob(c.session); });
    c.session.job().setStopAtStart(false);
    c.tracker().expectLaunch();
    c.session.control().replay();
    co_await c.until([&] {
        return !c.tracker().launching() &&
               (monitor.deadlock() != nullptr || !c.session.ranks().jobExists() || standsStill(c, false));
    });
    c.progress({});
    co_return Unit{};
}

QJsonObject searchedRankJson(const RankMemory& rank) {
    QJsonObject entry{{u"rank"_s, toJson(rank.rank)},
                      {u"complete"_s, rank.summary && rank.summary->complete}};
    QJsonArray gaps;
    if (rank.summary) {
        entry.insert(u"firstEvent", qint64(rank.summary->firstEvent));
        entry.insert(u"lastEvent", qint64(rank.summary->lastEvent));
        std::ranges::transform(rank.summary->gaps, std::back_inserter(gaps), &QString::fromStdString);
    } else {
        gaps << rank.error;
    }
    entry.insert(u"gaps", gaps);
    return entry;
}

QString whyNotSearchHistory(const Context& c) {
    return needsReplayForSearch(c) ? whyNoSeeker() : c.session.searches().whyNotSearch();
}

Task<> searchHistoryFor(Context& c, memory::Subject subject) {
    FindingApi& monitor = c.session.findings();
    if (needsReplayForSearch(c)) {
        co_await replayToEnd(c, monitor, subject);
    }
    const Status begun = c.session.memory().start(subject);
    co_await awaitSearch(c, begun);
    co_await updateFindings(c, monitor);
    const std::vector<RankMemory>& ranks = c.session.memory().ranks();
    for (const QString& sentence : coverageSentences(c.session.memory())) {
        c.print(sentence);
    }
    if (const QString kinds = uncheckedKinds(c.session.memory()); !kinds.isEmpty()) {
        c.print(u"not checked: "_s + kinds);
    }
    std::ranges::transform(ranks, std::back_inserter(c.reply.list(u"searched")), searchedRankJson);
    const Coverage coverage = coverageOfCheck(ranks, coverageOfPast(c, allRanks(c.session)));
    c.reply.set(u"coverage", coverage.toJson());
    // For a whole search, the released sentences above are the negative answer.
    if (coverage.extent() != Coverage::Extent::Whole &&
        std::ranges::all_of(ranks, [](const RankMemory& one) { return one.problems.empty(); })) {
        c.print(negativeAnswer(subject == memory::Subject::Threads ? u"no data race was found"_s
                                                                   : u"no memory error was found"_s,
                               coverage));
    }
    listFindings(c);
    co_return Unit{};
}

Task<> callStackVerb(Context& c) {
    const CallRef call = co_await readCall(c.session, c.line.words.at(0), c.line.words.at(1));
    if (!c.session.ranks().anyoneLives() && !c.session.recording().hasChecks()) {
        const Status reviving = c.session.searches().revive();
        co_await awaitSearch(c, reviving);
    }
    const auto stack = co_await c.ask(readCallStack(c.session, call));
    for (const QString& line : stackLines(stack, c.options().verbose)) {
        c.print(call.rank, line);
    }
    std::ranges::transform(stack, std::back_inserter(c.reply.list(u"frames")), frameOfFindingJson);
    co_return Unit{};
}

Task<> suppressVerb(Context& c) {
    FindingApi& monitor = c.session.findings();
    Suppressions rule;
    co_await failureIfAny(rule.add(c.line.rest));
    co_await failureIfAny(monitor.suppress(c.line.rest, false));
    // A script can give its rules before the job runs, when nothing can match yet.
    if (!monitor.findings().empty() && rule.useIn(monitor.findings(), monitor.suppressed()).used.isEmpty()) {
        c.warn(u"`%1` matches none of the present findings"_s.arg(c.line.rest));
    }
    co_return Unit{};
}

} // namespace

void addFindingVerbs(Registry& registry) {
    registry.add({.usage = u"findings [wait|NUMBER]",
                  .help = u"list the defects found, now or once the job deadlocks or ends; or set the "
                          u"stopline just before one",
                  .example = u"findings wait",
                  .arguments = {arg::optional(arg::Word, u"wait")},
                  .waits = true,
                  .handler = findingsVerb});
    registry.add({.usage = u"check-memory",
                  .help = u"search the history of all ranks for memory errors, and list the findings; waits",
                  .example = u"check-memory",
                  .waits = true,
                  .whyNot = whyNotSearchHistory,
                  .handler = [](Context& c) { return searchHistoryFor(c, memory::Subject::Memory); }});
    registry.add({.usage = u"check-threads",
                  .help = u"search the history of all ranks for data races, and list the findings; waits",
                  .example = u"check-threads",
                  .waits = true,
                  .whyNot = whyNotSearchHistory,
                  .handler = [](Context& c) { return searchHistoryFor(c, memory::Subject::Threads); }});
    registry.add({.usage = u"goto-finding NUMBER [ACCESS]",
                  .help = u"bring the ranks to just before a finding of the last list, or access 1 or 2 of a "
                          u"data race; waits",
                  .example = u"goto-finding 1",
                  .arguments = {arg::required(arg::Integer), arg::optional(arg::Integer)},
                  .waits = true,
                  .handler = goToFindingVerb});
    registry.add({.usage = u"call-stack RANK EVENT",
                  .help = u"show the stack of a recorded call",
                  .example = u"call-stack 0 7",
                  .arguments = {arg::required(arg::Ranks), arg::required(arg::Word)},
                  .waits = true,
                  .handler = callStackVerb});
    registry.add({.usage = u"suppress ID [PLACE]",
                  .help = u"hide a finding, everywhere or in a FILE, FILE:LINE, function or library",
                  .example = u"suppress request-leak halo.c",
                  .arguments = {arg::required(arg::Word), arg::anyWords(arg::Location)},
                  .handler = suppressVerb});
}

} // namespace stopline::app
