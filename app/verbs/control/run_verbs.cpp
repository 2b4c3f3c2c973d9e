// Starting, resuming and ending the job, and choosing the ranks that take part.
#include "app/script/text.h"
#include "app/verbs/control/rank_waits.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/session/api/trust.h"
#include "replay/model/coverage/coverage.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> launchBy(Context& c, void (ControlApi::*request)()) {
    c.tracker().setLaunchRequired(!c.line.mayFail);
    c.tracker().expectLaunch();
    (c.session.control().*request)();
    return awaitLaunch(c);
}

template <void (ControlApi::*kRequest)()>
Task<> launchRunning(Context& c) {
    if (!c.options().keepsStopAtStart) {
        c.session.job().setStopAtStart(false);
    }
    return launchBy(c, kRequest);
}

Task<> startVerb(Context& c) {
    c.session.job().setStopAtStart(true);
    if (!c.line.words.isEmpty()) {
        c.session.job().setStopAtFirstLine();
    }
    co_await launchBy(c, &ControlApi::run);
    co_await awaitStop(c, QVector<RankId>(), Ending::Fails);
    co_return Unit{};
}

Task<> restartVerb(Context& c) {
    return launchBy(c, &ControlApi::restart);
}

Task<> openVerb(Context& c) {
    const QString summary =
        co_await performOperation(c, [&] { c.session.job().openRecording(c.line.words.first()); });
    co_await c.until([&] { return c.session.control().operation().isEmpty(); }); // the way to its bookmark
    c.print(summary);
    c.reply.set(u"file", c.session.recording().openedRecording());
    c.reply.set(u"rankCount", c.session.ranks().rankCount());
    co_return Unit{};
}

Task<> continueVerb(Context& c) {
    c.tracker().expectResume();
    c.session.control().continueRun();
    co_return Unit{};
}

/// `continue` does not wait, so its ranks may still be about to run.
bool isResumePending(const Context& c) {
    return c.tracker().anyResuming() && c.session.control().operation().isEmpty();
}

QString whyNotPause(const Context& c) {
    return isResumePending(c) ? QString() : whyNotVerb<Verb::Pause>(c);
}

Task<> pauseVerb(Context& c) {
    if (isResumePending(c)) {
        co_await c.until([&c] { return !isResumePending(c); });
    }
    c.session.control().pause();
    co_return co_await awaitStop(c, focusRanks(c.session), Ending::Allowed);
}

QString whyNotKill(const Context& c) {
    return jobIsGone(c.session) ? u"there is no job"_s : QString();
}

QString whyNotDetach(const Context& c) {
    return jobIsGone(c.session) || c.session.ranks().isExternal()
               ? whyNotKill(c)
               : u"Stopline started this job, so it cannot detach; `kill` ends it"_s;
}

Task<> killVerb(Context& c) {
    c.session.control().kill();
    co_await c.until([&] { return jobIsGone(c.session); });
    co_return Unit{};
}

Coverage coverageOfReplay(const ReplayComparison& now) {
    Coverage coverage;
    for (int number = 0; number < now.compared.size(); ++number) {
        const RankId rank(number);
        coverage.addRank(rank);
        if (now.comparedData.isEmpty()) {
            coverage.addGap(
                Coverage::Limit::MissingData,
                u"only the calls and samples of their data were compared; --check-data compares all sent data"_s);
        } else if (now.comparedData[number].value() + 1 < now.compared[number].value()) {
            coverage.addGap(Coverage::Limit::Unfinished,
                            u"the data that was sent after event %1 may not have been compared yet"_s.arg(
                                now.comparedData[number].value()),
                            {rank});
        }
    }
    return coverage;
}

Task<> comparedVerb(Context& c) {
    const ReplayComparison now = c.session.executions().comparison();
    const auto difference = [&c](RankId rank) {
        return rank.value() < c.session.ranks().rankCount() ? differenceText(c.session.ranks().rank(rank))
                                                            : QString();
    };
    c.reply.set(u"replay", now.again);
    c.reply.set(u"equal", now.equal);
    QJsonArray& list = c.reply.list(u"ranks");
    if (!now.again && std::ranges::all_of(allRanks(c.session), &QString::isEmpty, difference)) {
        c.print(u"the first execution: there is nothing to compare it with"_s);
    }
    for (int number = 0; number < std::max<qsizetype>(c.session.ranks().rankCount(), now.compared.size());
         ++number) {
        const RankId rank(number);
        if (const QString text = difference(rank); !text.isEmpty()) {
            c.print(rank, text);
            list << QJsonObject{{u"rank"_s, toJson(rank)}, {u"difference"_s, text}};
        } else if (number < now.compared.size()) {
            const bool live = now.live.contains(rank);
            QString outcome = u"identical through event %1"_s;
            const TrustLedger* ledger = c.session.trust();
            const Trust values = ledger != nullptr ? ledger->ofExecution(rank) : Trust();
            if (!now.equal) {
                outcome = u"equal through event %1, as far as compared before the departure"_s;
            } else if (values.isDoubtful()) {
                outcome = u"makes the same calls through event %1, but "_s + values.reason;
            } else if (live) {
                outcome = u"identical through event %1, live behind it"_s;
            }
            c.print(rank, outcome.arg(now.compared[number].value()));
            list << QJsonObject{{u"rank"_s, toJson(rank)},
                                {u"equalThrough"_s, toJson(now.compared[number])},
                                {u"live"_s, live}};
        }
    }
    if (now.again && now.equal) {
        const Coverage coverage = coverageOfReplay(now);
        c.reply.set(u"coverage", coverage.toJson());
        // Scripts compare the plain output.
        if (!coverage.gaps().empty() && (c.options().verbose || c.options().interactive)) {
            c.print(u"note: "_s + coverage.gapText());
        }
    }
    co_return Unit{};
}

