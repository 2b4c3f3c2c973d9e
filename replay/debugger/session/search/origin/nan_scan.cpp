#include "replay/debugger/session/search/origin/nan_scan.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/search/operation/history_queries.h"
#include "replay/debugger/session/search/operation/past_coverage.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

void NanScan::clear() {
    m_list = {};
    m_unfinished.clear();
    m_doubts.clear();
    m_hint.clear();
}

void NanScan::markVisited(qsizetype operation) {
    m_list.operations[operation].visited = true;
    m_list.current = operation;
}

Task<qsizetype> NanScan::run(NanList::Request request) {
    co_await m_search.refreshTrace();
    if (request != NanList::Request::Next || m_list.operations.isEmpty()) {
        clear();
        m_trustsFlags = request != NanList::Request::All;
        if (m_search.history() != nullptr) {
            co_await provideTimeOfException();
        }
        for (const RankProcess* live : m_ranks.liveProcesses()) {
            m_unfinished[live->rank()] = {0, m_trustsFlags, !m_trustsFlags};
        }
    }
    std::map<RankId, std::string> errors;
    std::vector<Task<>> scans;
    for (const auto& unfinished : m_unfinished) {
        const RankId rank = unfinished.first;
        const auto awaitsVisit = [rank](const NanOperation& one) {
            return one.link.rank == rank && !one.visited;
        };
        if (std::ranges::none_of(m_list.operations, awaitsVisit)) {
            scans.push_back(ask(rank, errors));
        }
    }
    co_await runAll(scans);
    co_return conclude(errors);
}

/// The flags in the images tell where the first exception lies. If they do not, the search has the time
/// around the ranks' places.
Task<> NanScan::provideTimeOfException() {
    HistoryPast& history = *m_search.history();
    const std::function<std::optional<ImageHint>()> read =
        std::bind_front(findFirstException, history.stored());
    std::optional<ImageHint> hint;
    if (m_trustsFlags) {
        hint = co_await readInBackground(read);
    }
    std::vector<PastNeed> needs;
    SpanRequest request;
    if (hint) {
        request = {.fromNs = hint->time.fromNs, .toNs = hint->time.toNs, .ranks = hint->ranks};
        m_hint = hint->text;
    }
    for (const RankId rank : history.usualRanks()) {
        needs.push_back(history.needAtPlace(rank, PastNeed::Extent::Wide));
        if (!request.ranks.contains(rank)) {
            request.ranks << rank;
        }
    }
    Future<Status> providing = m_search.runSteps(hint ? history.serveTime(request) : history.serve(needs));
    const Status provided = co_await providing;
    co_return provided;
}

Task<> NanScan::ask(RankId rank, std::map<RankId, std::string>& errors) {
    seek::Query query = m_unfinished.at(rank);
    // A replay would run on beyond a stop between two calls.
    RankProcess* live = m_ranks.live(rank);
    if (live != nullptr && live == m_ranks.current(rank) && live->stopped()) {
        const Result<Mark> present = co_await m_search.markOf(live);
        query.mark = present ? present.value() : seek::Mark();
    }
    const seek::Answer answer = co_await m_search.askInSpan(rank, query);
    add(rank, answer);
    if (!answer.error.empty()) {
        errors[rank] = answer.error;
    }
    co_return Unit{};
}

