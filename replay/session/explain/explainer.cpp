#include "replay/session/explain/explainer.h"

#include "replay/session/api/memory_api.h"
#include "replay/session/core/core.h"
#include "replay/session/explain/rules.h"

namespace stopline::replay {

namespace {

bool anyRank(const Implementations& session, bool (*test)(const RankView&)) {
    for (int rank = 0; rank < session.ranks.rankCount(); ++rank) {
        if (test(session.ranks.rank(RankId(rank)))) {
            return true;
        }
    }
    return false;
}

/// The rules start from a job that stands still in the present, and from its findings.
Task<> settleJob(Inquest& inquest) {
    const Implementations& session = inquest.session;
    const Inquest::Condition isStill = [&session] {
        return session.ranks.allStopped() || !session.ranks.anyoneLives();
    };
    const Inquest::Condition isAnalysed = [&session] { return !session.findings.busy(); };
    if (!isStill() && session.findings.deadlock() == nullptr) {
        const Focus focus = session.ranks.focus();
        session.ranks.setFocus({});
        session.control.pause();
        session.ranks.setFocus(focus);
        co_await Inquest::until(isStill);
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
    }
    co_return Unit{};
}

Task<> applyRules(Inquest& inquest) {
    using Rule = Task<> (*)(Inquest&);
    co_await nextTurn();
    co_await settleJob(inquest);
    const std::vector<Rule> rules =
        inquest.request.onlyEndless ? std::vector<Rule>{explainLoop}
        : !inquest.request.output.isEmpty()
            ? std::vector<Rule>{explainNumber}
            : std::vector<Rule>{explainDifference, explainFailure, explainDeadlock,
                                explainNan,        explainMisuse,  explainLoop};
    for (const Rule rule : rules) {
        const Status status = co_await attempt(rule(inquest));
        if (!status && inquest.result.kind.isEmpty()) {
            inquest.result.interruption = Inquest::sentence(status.error().text);
        } else if (!status) {
            inquest.note(status.error().text);
        }
        if (!inquest.verdicts.empty()) {
            break;
        }
    }
    co_return Unit{};
}

} // namespace

Explainer::Explainer(const Implementations& session, Core& core, SearchSystem& search, JobFiles& files,
                     GoodChain::SessionFactory sessions)
    : m_session(session), m_core(core), m_search(search), m_files(files), m_sessions(std::move(sessions)) {
    m_budget.setSingleShot(true);
    connect(&m_budget, &QTimer::timeout, this, [this] {
        interrupt(tr("The time budget of %1 s is used up.").arg(m_budget.interval() / 1000.0));
        m_session.control.cancel();
    });
    connect(&search.operation(), &SearchOperation::cancelling, this,
            [this] { interrupt(tr("The search was cancelled.")); });
    connect(&core.job, &JobScope::renewed, this, [this] { // the steps lie in one job
        interrupt(tr("The job was replaced."));
        m_result.reset();
        emit m_core.events.explanationChanged();
    });
}

Explainer::~Explainer() = default;

Status Explainer::start(const ExplainRequest& request) {
    const QString why = explaining() ? tr("an explanation is under way")
                        : !m_session.ranks.jobExists() && !m_session.ranks.retired()
                            ? tr("there is no job; use `run`, or `replay` for a recording")
                        : !m_session.control.operation().isEmpty() ? tr("another operation is under way")
                                                                   : QString();
    if (!why.isEmpty()) {
        return failure(why);
    }
    m_result.reset();
    m_inquest = std::make_unique<Inquest>(m_session, m_core.ranks, m_search, m_files, m_sessions, request);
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
        if (m_search.operation().active() || m_session.origin.reading()) {
            finish();
            return;
        }
        m_result = std::exchange(m_inquest, nullptr)->conclude();
        m_search.operation().setSeriesProgress({});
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
    return chosen.access   ? m_session.memory.goTo(*chosen.access)
           : chosen.target ? m_search.operation().begin(
                                 Verb::Go, finishedTask(Destinations{{chosen.rank, *chosen.target}}))
                           : failure(tr("step %1 has no exact place in the run").arg(step + 1));
}

} // namespace stopline::replay
