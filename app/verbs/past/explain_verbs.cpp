// From a symptom to its cause.
#include "app/dispatch/argument_errors.h"
#include "app/script/quantities.h"
#include "app/verbs/operations.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/verbs.h"
#include "replay/analyses/explain/answer/presentation.h"
#include "replay/analyses/explain/explain_budget.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/analyses/session/api/comparison_api.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Result<ExplainRequest> readExplainRequest(const Context& c) {
    static const QRegularExpression kForm(
        uR"re(^(?:budget\s+(.+?)(?:\s+(?=(?:number|section)\b)|$))?(?:number\s+"?(.+?)"?$|section\s+(.+)|(.*)))re"_s);
    const QRegularExpressionMatch match = kForm.match(c.line.rest.trimmed());
    const QString rest = match.captured(4);
    if (rest == u"budget" || rest == u"number" || rest == u"section") {
        return missingArgument(c.line, u"the value of `%1`"_s.arg(rest));
    }
    if (!rest.isEmpty()) {
        return strayText(c.line, rest);
    }
    ExplainRequest request{.budget = replay::defaultExplainBudget(c.session.recording().timeline()),
                           .output = match.captured(2),
                           .values = match.captured(3)};
    if (!request.values.isEmpty() && c.session.comparison().options().reference.isEmpty()) {
        return failure(u"name the recording of a good run with `diff reference FILE` or --reference"_s);
    }
    if (!match.captured(1).isEmpty()) {
        const auto budget = readDuration(match.captured(1).remove(u'"'), BareNumber::IsSeconds);
        if (!budget || budget.value() > std::chrono::days(7)) {
            return failure(u"the budget needs a time of at most 7 days, not "_s +
                           refusedText(match.captured(1), budget));
        }
        request.budget = budget.value();
    }
    return request;
}

Task<> explanationVerb(Context& c) {
    Explainer& explainer = c.session.explainer();
    const OperationWatch progress(c);
    c.onCancel([&c] { c.session.control().cancel(); });
    c.wakeOn(&explainer, &Explainer::changed);
    explain::GradualText text;
    const QObject scope;
    QObject::connect(&explainer, &Explainer::changed, &scope, [&] {
        for (const QString& line : text.facts(explainer.facts())) {
            c.print(c.tidy(line));
        }
    });
    const bool over = co_await c.untilAtMost([&] { return !explainer.explaining(); }, c.line.within);
    if (!over) {
        co_return timeout(u"still under way (%1); `cancel` ends it"_s.arg(c.session.control().operation()));
    }
    if (explainer.explanation() == nullptr) {
        co_return failure(u"there is none for this job; start with `explain`"_s);
    }
    for (const QString& line : text.rest(*explainer.explanation())) {
        c.print(c.tidy(line));
    }
    const QJsonObject data = explain::toJson(*explainer.explanation());
    for (const QString& key : data.keys()) {
        c.reply.set(key, data[key]);
    }
    co_return Unit{};
}

Task<> explainVerb(Context& c) {
    const ExplainRequest request = co_await readExplainRequest(c);
    const Status begun = c.session.explainer().start(request);
    co_await begun;
    c.tracker().dropResume();
    co_return co_await explanationVerb(c);
}

Task<> gotoStepVerb(Context& c) {
    const Status begun = c.session.explainer().goTo(c.line.words.first().toInt() - 1);
    co_await awaitSearch(c, begun);
    listRanks(c, {c.session.ranks().shownRank()});
    co_return Unit{};
}

} // namespace

void addExplainVerbs(Registry& registry) {
    registry.add({.usage = u"explain [budget SECONDS] [number TEXT | section SECTION at FILE:LINE]",
                  .help = u"find the cause of a hang, a failure, a NaN, a difference from the good run or a "
                          u"printed number; waits",
                  .example = u"explain number energy =",
                  .arguments = {arg::anyWords(arg::Word)},
                  .waits = true,
                  .handler = explainVerb});
    registry.add({.usage = u"explanation",
                  .help = u"print the result of the last `explain`, also of a cancelled one; waits",
                  .example = u"explanation",
                  .waits = true,
                  .handler = explanationVerb});
    registry.add({.usage = u"goto-step N",
                  .help = u"go to step N of the last `explain`; waits",
                  .example = u"goto-step 1",
                  .arguments = {arg::required(arg::Integer)},
                  .waits = true,
                  .handler = gotoStepVerb});
}

} // namespace stopline::app