void NanScan::add(RankId rank, const seek::Answer& answer) {
    seek::NanRange& range = m_unfinished.at(rank);
    const seek::NanLinks found = answer.resultOf<seek::NanRange>();
    range.firstSegment = found.nextSegment;
    for (const seek::Link& link : found.links) {
        range.knownLines.push_back(link.spot.place());
        const OriginLink shown = OriginLink::from(rank, link, {{}, QStringLiteral("real"), {}});
        const NanOperation operation{shown, link.spot.moment, depthOf(rank, shown.event)};
        const auto place = std::ranges::upper_bound(
                               m_list.operations, std::pair(operation.depth, rank), {},
                               [](const NanOperation& one) { return std::pair(one.depth, one.link.rank); }) -
                           m_list.operations.begin();
        m_list.operations.insert(place, operation);
        if (m_list.current >= place) {
            ++*m_list.current;
        }
    }
    if (found.nextSegment == 0) {
        m_unfinished.erase(rank);
    }
    std::vector<std::string> doubts = answer.doubts.texts();
    if (!answer.error.empty()) {
        doubts.push_back(answer.error);
    }
    for (const std::string& doubt : doubts) {
        if (!m_doubts[doubt].contains(rank)) {
            m_doubts[doubt] << rank;
        }
    }
}

/// An operation that can have caused another one has fewer events in its past.
quint64 NanScan::depthOf(RankId rank, EventIndex event) const {
    const Timeline& timeline = m_recording.timeline();
    const auto call =
        event.value() != 0 && event <= timeline.lastEvent(rank) ? timeline.callAt(rank, event) : std::nullopt;
    quint64 depth = call ? 0 : event.value();
    for (const Place& place :
         call ? timeline.pastFrontier({*call, !timeline.isBegin(rank, event)}).cut : Cut()) {
        depth += place.event.value();
    }
    return depth;
}

Result<qsizetype> NanScan::conclude(const std::map<RankId, std::string>& errors) {
    m_list.complete = m_unfinished.empty();
    m_list.notes = m_hint.isEmpty() ? QStringList() : QStringList(m_hint);
    if (const RestoredRanks* saved = RestoredRanks::of(m_recording.execution().spec)) {
        if (const QString advice = saved->saves().adviceForNan(m_ranks.loneRanks()); !advice.isEmpty()) {
            m_list.notes << advice;
        }
        if (const QVector<RankId> others = saved->ranksBesides(m_ranks.loneRanks()); !others.isEmpty()) {
            m_list.notes << QObject::tr(
                                "the list leaves out %1; select a saved rank to restore it, and search again")
                                .arg(rankListText(others));
        }
    }
    for (auto& [doubt, ranks] : m_doubts) {
        std::ranges::sort(ranks);
        m_list.notes << QObject::tr("the list may be incomplete for %1: %2")
                            .arg(rankListText(ranks), rankSentence(ranks.first(), doubt));
    }
    Coverage& coverage = m_list.coverage = coverageOfHistory(m_ranks, m_recording);
    for (const auto& [rank, error] : errors) {
        coverage.dropRank(rank, Coverage::Limit::Unfinished, QObject::tr("the search has failed"));
    }
    const auto next = std::ranges::find(m_list.operations, false, &NanOperation::visited);
    if (next != m_list.operations.end()) {
        // An earlier operation can lie in the part that was left out.
        if (const QString note = noteOnCoverage(coverage); m_list.notes.isEmpty() && !note.isEmpty()) {
            m_list.notes << note;
        }
        return next - m_list.operations.begin();
    }
    if (coverage.extent() == Coverage::Extent::None && !errors.empty()) {
        return Error{ErrorCode::Unavailable, rankSentence(errors.begin()->first, errors.begin()->second)};
    }
    QString why =
        !m_list.operations.isEmpty()
            ? negativeAnswer(QObject::tr("no further line has made a NaN or an infinity"), coverage)
            : negativeAnswer(QObject::tr("no operation was found that made a NaN or an infinity"), coverage) +
                  QObject::tr(". One that is a constant, was read from a file or arose in a reduction is "
                              "found by `origin`");
    if (m_trustsFlags && m_list.operations.isEmpty()) {
        why += QObject::tr(". If the program clears its floating-point flags, use `first-nan all`");
    }
    return Error{ErrorCode::Unavailable, (QStringList(why) + m_list.notes.mid(0, 1)).join(u"; ")};
}

} // namespace stopline::replay