Task<> focusVerb(Context& c) {
    const QVector<RankId> chosen = co_await readRanks(c.session, c.line.rest);
    const Focus focus = chosen.size() == c.session.ranks().rankCount() ? Focus{} : Focus::of(chosen);
    c.session.ranks().setFocus(focus);
    if (!focus.contains(c.session.ranks().shownRank())) {
        c.session.ranks().setShownRank(chosen.first());
    }
    c.reply.set(u"focus", toJson(chosen));
    c.reply.set(u"shown", toJson(c.session.ranks().shownRank()));
    co_return Unit{};
}

Task<> showVerb(Context& c) {
    const RankId rank = co_await readRank(c.session, c.line.rest);
    c.session.ranks().setShownRank(rank);
    c.reply.set(u"shown", toJson(rank));
    co_return Unit{};
}

} // namespace

void addRunVerbs(Registry& registry) {
    registry.add({.usage = u"run",
                  .help = u"start the job; waits only until all ranks have their breakpoints",
                  .example = u"run",
                  .aliases = {{u"r"}},
                  .waits = true,
                  .whyNot = whyNotVerb<Verb::Run>,
                  .handler = launchRunning<&ControlApi::run>});
    registry.add(
        {.usage = u"start [first]",
         .help = u"start the job and wait until all ranks stop before main; a Python script stops at its "
                 u"MPI_Init, or with `first` at its first line",
         .example = u"start",
         .arguments = {arg::optional(arg::Keyword, u"first")},
         .waits = true,
         .whyNot = whyNotVerb<Verb::Run>,
         .handler = startVerb});
    registry.add({.usage = u"open FILE",
                  .help = u"open a recording and wait until it is loaded",
                  .example = u"open run.stopline",
                  .arguments = {arg::required(arg::File)},
                  .waits = true,
                  .handler = openVerb});
    registry.add({.usage = u"continue",
                  .help = u"continue the focused ranks; does not wait",
                  .example = u"continue\nwait",
                  .aliases = {{u"c"}},
                  .whyNot = whyNotVerb<Verb::Continue>,
                  .handler = continueVerb});
    registry.add({.usage = u"pause",
                  .help = u"stop the focus and wait until it has stopped",
                  .example = u"pause",
                  .waits = true,
                  .whyNot = whyNotPause,
                  .handler = pauseVerb});
    registry.add({.usage = u"kill",
                  .help = u"end all ranks, or discard the checkpoints of a finished job; waits",
                  .example = u"kill",
                  .waits = true,
                  .whyNot = whyNotKill,
                  .handler = killVerb});
    registry.add({.usage = u"detach",
                  .help = u"let the job of `stopline attach` run on alone; waits",
                  .example = u"detach",
                  .waits = true,
                  .whyNot = whyNotDetach,
                  .handler = killVerb});
    registry.add({.usage = u"restart",
                  .help = u"kill and run again, as `run`",
                  .example = u"restart",
                  .waits = true,
                  .whyNot = whyNotVerb<Verb::Restart>,
                  .handler = restartVerb});
    registry.add({.usage = u"replay",
                  .help = u"restart with the recorded message order; waits like `run`",
                  .example = u"replay",
                  .waits = true,
                  .whyNot = whyNotVerb<Verb::Replay>,
                  .handler = launchRunning<&ControlApi::replay>});
    registry.add({.usage = u"compared",
                  .help = u"print, per rank, how far the replay matches the recording",
                  .example = u"compared",
                  .handler = comparedVerb});
    registry.add({.usage = u"focus RANKS",
                  .help = u"select the ranks for run control",
                  .example = u"focus 0-3,7",
                  .arguments = {arg::required(arg::Ranks)},
                  .handler = focusVerb});
    registry.add({.usage = u"show RANK",
                  .help = u"select the shown rank without changing the focus",
                  .example = u"show 2",
                  .arguments = {arg::required(arg::Ranks)},
                  .handler = showVerb});
}

} // namespace stopline::app
