#include "replay/session/explain/explainer.h"

#include "replay/session/api/memory_api.h"
#include "replay/session/api/saved_rank_api.h"
#include "replay/session/core/core.h"
#include "replay/session/explain/callers.h"
#include "replay/session/explain/facts.h"
#include "replay/session/explain/good_build.h"
#include "replay/session/explain/growth/growth_rule.h"
#include "replay/session/explain/input_rules.h"
#include "replay/session/explain/replay_judge.h"
#include "replay/session/explain/rules.h"
#include "replay/session/explain/step_names.h"
#include "replay/session/search/history_coverage.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool anyRank(const Implementations& session, bool (*test)(const RankView&)) {
    for (int rank = 0; rank < session.ranks.rankCount(); ++rank) {
        if (test(session.ranks.rank(RankId(rank)))) {
            return true;
        }
    }
    return false;
}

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

/// The rules start from a job that stands still in the present, and from its findings.
Task<> settleJob(Inquest& inquest) {
    const Implementations& session = inquest.session;
    const Inquest::Condition isAnalysed = [&session] { return !session.findings.busy(); };
    if (session.findings.deadlock() == nullptr) { // ranks that poll are deadlocked only while they run
        co_await pauseJob(session);
    }
    if (anyRank(session, [](const RankView& view) { return view.past; })) {
        const QObject scope;
        Future<> arrived;
        QObject::connect(
            &session.events, &SessionEvents::operationFinished, &scope,
            [done = arrived.handler()] { done(); }, Qt::QueuedConnection);
        session.travel.present();
        co_await arrived;
    }
    if (!inquest.request.onlyEndless) {
        session.findings.update();
        co_await Inquest::until(isAnalysed);
        inquest.findings = session.findings.findings();
        inquest.ending = Ending::of(inquest, inquest.findings);
        co_await pauseJob(session);
    }
    co_return Unit{};
}

/// No search reaches behind a rank's first checkpoint.
Task<> noteLostHistory(Inquest& inquest) {
    Future<> refreshed;
    inquest.session.checkpoints.refresh(refreshed.handler());
    co_await refreshed;
    const Coverage history = coverageOfHistory(inquest.ranks, inquest.recording);
    const auto lost = std::ranges::find(history.gaps(), Coverage::Limit::LostStart, &Coverage::Gap::limit);
    if (lost != history.gaps().end()) {
        Coverage early;
        early.addGap(lost->limit, lost->reason, lost->ranks);
        inquest.ruleOut(u"a cause in the early part of the run"_s, early);
    }
    co_return Unit{};
}

using Rule = Task<> (*)(Inquest&);

