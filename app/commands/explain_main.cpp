#include "app/commands/explain_main.h"

#include "app/batch/exit_codes.h"
#include "app/cli/session_setup.h"
#include "app/commands/check_main.h"
#include "app/commands/job_output.h"
#include "app/commands/memory_check_run.h"
#include "app/commands/record_main.h"
#include "app/commands/terminal_consent.h"
#include "replay/analyses/explain/answer/presentation.h"
#include "replay/analyses/explain/explain_budget.h"
#include "replay/analyses/explain/explainer.h"

#include <QJsonDocument>

#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

Result<explain::Explanation> explainJob(replay::Explainer& explainer, MemoryCheckRun& run,
                                        const replay::ExplainRequest& request,
                                        explain::GradualText* text = nullptr) {
    if (const Status begun = explainer.start(request); !begun) {
        return begun.error();
    }
    run.awaitSearch([&] {
        if (const QStringList facts = text != nullptr ? text->facts(explainer.facts()) : QStringList();
            !facts.isEmpty()) {
            beginOwnLine(stdout);
            std::fputs(::isatty(STDERR_FILENO) != 0 ? "\r\033[K" : "", stderr); // the line of progress
            std::puts(facts.join(u'\n').toUtf8().constData());
            std::fflush(stdout);
        }
        return !explainer.explaining();
    });
    return *explainer.explanation();
}

/// Only a proven endless loop ends the run.
bool loopsForEver(replay::UsesAll session, MemoryCheckRun& run, std::chrono::seconds budget) {
    for (int rank = 0; rank < session.ranks().rankCount(); ++rank) {
        if (session.ranks().live(RankId(rank)).place.event.value() < 2) {
            return false;
        }
    }
    const auto found = explainJob(session.explainer(), run, {.budget = budget, .onlyEndless = true});
    if (found && !found.value().verdicts.empty() && !found.value().isConfirmed()) {
        const explain::Verdict& lead = found.value().verdicts.front();
        say(u"%1: %2 Ctrl+C stops the job and explains the loop."_s.arg(
            replay::lineText(lead.steps.first().location), lead.claim));
    } else if (found && found.value().verdicts.empty() && found.value().hasSymptom()) {
        say(u"the job is still running, and no endless loop was found. Ctrl+C stops it and explains the run so far."_s);
    }
    return found && found.value().isConfirmed();
}

} // namespace

int runExplain(replay::UsesAll session, const CommandLine& line) {
    TerminalConsent consent;
    consent.askAhead(line.comparison.reference);
    if (consent.refused()) {
        return kScriptWrong;
    }
    applySessionOptions(session, line);
    MemoryCheckRun run(session, line);
    run.keepJobForSearch();
    // The job stands still during each test for a loop. Most jobs are healthy and end soon after the first
    // one.
    std::chrono::seconds budget(7);
    if (!run.runJob(
            [&] { return loopsForEver(session, run, std::exchange(budget, std::chrono::seconds(20))); })) {
        return kScriptWrong; // the session has said why
    }
    if (consent.refused()) {
        return kScriptWrong;
    }
    if (run.interrupted()) {
        say(u"explaining the run so far. Another Ctrl+C cancels that."_s);
        run.forgetInterrupt();
    }
    // The run passes only warnings on, but the search also announces its second jobs.
    QObject::connect(session.events(), &replay::SessionEvents::message, &run,
                     [session](replay::Severity severity, const QString& notice, const QString& remedy) {
                         if (severity == replay::Severity::Info && session.explainer().explaining()) {
                             std::fputs(::isatty(STDERR_FILENO) != 0 ? "\r\033[K" : "", stderr);
                             say((notice + u' ' + remedy).trimmed());
                         }
                     });
    explain::GradualText text;
    replay::ExplainRequest request = line.explain;
    if (request.budget.count() == 0) {
        request.budget = replay::defaultExplainBudget(session.recording().timeline());
    }
    const auto found = explainJob(session.explainer(), run, request, line.json ? nullptr : &text);
    if (!found || (found.value().verdicts.empty() && !session.recording().hasEvents())) {
        say(u"The run cannot be explained, because it has left no history. If no cause is given above, `stopline doctor` examines the job."_s);
        return kScriptWrong;
    }
    const explain::Explanation& result = found.value();
    beginOwnLine(stdout);
    std::puts((line.json ? QJsonDocument(toJson(result)).toJson(QJsonDocument::Compact)
                         : text.rest(result).join(u'\n').toUtf8())
                  .constData());
    std::fflush(stdout);
    if (!writeReport(line.check.html, replay::kHtmlOutput,
                     [&] { return htmlPage(result, publicCommandOf(session.job().launch())); })) {
        return kScriptWrong;
    }
    if (run.interrupted()) {
        return kScriptWrong;
    }
    if (result.hasSymptom()) {
        return kScriptFailed;
    }
    if (result.interruption.isEmpty()) {
        return kScriptOk;
    }
    return kScriptWrong;
}

} // namespace stopline::app
