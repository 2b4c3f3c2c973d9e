#include "replay/session/search/section_search.h"

#include "replay/compare/recorded_run.h"
#include "replay/session/record/record_system.h"
#include "replay/session/search/origin_commands.h"

#include <QFile>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

void answerVisitJobs(std::vector<compare::VisitJob>& jobs, std::vector<RankVisits> answers) {
    for (std::size_t i = 0; i < jobs.size(); ++i) {
        jobs[i].visits = std::move(answers.at(i).visits);
        jobs[i].summary = answers[i].summary.value_or(seek::VisitSummary());
        for (const std::string& doubt : answers[i].doubts) {
            jobs[i].doubts << QString::fromStdString(doubt);
        }
    }
}

OriginChoice choiceOf(const compare::SectionElement& element) {
    return {element.rank,
            element.scalar,
            {seek::Query::Kind::Operand, {}, element.visit.moment, {}, element.scalar.cell}};
}

} // namespace

SectionSearch::SectionSearch(Core& core, RecordSystem& record, SearchOperation& search,
                             OriginCommands& origin, const compare::Options& options,
                             GoodChain::SessionFactory sessions)
    : m_signals(core.events), m_ranks(core.ranks), m_record(record), m_search(search), m_origin(origin),
      m_options(options), m_bad(core.ranks, search), m_good(std::move(sessions)) {
    connect(&search, &SearchOperation::finished, this, &SectionSearch::onFinished);
    connect(&core.job, &JobScope::renewed, this, [this] { // visits hold only in one job
        m_report.reset();
        emit m_signals.comparisonChanged();
    });
}

Status SectionSearch::start(const compare::SectionQuery& query) {
    if (m_options.reference.isEmpty()) {
        return Error{ErrorCode::Unavailable, tr("no recording of a good run has been chosen")};
    }
    const Status begun = m_search.begin(Verb::Values, [this, query] {
        m_record.follower.refresh(m_search.whileSearching([this, query] { launch(query); }));
    });
    if (begun && m_search.active()) {
        m_query = query;
        m_report.reset();
        m_error.clear();
        m_followedValue = false;
        m_stage = Stage::Comparing;
        emit m_signals.comparisonChanged();
    }
    return begun;
}

void SectionSearch::launch(const compare::SectionQuery& query) {
    m_worker.renew();
    const auto calls = m_worker.calls();
    const auto live = std::make_shared<LiveRun>(calls, m_record.recording, m_record.sources, m_ranks);
    const auto work = [this, calls, live, query, options = m_options](const ComparisonWorker::Post& post) {
        // After a cancel, the main thread may still hold the jobs.
        const auto onMainThread =
            [&calls](const std::function<void(const Jobs&, const std::function<void()>&)>& ask) {
                return [&calls, ask](std::vector<compare::VisitJob>& jobs) {
                    const auto shared = std::make_shared<std::vector<compare::VisitJob>>(std::move(jobs));
                    calls->call([ask, shared](const auto& done) { ask(shared, done); });
                    jobs = std::move(*shared);
                };
            };
        const std::function<void()> tick = [&calls, steps = 0U]() mutable {
            ++steps % 4096 == 0 ? calls->throwIfCancelled() : void();
        };
        compare::RecordedRun good(QFile::encodeName(options.reference).toStdString());
        post([this,
              report = compare::compareSections(
                  {good, onMainThread(std::bind_front(&SectionSearch::askGoodRun, this, options.reference))},
                  {*live, onMainThread(std::bind_front(&SectionSearch::askBadRun, this))}, query, options,
                  tick)] { conclude(report); });
    };
    m_worker.run(work, [this](const QString& text) { m_search.end(text); });
}

VisitQuery SectionSearch::visitQueryOf(const Jobs& jobs, int line) const {
    VisitQuery query{m_query.section, m_query.file, line, {}};
    for (const compare::VisitJob& job : *jobs) {
        query.ranks << job.rank;
        query.sections[job.rank] = job.request;
    }
    return query;
}