std::vector<Rule> rulesFor(const Inquest& inquest) {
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

Task<> applyRules(Inquest& inquest) {
    ReplayJudge judge(inquest);
    co_await nextTurn();
    co_await settleJob(inquest);
    // The rules rely on the process of the failed rank, wherever their chains lead.
    const RankId subject =
        inquest.ending.failed ? inquest.ending.failed->rank : inquest.session.ranks.shownRank();
    const std::shared_ptr<const RankId> kept = SavedRankApi::of(inquest.session.events)->keep(subject);
    // The user's own question goes before the ending, and any other symptom before an unfinished job.
    if (inquest.request.output.isEmpty() && inquest.session.comparison.options().reference.isEmpty() &&
        inquest.ending.kind != explain::Symptom::Unfinished) {
        inquest.setSymptom(inquest.ending.kind, inquest.ending.text);
    }
    co_await gatherFacts(inquest);
    inquest.hasFacts = true;
    emit inquest.session.events.explanationChanged();
    co_await requireGoodBuild(inquest);
    co_await attempt(noteLostHistory(inquest));

    std::vector<Rule> rules = rulesFor(inquest);
    if (!inquest.request.onlyEndless) { // the rules report a run that cannot be read or searched
        const Result<bool> isInInput = co_await attempt(explainChangedInput(inquest));
        if (isInInput && isInInput.value()) {
            std::erase(rules, &explainDifference);
        }
        co_await attempt(explainUnknownKeys(inquest));
    }
    for (const Rule rule : rules) {
        const Status status = co_await attempt(rule(inquest));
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

} // namespace

Explainer::Explainer(Core& core, const ExplainAccess& access, GoodChain::SessionFactory sessions)
    : m_core(core), m_access(access), m_sessions(std::move(sessions)) {
    m_budget.setSingleShot(true);
    connect(&m_budget, &QTimer::timeout, this, [this] {
        interrupt(tr("The time budget of %1 s is used up.").arg(m_budget.interval() / 1000.0));
        m_access.session.control.cancel();
    });
    connect(&access.searches.operation(), &SearchOperation::cancelling, this,
            [this] { interrupt(tr("The search was cancelled.")); });
    connect(&core.job, &JobScope::renewed, this, [this] { // the steps lie in one job
        interrupt(tr("The job was replaced."));
        m_result.reset();
        emit m_core.events.explanationChanged();
    });
}

Explainer::~Explainer() = default;

Status Explainer::start(const ExplainRequest& request) {
    // A job without checkpoints leaves no process behind, but its output and findings remain.
    const RecordingApi& recording = m_access.session.recording;
    const bool hasRun = m_access.session.ranks.jobExists() || m_access.session.ranks.retired() ||
                        (recording.hasEvents() && recording.openedRecording().isEmpty());
    if (explaining()) {
        return failure(tr("an explanation is under way"));
    }
    if (!hasRun) {
        return failure(tr("there is no job; use `run`, or `replay` for a recording"));
    }
    if (!m_access.session.control.operation().isEmpty()) {
        return failure(tr("another operation is under way"));
    }
    m_result.reset();
    m_inquest = std::make_unique<Inquest>(m_access, m_sessions, request);
    if (!request.onlyEndless) { // it stands if the search is cancelled at once
        m_inquest->ending = Ending::of(m_access, {});
    }
    m_inquest->setActivity(tr("looking for a symptom"));
    m_budget.start(request.budget);
    m_tasks.start(applyRules(*m_inquest), [this](const Status& status) {
        if (!status) {
            m_inquest->result.interruption = Inquest::sentence(status.error().text);
        }
        m_inquest->endQueries();
        finish();
    });
    emit m_core.events.explanationChanged();
    return Unit{};
}

const explain::Explanation* Explainer::facts() const {
    return m_inquest && m_inquest->hasFacts && !m_inquest->request.onlyEndless ? &m_inquest->result : nullptr;
}

void Explainer::interrupt(const QString& why) {
    if (m_tasks.active()) {
        m_tasks.cancel();
        m_inquest->result.interruption = why;
        finish();
    }
}

void Explainer::finish() {
    m_budget.stop();
    QTimer::singleShot(Inquest::kPollTime, this, [this] {
        m_inquest->endQueries();
        if (m_access.searches.operation().active() || m_access.session.origin.reading()) {
            finish();
            return;
        }
        m_result = std::exchange(m_inquest, nullptr)->conclude();
        m_access.searches.operation().setSeriesProgress({});
        emit m_core.events.explanationChanged();
        emit m_core.events.verbsChanged();
    });
}

Status Explainer::goTo(qsizetype step) {
    const QVector<explain::Step> steps = m_result ? m_result->steps() : QVector<explain::Step>();
    if (step < 0 || step >= steps.size()) {
        return failure(steps.isEmpty() ? tr("there are no steps; start with `explain`")
                                       : tr("choose a step from 1 to %1").arg(steps.size()));
    }
    const explain::Step& chosen = steps[step];
    if (chosen.access) {
        return m_access.session.memory.goTo(*chosen.access);
    }
    if (chosen.target) {
        return m_access.searches.operation().begin(Verb::Go,
                                                   finishedTask(Destinations{{chosen.rank, *chosen.target}}));
    }
    return failure(tr("step %1 has no exact place in the run").arg(step + 1));
}

} // namespace stopline::replay
