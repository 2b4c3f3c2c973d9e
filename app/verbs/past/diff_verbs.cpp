// The comparison with a recording of a good run.
#include "app/dispatch/argument_errors.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/good_verb.h"
#include "app/verbs/past/origin_report.h"
#include "app/verbs/past/search_coverage.h"
#include "app/verbs/past/step_waits.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/verbs.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/analyses/session/api/section_api.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Status applyDiffOptions(Context& c, const QStringList& words) {
    if (words.size() % 2 != 0) {
        return missingArgument(c.line, u"the value of `%1`"_s.arg(words.last()));
    }
    compare::Options options = c.session.comparison().options();
    for (qsizetype i = 0; i < words.size(); i += 2) {
        if (words[i] == u"ignore" && words[i + 1] == u"none") {
            options.ignored.clear();
        } else if (words[i] == u"noise" && words[i + 1] == u"none") {
            options.noise.clear();
        } else if (const QString wrong = options.set(words[i], words[i + 1]); !wrong.isEmpty()) {
            return failure(wrong);
        }
    }
    if (!words.isEmpty()) {
        c.session.comparison().setOptions(options);
    }
    return Unit{};
}

Status requireReference(const Context& c) {
    return c.session.comparison().options().reference.isEmpty()
               ? failure(u"name the recording of a good run with `diff reference FILE` or --reference"_s)
               : Status(Unit{});
}

void addToData(Context& c, const QJsonObject& data) {
    for (const QString& key : data.keys()) {
        c.reply.set(key, data[key]);
    }
}

/// Leaves a report that covers the run so far.
Task<> updateComparison(Context& c) {
    ComparisonApi& comparison = c.session.comparison();
    const Status named = requireReference(c);
    co_await named;
    if (comparison.report() != nullptr && !comparison.outdated() && !comparison.percent() &&
        (c.session.ranks().allStopped() || !c.session.ranks().anyoneLives())) {
        co_return Unit{};
    }
    if (!comparison.whyNot().isEmpty() && !c.session.ranks().anyoneLives() &&
        c.session.recording().hasEvents()) {
        const Status reviving = c.session.searches().revive();
        co_await awaitSearch(c, reviving);
    }
    const Status started = comparison.percent() ? Status(Unit{}) : comparison.start();
    co_await started;
    c.onCancel([&comparison] { comparison.cancel(); });
    const QObject scope;
    QObject::connect(c.session.events(), &SessionEvents::comparisonChanged, &scope, [&c, &comparison] {
        if (const auto percent = comparison.percent()) {
            c.progress(u"comparing with the good run: %1%"_s.arg(*percent));
        }
    });
    c.progress(u"comparing with the good run"_s);
    co_await c.until([&] { return !comparison.percent(); });
    if (comparison.report() == nullptr) {
        co_return failure(comparison.error());
    }
    co_return Unit{};
}

/// The iterations of a restarted run count its own calls, so the user needs the program's number too.
Task<> printTimeStep(Context& c, compare::CallSpot call, QString subject, QString key) {
    const StepMoment moment{.event = call.event};
    const QVector<RankId> ranks{call.rank};
    StepNeeds needs;
    needs.moments.push_back(moment);
    co_await awaitTimeSteps(c, ranks, needs);
    if (const std::optional<StepNumber> step = c.session.timeSteps().stepAt(call.rank, moment)) {
        c.print(u"%1 time step %2."_s.arg(subject).arg(*step));
        c.reply.set(key, qint64(*step));
    }
    co_return Unit{};
}

Task<> diffVerb(Context& c) {
    const Status applied = applyDiffOptions(c, splitWords(c.line.rest));
    co_await applied;
    c.showPanel(u"comparison"_s);
    co_await updateComparison(c);
    const compare::Report report = *c.session.comparison().report();
    c.reply.text << report.lines();
    addToData(c, report.toJson());
    if (report.restart) { // A run without time steps has only the iterations.
        Task<> start =
            printTimeStep(c, report.restart->start().bad, u"The restart sets in at"_s, u"restartStep"_s);
        co_await attempt(std::move(start));
    }
    if (report.restart && !report.differences.empty()) {
        Task<> first = printTimeStep(c, report.differences.front().call, u"The first difference lies in"_s,
                                     u"differenceStep"_s);
        co_await attempt(std::move(first));
    }
    co_return Unit{};
}

Task<> diffOriginVerb(Context& c) {
    ComparisonApi& comparison = c.session.comparison();
    const int number = c.line.words.value(0, u"1"_s).toInt();
    co_await updateComparison(c);
    const std::vector<compare::Difference>& differences = comparison.report()->differences;
    const Coverage compared = comparison.report()->coverage;
    c.reply.set(u"coverage", compared.toJson());
    if (const auto paused = number == 1 ? comparison.pausedRank() : std::nullopt) {
        c.print(*paused, u"is paused outside MPI, and no call differs so far"_s);
    } else if (number < 1 || number > std::ssize(differences)) {
        co_return failure(differences.empty()
                              ? negativeAnswer(u"the run does not differ from the good one"_s, compared)
                              : u"choose a difference from 1 to %1"_s.arg(differences.size()));
    } else {
        const compare::Difference& difference = differences[std::size_t(number - 1)];
        c.print(difference.headline());
        c.print(u"  "_s + difference.summary());
        c.reply.set(u"difference", difference.toJson());
    }
    const Status begun = comparison.goTo(std::size_t(number - 1));
    const std::function<Coverage()> coverage = [&compared] { return Coverage(compared); };
    co_await awaitCoveredSearch(c, begun, coverage);
    if (comparison.followedValue()) {
        printOriginChain(c, 0);
        c.showPanel(u"origin"_s);
    } else {
        const RankId rank = c.session.ranks().shownRank();
        c.print(rank, u"stands before that call"_s);
        listRanks(c, {rank});
        if (const OriginChain& chain = c.session.origin().chain();
            chain.compares && chain.links.size() == 1) {
            printOriginChain(c, 0);
            c.showPanel(u"origin"_s);
        }
    }
    co_return Unit{};
}

