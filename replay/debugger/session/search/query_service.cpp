#include "replay/debugger/session/search/query_service.h"

#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/control/history_past.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/search/operation/trials.h"
#include "replay/debugger/session/search/origin/input_search.h"
#include "replay/debugger/session/stops/stop_system.h"

namespace stopline::replay {

namespace {

Task<Destinations> stayDuring(Task<> task) {
    co_await task;
    co_return Destinations();
}

} // namespace

QueryService::QueryService(Core& core, RecordSystem& record, StopSystem& stops, SearchSystem& searches)
    : m_ranks(core.ranks), m_inspector(stops.inspector), m_searches(searches), m_search(searches.operation()),
      m_nans(core.ranks, record.recording, m_search) {
    connect(&m_search, &SearchOperation::cancelling, this, &QueryApi::cancelling);
    connect(&core.job, &JobScope::renewed, this, &QueryApi::jobReplaced);
}

Status QueryService::hold(Task<> task) {
    const QString why = m_search.whyNot(); // begin() alone might re-execute the job
    return why.isEmpty() ? m_search.begin(Verb::Origin, stayDuring(std::move(task))) : failure(why);
}

void QueryService::setProgress(const QString& text) {
    m_search.setSeriesProgress(text);
    if (!text.isEmpty()) {
        m_search.setTitle(text);
    }
}

Task<seek::Answer> QueryService::send(RankId rank, seek::Query query) {
    co_return co_await m_search.require(rank, query);
}

Task<QueryApi::Followed> QueryService::follow(OriginChain chain, OriginChoice choice) {
    const ChainSearch::Outcome outcome =
        co_await m_searches.originCommands().extension().extend(chain, choice);
    co_return Followed{outcome.chain, outcome.lastQuery.value().choice};
}

Task<OriginChain> QueryService::findInput(Followed followed) {
    co_await searchInput(m_search, followed.chain, followed.last);
    co_return followed.chain;
}

Task<inputs::Source> QueryService::originalOf(inputs::Source source) {
    return replay::originalOf(m_search, std::move(source));
}

Task<> QueryService::findNans() {
    m_nans.clear();
    const Result<qsizetype> first = co_await attempt(m_nans.run(NanList::Request::First));
    co_return first || m_nans.list().complete ? Status(Unit{}) : first.error();
}

Task<QueryApi::Writer> QueryService::writerOfLine(QString file, qsizetype number, QString text) {
    QVector<RankId> ranks;
    std::ranges::transform(m_ranks.liveProcesses(), std::back_inserter(ranks), &RankProcess::rank);
    const LineOfFile line{.file = file, .text = text, .number = number};
    const LineWriter writer = co_await searchWriterOfLine(m_search, m_ranks, ranks, line);
    co_return Writer{.rank = writer.rank, .statement = {.value = writer.spot, .doubts = writer.doubts}};
}

Task<experiment::Trial> QueryService::test(RankId rank, experiment::Request request) {
    co_return co_await runTrial(m_search, rank, request);
}

/// An earlier query may have given the rank another span of a long history.
Task<> QueryService::endDetour(RankId rank) {
    HistoryPast* history = m_search.history();
    if (history == nullptr || !history->isOnDetour(rank) || !m_search.active()) {
        co_return Unit{};
    }
    const std::vector<PastNeed> needs(1, history->needAtPlace(rank, PastNeed::Extent::Past));
    Future<Status> serving = m_search.runSteps(history->serve(needs));
    const Status served = co_await serving;
    co_return served;
}

Task<Mark> QueryService::presentMark(RankId rank) {
    co_await endDetour(rank);
    RankProcess* live = m_ranks.live(rank);
    if (live == nullptr) {
        co_return failure(rankSentence(rank, SearchOperation::kNoProcess));
    }
    const Result<Mark> mark = co_await m_search.markOf(live);
    co_return mark;
}

Status QueryService::goTo(RankId rank, const Target& target) {
    const Destinations there{{rank, target}};
    return m_search.begin(Verb::Go, finishedTask(there));
}

Task<QJsonValue> QueryService::callHelper(RankId rank, FrameId frame, const char* name,
                                          QJsonArray arguments) {
    co_await endDetour(rank);
    Future<Result<QJsonValue>> reply;
    m_inspector.callHelper(rank, frame, name, arguments, reply.handler());
    const Result<QJsonValue> answer = co_await reply;
    co_return answer;
}

} // namespace stopline::replay
