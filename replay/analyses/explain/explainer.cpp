#include "replay/analyses/explain/explainer.h"

#include "replay/analyses/explain/plans/plans.h"
#include "replay/analyses/session/api/memory_api.h"
#include "replay/debugger/session/api/saved_rank_api.h"

namespace stopline::replay {

Explainer::Explainer(const Implementations& session) : m_session(session) {
    m_budget.setSingleShot(true);
    connect(&m_budget, &QTimer::timeout, this, [this] {
        interrupt(tr("The time budget of %1 s is used up.").arg(m_budget.interval() / 1000.0));
        m_session.control.cancel();
    });
    connect(&session.queries, &QueryApi::cancelling, this,
            [this] { interrupt(tr("The search was cancelled.")); });
    connect(&session.queries, &QueryApi::closing, this, [this] { m_tasks.cancel(); });
    connect(&session.queries, &QueryApi::jobReplaced, this, [this] { // the steps lie in one job
        if (explaining() && m_inquest->isRestoringRanks) {
            return;
        }
        interrupt(tr("The job was replaced."));
        m_result.reset();
        emit changed();
    });
}

Explainer::~Explainer() = default;

Status Explainer::start(const ExplainRequest& request) {
    // A job without checkpoints leaves no process behind, but its output and findings remain.
    const RecordingApi& recording = m_session.recording;
    const bool hasHistory = m_session.savedRanks != nullptr && m_session.savedRanks->history() != nullptr;
    const bool hasRun = hasHistory || m_session.ranks.jobExists() || m_session.ranks.retired() ||
                        (recording.hasEvents() && recording.openedRecording().isEmpty());
    if (explaining()) {
        return failure(tr("an explanation is under way"));
    }
    if (!hasRun) {
        return failure(tr("there is no job; use `run`, or `replay` for a recording"));
    }
    if (!m_session.control.operation().isEmpty()) {
        return failure(tr("another operation is under way"));
    }
    m_result.reset();
    m_inquest = std::make_unique<Inquest>(m_session, request, [this] { emit changed(); });
    m_inquest->allowsSecondJobs = m_allowsSecondJobs;
    if (!request.onlyEndless) { // it stands if the search is cancelled at once
        m_inquest->ending = Ending::of(m_session, {});
    }
    m_inquest->setActivity(tr("looking for a symptom"));
    m_budget.start(request.budget);
    m_tasks.start(followPlans(*m_inquest), [this](const Status& status) {
        if (!status) {
            m_inquest->result.interruption = Inquest::sentence(status.error().text);
        }
        m_inquest->endQueries();
        finish();
    });
    emit changed();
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
        if (m_session.searches.searching() || m_session.origin.reading()) {
            finish();
            return;
        }
        m_result = std::exchange(m_inquest, nullptr)->conclude();
        m_session.queries.setProgress({});
        emit changed();
        emit m_session.events.verbsChanged();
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
        return m_session.memory->goTo(*chosen.access);
    }
    if (chosen.target) {
        return m_session.queries.goTo(chosen.rank, *chosen.target);
    }
    return failure(tr("step %1 has no exact place in the run").arg(step + 1));
}

} // namespace stopline::replay