/// Also applies the options of `diff` that follow the line.
Result<compare::SectionQuery> readSectionQuery(Context& c) {
    static const QRegularExpression form(u"^(.*?\\S)\\s+at\\s+(\\S.*?):([1-9]\\d{0,8})(\\s.*)?$"_s);
    const QRegularExpressionMatch match = form.match(c.line.rest);
    const QStringList words = splitWords(match.captured(4));
    if (!match.hasMatch()) {
        return missingArgument(c.line, u"`at FILE:LINE`");
    }
    if (words.size() % 2 != 0) {
        return missingArgument(c.line, u"the value of `%1`"_s.arg(words.last()));
    }
    compare::SectionQuery query{match.captured(1), match.captured(2), match.captured(3).toInt()};
    QStringList options;
    for (qsizetype i = 0; i < words.size(); i += 2) {
        const QString& value = words[i + 1];
        if (words[i] == u"good") {
            if (query.goodLine = value.toInt(); query.goodLine < 1) {
                return failure(
                    u"`good` needs the number of the line in the good run's source, not `%1`"_s.arg(value));
            }
        } else if (words[i] == u"per") {
            if (value != u"visit" && value != u"round") {
                return failure(u"`per` needs visit or round, not `%1`"_s.arg(value));
            }
            query.grouping =
                value == u"visit" ? compare::VisitGrouping::ByNumber : compare::VisitGrouping::ByCollectives;
        } else {
            options << words[i] << value;
        }
    }
    const Status applied = applyDiffOptions(c, options);
    const Status named = applied ? requireReference(c) : applied;
    return named ? Result<compare::SectionQuery>(query) : named.error();
}

Task<> diffValuesVerb(Context& c) {
    const compare::SectionQuery query = co_await readSectionQuery(c);
    SectionApi& sections = c.session.comparison().sections();
    const Status begun = sections.start(query);
    co_await begun;
    c.showPanel(u"comparison"_s);
    // The report comes before the moves, which may fail or be cancelled.
    const QObject scope;
    QObject::connect(c.session.events(), &SessionEvents::comparisonChanged, &scope,
                     [&c, &sections, printed = false]() mutable {
                         if (sections.report() != nullptr && !std::exchange(printed, true)) {
                             c.reply.text << sections.report()->lines();
                             addToData(c, sections.report()->toJson());
                             c.publish();
                         }
                     });
    co_await awaitSearch(c, begun);
    if (sections.followedValue()) {
        printOriginChain(c, 0);
    }
    listRanks(c, allRanks(c.session));
    co_return Unit{};
}

Task<> diffElementVerb(Context& c) {
    const compare::SectionReport* report = c.session.comparison().sections().report();
    const int number = c.line.words.first().toInt();
    if (report == nullptr || report->elements().empty()) {
        co_return failure(u"there are no elements; start with `diff-values`"_s);
    }
    if (number < 1 || number > std::ssize(report->elements())) {
        co_return failure(u"choose an element from 1 to %1"_s.arg(report->elements().size()));
    }
    const Status begun = c.session.comparison().sections().follow(std::size_t(number - 1));
    co_await awaitSearch(c, begun);
    printOriginChain(c, 0);
    c.showPanel(u"origin"_s);
    co_return Unit{};
}

} // namespace

void addDiffVerbs(Registry& registry) {
    registry.add({.usage = u"diff [reference FILE] [rtol X] [atol X] [ignore SITE|none]… [noise FILE|none] "
                           u"[restart ALIGNMENT]",
                  .help = u"compare the run so far with a recording of a good run; the options last; waits",
                  .example = u"diff reference good.stopline rtol 1e-12",
                  .arguments = {arg::anyWords(arg::File)},
                  .waits = true,
                  .handler = diffVerb});
    registry.add(
        {.usage = u"diff-origin [N]",
         .help = u"go to the first difference, or to number N, and follow its value to its origin; waits",
         .example = u"diff-origin 2",
         .arguments = {arg::optional(arg::Integer)},
         .waits = true,
         .handler = diffOriginVerb});
    registry.add(
        {.usage = u"diff-values SECTION at FILE:LINE [per visit|round] [good LINE] [OPTIONS OF diff]",
         .help = u"go to the first visit at which an array section over all ranks differs from the good "
                 u"run,\n        and follow an element to its origin; waits",
         .example = u"diff-values u[1:n+1] at solver.c:80",
         .arguments = {arg::words(arg::Expression), arg::clause(u"at", arg::Location)},
         .waits = true,
         .handler = diffValuesVerb});
    registry.add({.usage = u"diff-element N",
                  .help = u"follow element N of the last `diff-values` to its origin; waits",
                  .example = u"diff-element 1",
                  .arguments = {arg::required(arg::Integer)},
                  .waits = true,
                  .handler = diffElementVerb});
    addGoodVerb(registry);
}

} // namespace stopline::app
