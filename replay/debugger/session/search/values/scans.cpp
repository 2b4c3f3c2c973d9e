#include "replay/debugger/session/search/values/scans.h"

#include "gdbmi/source/kept_sources.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/search/operation/past_coverage.h"
#include "replay/debugger/session/search/values/background_reader.h"
#include "replay/debugger/session/stops/stop_system.h"

#include <QScopeGuard>

namespace stopline::replay {

seek::ScanRange rangeOnHost(seek::ScanRange range, const RankTable& table, RankId rank,
                            const QVector<RankId>& ranks) {
    range.keptSources = source::keptSources();
    if (const RankProcess* live = table.live(rank)) {
        range.exited = live->ended();
        range.ranksOnHost = int(std::ranges::count_if(ranks, [&](RankId other) {
            return table.live(other) != nullptr && table.live(other)->view().host == live->view().host;
        }));
    }
    return range;
}

Scans::Scans(Core& core, const CurrentRecording& recording, StopSystem& stops, const SearchOperation& search)
    : m_events(core.events), m_ranks(core.ranks), m_recording(recording), m_targets(stops.targets),
      m_search(search), m_locator(core.ranks, search, stops.inspector),
      m_readers([this] { return std::make_shared<BackgroundReader>(m_ranks, m_search); }) {}

seek::ScanRange Scans::wholePast(RankId rank, const QVector<RankId>& ranks) const {
    return rangeOnHost({}, m_ranks, rank, ranks);
}

Coverage Scans::coverage(const std::map<RankId, seek::ScanRange>& ranges) const {
    return coverageOfHistory(m_ranks, m_recording, ranges);
}

void Scans::setProgress(const QString& text) {
    m_progress = text;
    // A scan also ends while its session is being destroyed.
    QMetaObject::invokeMethod(&m_events, &SessionEvents::operationChanged, Qt::QueuedConnection);
}

void Scans::cancelQueries() const {
    for (RankProcess* live : m_ranks.liveProcesses()) {
        live->seeker().cancelScans();
    }
}

Task<> Scans::supervise(Task<> work) {
    if (!m_progress.isEmpty()) {
        co_return failure(QObject::tr("another scan is under way; wait or cancel"));
    }
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        co_return failure(why);
    }
    Future<Status> ended;
    const auto end = ended.handler();
    const QObject listener;
    QObject::connect(&m_search, &SearchOperation::cancelling, &listener,
                     [end] { end(failure(QObject::tr("cancelled; the ranks stay where they are"))); });
    for (RankProcess* live : m_ranks.liveProcesses()) {
        QObject::connect(&live->seeker(), &SeekClient::progressed, &listener,
                         [this](const QString& text) { setProgress(text); });
        QObject::connect(
            live, &QObject::destroyed, &listener, [end] { end(failure(QObject::tr("the job has ended"))); },
            Qt::QueuedConnection);
    }
    setProgress(QObject::tr("searching"));
    const auto finish = qScopeGuard([this] {
        cancelQueries();
        setProgress({});
    });
    Future<> located;
    m_targets.refresh(located.handler());
    co_await located;
    TaskGroup tasks;
    tasks.start(std::move(work), end);
    const Status status = co_await ended;
    co_return status;
}

Task<Mark> Scans::knownMarkAt(RankId rank, End end) const {
    RankProcess* live = m_ranks.live(rank);
    if (end == End::ShownPlace) {
        co_return co_await m_search.currentMark(rank);
    }
    if (live == nullptr || live->ended()) {
        co_return Mark();
    }
    const Result<Mark> mark = co_await m_search.markOf(live);
    co_return mark;
}

Task<Mark> Scans::markAt(RankId rank, End end) {
    Future<> located;
    m_targets.refresh(located.handler());
    co_await located;
    co_return co_await knownMarkAt(rank, end);
}

Task<> Scans::ask(Job job, seek::Answer& answer) const {
    if (job.end != End::MarkOfQuery) {
        job.query.mark = co_await knownMarkAt(job.rank, job.end);
    }
    answer = co_await m_search.ask(job.rank, job.query);
    co_return Unit{};
}

Task<std::vector<seek::Answer>> Scans::run(std::vector<Job> jobs) {
    std::vector<seek::Answer> answers(jobs.size());
    std::vector<Task<>> questions;
    questions.reserve(jobs.size());
    for (std::size_t i = 0; i < jobs.size(); ++i) {
        questions.push_back(ask(jobs[i], answers[i]));
    }
    Task<> all = supervise(runAll(questions));
    co_await all;
    co_return std::move(answers);
}

Task<OriginChoice> Scans::locate(RankId rank, QString expression) {
    const RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        co_return Error{ErrorCode::NotStopped, rankSentence(rank, "is not stopped")};
    }
    Future<> located;
    m_targets.refresh(located.handler());
    co_await located;
    const ValueLocator::Start start = co_await m_locator.locate(rank, expression);
    co_return start.choice;
}

} // namespace stopline::replay