void SectionSearch::askBadRun(const Jobs& jobs, const std::function<void()>& done) {
    m_search.setTitle(u"diff-values"_s);
    for (compare::VisitJob& job : *jobs) {
        if (const RankProcess* live = m_ranks.live(job.rank); live != nullptr && !live->ended()) {
            job.reached = live->view().place.event.value();
        }
    }
    m_bad.collect(
        visitQueryOf(jobs, m_query.line), [] {},
        [this, jobs, done] {
            std::vector<RankVisits> answers = std::exchange(m_bad.values().ranks, {});
            const auto failed =
                std::ranges::find_if(answers, [](const RankVisits& one) { return !one.summary; });
            if (failed != answers.end()) {
                m_search.end(failed->error.isEmpty() ? rankSentence(failed->rank, "has not answered")
                                                     : failed->error);
                return;
            }
            answerVisitJobs(*jobs, std::move(answers));
            done();
        });
}

void SectionSearch::askGoodRun(const QString& recording, const Jobs& jobs,
                               const std::function<void()>& done) {
    m_good.collect(
        recording, visitQueryOf(jobs, m_query.goodLine != 0 ? m_query.goodLine : m_query.line),
        [this, jobs](qsizetype answered) {
            m_search.setTitle(
                tr("diff-values, good run, %1 of %2 ranks done").arg(answered).arg(jobs->size()));
        },
        [this, jobs, done](Result<std::vector<RankVisits>> answers) {
            if (!answers) {
                m_search.end(tr("in the good run, %1").arg(answers.error().text));
                return;
            }
            m_search.setTitle(u"diff-values"_s);
            answerVisitJobs(*jobs, std::move(answers.value()));
            done();
        });
}

Target SectionSearch::targetOf(const seek::Visit& visit) const {
    return m_search.targetOf({visit.moment, visit.event, visit.pc}, StopWhy::Step);
}

void SectionSearch::conclude(compare::SectionReport report) {
    m_report = std::move(report);
    m_stage = Stage::Moving;
    m_good.close();
    emit m_signals.comparisonChanged();
    if (!m_report->difference) {
        m_search.end({});
        return;
    }
    std::map<RankId, Target> targets;
    for (const auto& listed : m_report->elements()) {
        targets.try_emplace(listed.element.rank, targetOf(listed.element.visit));
    }
    for (const auto& [rank, visit] : m_report->difference->visits) {
        targets.try_emplace(rank, targetOf(visit));
    }
    m_search.moveTo(targets);
}

void SectionSearch::onFinished(bool ok) {
    const Stage stage = std::exchange(m_stage, Stage::Idle);
    if (stage == Stage::Comparing) {
        m_worker.cancel();
        m_good.close();
        m_error = m_search.result().error().text;
        emit m_signals.comparisonChanged();
    } else if (stage == Stage::Moving && ok && m_report && !m_report->elements().empty() &&
               m_report->elements().front().element.scalar.cell.address != 0) {
        std::ignore = follow(0);
    }
}

Status SectionSearch::follow(std::size_t element) {
    if (!m_report || element >= m_report->elements().size()) {
        return Error{ErrorCode::Unavailable, tr("there is no element %1").arg(element + 1)};
    }
    const compare::SectionElement& chosen = m_report->elements()[element].element;
    const std::optional<compare::SectionElement>& partner = m_report->elements()[element].partner;
    if (chosen.scalar.cell.address == 0) {
        return Error{ErrorCode::Unavailable,
                     tr("%1 is not in memory, so it has no origin").arg(chosen.scalar.expression)};
    }
    const GoodRun good{.recording = m_options.reference,
                       .differs = std::bind_front(&compare::Tolerance::isExceeded, m_options.tolerance),
                       .sameLayout = false};
    const Status begun = partner ? m_origin.startWithCounterpart(choiceOf(chosen), choiceOf(*partner), good)
                                 : m_origin.startWith(choiceOf(chosen));
    m_followedValue = begun.ok();
    emit m_signals.comparisonChanged();
    return begun;
}

} // namespace stopline::replay
