#include "replay/analyses/session/good_run/section_search.h"

#include "replay/analyses/comparison/recorded_run.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/search/origin/origin_commands.h"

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
            {seek::OriginRequest::Kind::Operand, element.visit.moment, element.scalar.cell}};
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
    const Status begun = m_search.begin(Verb::Values, search(query));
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

Future<Result<compare::SectionReport>> SectionSearch::launch(const compare::SectionQuery& query) {
    m_worker.renew();
    const auto calls = m_worker.calls();
    const auto live = std::make_shared<LiveRun>(calls, m_record.recording, m_record.sources, m_ranks);
    Future<Result<compare::SectionReport>> result;
    const ResultHandler<compare::SectionReport> finish = result.handler();
    const auto answer = [this, finish](const Ask& ask, const Jobs& jobs, const std::function<void()>& done) {
        m_questions.start(ask(jobs),
                          [finish, done](const Status& status) { status ? done() : finish(status.error()); });
    };
    const auto work = [this, calls, live, query, finish, answer,
                       options = m_options](const ComparisonWorker::Post& post) {
        // After a cancel, the main thread may still hold the jobs.
        const auto onMainThread = [&](const Ask& ask) {
            return [&calls, &answer, ask](std::vector<compare::VisitJob>& jobs) {
                const auto shared = std::make_shared<std::vector<compare::VisitJob>>(std::move(jobs));
                calls->call(std::bind_front(answer, ask, shared));
                jobs = std::move(*shared);
            };
        };
        const std::function<void()> tick = [&calls, steps = 0U]() mutable {
            ++steps % 4096 == 0 ? calls->throwIfCancelled() : void();
        };
        compare::RecordedRun good(QFile::encodeName(options.reference).toStdString());
        post([finish,
              report = compare::compareSections(
                  {good, onMainThread(std::bind_front(&SectionSearch::askGoodRun, this, options.reference))},
                  {*live, onMainThread(std::bind_front(&SectionSearch::askBadRun, this))}, query, options,
                  tick)] { finish(report); });
    };
    m_worker.run(work, [finish](const QString& text) { finish(failure(text)); });
    return result;
}

VisitQuery SectionSearch::visitQueryOf(const Jobs& jobs, int line) const {
    VisitQuery query{m_query.section, m_query.file, line, {}};
    for (const compare::VisitJob& job : *jobs) {
        query.ranks << job.rank;
        query.sections[job.rank] = job.request;
    }
    return query;
}

Task<> SectionSearch::askBadRun(Jobs jobs) {
    m_search.setTitle(u"diff-values"_s);
    for (compare::VisitJob& job : *jobs) {
        if (const RankProcess* live = m_ranks.live(job.rank); live != nullptr && !live->ended()) {
            job.reached = live->view().place.event.value();
        }
    }
    const VisitQuery query = visitQueryOf(jobs, m_query.line);
    PastValues values = co_await m_bad.collect(query);
    for (const RankVisits& one : values.ranks) {
        if (!one.summary) {
            co_return failure(one.error.isEmpty() ? rankSentence(one.rank, "has not answered") : one.error);
        }
    }
    answerVisitJobs(*jobs, std::move(values.ranks));
    co_return Unit{};
}

Task<> SectionSearch::askGoodRun(QString recording, Jobs jobs) {
    Future<Result<std::vector<RankVisits>>> collected;
    m_good.collect(
        recording, visitQueryOf(jobs, m_query.goodLine != 0 ? m_query.goodLine : m_query.line),
        [this, jobs](qsizetype answered) {
            m_search.setTitle(
                tr("diff-values, good run, %1 of %2 ranks done").arg(answered).arg(jobs->size()));
        },
        collected.handler());
    Result<std::vector<RankVisits>> answers = co_await collected;
    if (!answers) {
        co_return failure(tr("in the good run, %1").arg(answers.error().text));
    }
    m_search.setTitle(u"diff-values"_s);
    answerVisitJobs(*jobs, std::move(answers.value()));
    co_return Unit{};
}

Target SectionSearch::targetOf(const seek::Visit& visit) const {
    return m_search.targetOf({visit.moment, visit.event, visit.pc}, StopWhy::Step);
}

Task<Destinations> SectionSearch::search(compare::SectionQuery query) {
    co_await m_search.refreshTrace();
    const Result<compare::SectionReport> report = co_await launch(query);
    m_report = co_await report;
    m_stage = Stage::Moving;
    m_good.close();
    emit m_signals.comparisonChanged();
    if (!m_report->difference) {
        co_return Destinations();
    }
    Destinations targets;
    for (const auto& listed : m_report->elements()) {
        targets.try_emplace(listed.element.rank, targetOf(listed.element.visit));
    }
    for (const auto& [rank, visit] : m_report->difference->visits) {
        targets.try_emplace(rank, targetOf(visit));
    }
    co_return targets;
}

void SectionSearch::onFinished(bool ok) {
    const Stage stage = std::exchange(m_stage, Stage::Idle);
    if (stage == Stage::Comparing) {
        m_worker.cancel();
        m_questions.cancel();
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
