#include "replay/analyses/explain/plans/plans.h"

#include "replay/analyses/explain/growth/growth_rule.h"
#include "replay/analyses/explain/inputs/input_rules.h"
#include "replay/analyses/explain/inquest/callers.h"
#include "replay/analyses/explain/inquest/facts.h"
#include "replay/analyses/explain/inquest/replay_judge.h"
#include "replay/analyses/explain/inquest/saved_end.h"
#include "replay/analyses/explain/inquest/step_names.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/job/stored/recorded_build.h"
#include "replay/debugger/session/api/saved_rank_api.h"

#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Task<> pauseJob(const Implementations& session) {
    const Inquest::Condition isStill = [&session] {
        return session.ranks.allStopped() || !session.ranks.anyoneLives();
    };
    if (!isStill()) {
        const Focus focus = session.ranks.focus();
        session.ranks.setFocus({});
        session.control.pause();
        session.ranks.setFocus(focus);
        co_await Inquest::until(isStill);
    }
    co_return Unit{};
}

/// The plans start from a job that stands still in the present, and from its findings.
Task<> settleJob(Inquest& inquest) {
    const Implementations& session = inquest.session;
    const Inquest::Condition isAnalysed = [&session] { return !session.findings->busy(); };
    if (session.findings->deadlock() == nullptr) { // ranks that poll are deadlocked only while they run
        co_await pauseJob(session);
    }
    if (session.control.whyNot(Verb::Present).isEmpty()) {
        const QObject scope;
        Future<> arrived;
        QObject::connect(
            &session.events, &SessionEvents::operationFinished, &scope,
            [done = arrived.handler()] { done(); }, Qt::QueuedConnection);
        session.travel.present();
        co_await arrived;
    }
    if (!inquest.request.onlyEndless) {
        co_await replayEndOfHistory(inquest);
        session.findings->update();
        co_await Inquest::until(isAnalysed);
        inquest.findings = session.findings->findings();
        inquest.ending = Ending::of(session, inquest.findings);
        co_await pauseJob(session);
    }
    co_return Unit{};
}

/// No search reaches behind a rank's first checkpoint.
Task<> noteLostHistory(Inquest& inquest) {
    co_await inquest.session.checkpoints.refresh();
    const Coverage history = inquest.history();
    const auto lost = std::ranges::find(history.gaps(), Coverage::Limit::LostStart, &Coverage::Gap::limit);
    if (lost != history.gaps().end()) {
        Coverage early;
        early.addGap(lost->limit, lost->reason, lost->ranks);
        inquest.ruleOut(u"a cause in the early part of the run"_s, early);
    }
    co_return Unit{};
}

/// If the good run's program has been rebuilt, the plans would blame values that they cannot compare.
Task<> requireGoodBuild(Inquest& inquest) {
    const QString path = inquest.session.comparison->options().reference;
    if (path.isEmpty() || QFileInfo(path).isDir() || inquest.request.onlyEndless) {
        co_return Unit{};
    }
    const std::function<QString()> check = std::bind_front(whyNotRecordedBuild, path);
    const QString why = co_await Inquest::inBackground(check);
    co_return failureIfAny(why.isEmpty() ? why : u"The good run cannot be replayed: "_s + why);
}

using Plan = Task<> (*)(Inquest&);

std::vector<Plan> plansFor(const Inquest& inquest) {
    if (inquest.request.onlyEndless) {
        return {explainLoop};
    }
    if (!inquest.request.output.isEmpty()) {
        return {explainNumber};
    }
    if (inquest.ending.kind == explain::Symptom::Killed) {
        return {explainLackOfMemory};
    }
    return {explainDifference, explainLackOfMemory, explainFailedRead, explainFailure,
            explainDeadlock,   explainNan,          explainMisuse,     explainLoop};
}

/// The state and output of a re-execution that has left its recording are those of no real run.
bool refuseDepartedReplay(Inquest& inquest) {
    const std::optional<Departure> departure = inquest.session.executions.departure();
    if (!departure) {
        return false;
    }
    const QString text =
        u"the re-execution has departed from the recording: rank %1 calls %2 instead of %3"_s.arg(
            rankText(departure->rank), departure->executed, departure->recorded);
    inquest.ending = {};
    inquest.findings.clear();
    inquest.leaveUndecided(text + u". Run the job itself under `explain`, or record it with --last"_s);
    return true;
}

} // namespace

Task<> followPlans(Inquest& inquest) {
    ReplayJudge judge(inquest);
    co_await nextTurn();
    co_await settleJob(inquest);
    if (refuseDepartedReplay(inquest) || refuseEarlyEnd(inquest)) {
        co_return Unit{};
    }
    // The plans rely on the process of the failed rank, wherever their chains lead.
    const RankId subject =
        inquest.ending.failed ? inquest.ending.failed->rank : inquest.session.ranks.shownRank();
    SavedRankApi* saved = inquest.session.savedRanks;
    const std::shared_ptr<const RankId> kept = saved != nullptr ? saved->keep(subject) : nullptr;
    // The user's own question goes before the ending, and any other symptom before an unfinished job.
    if (inquest.request.output.isEmpty() && inquest.session.comparison->options().reference.isEmpty() &&
        inquest.ending.kind != explain::Symptom::Unfinished) {
        inquest.setSymptom(inquest.ending.kind, inquest.ending.text);
    }
    co_await gatherFacts(inquest);
    inquest.showFacts();
    co_await requireGoodBuild(inquest);
    co_await attempt(noteLostHistory(inquest));

    std::vector<Plan> plans = plansFor(inquest);
    if (!inquest.request.onlyEndless) { // the plans report a run that cannot be read or searched
        const Result<bool> isInInput = co_await attempt(explainChangedInput(inquest));
        if (isInInput && isInInput.value()) {
            std::erase(plans, &explainDifference);
        }
        co_await attempt(explainUnknownKeys(inquest));
    }
    for (const Plan plan : plans) {
        const Status status = co_await attempt(plan(inquest));
        if (!status && !inquest.result.hasSymptom()) {
            inquest.result.interruption = Inquest::sentence(status.error().text);
        } else if (!status) {
            inquest.note(status.error().text);
        }
        if (!inquest.verdicts.empty()) {
            break;
        }
    }
    if (!inquest.request.onlyEndless) {
        co_await attempt(tieGrowthToSymptom(inquest));
        co_await nameInputsOfLead(inquest);
        co_await nameCallers(inquest);
        co_await nameTimeSteps(inquest);
        co_await attempt(listOtherNan(inquest));
    }
    co_return Unit{};
}

} // namespace stopline::replay
