#include "replay/debugger/session/search/values/background_reader.h"

#include "gdbmi/source/kept_sources.h"
#include "replay/debugger/job/clients/rank_debug_build.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/search/values/scans.h"
#include "replay/debugger/session/steps/python_outline.h"
#include "replay/protocol/background_protocol.h"

#include <QDir>
#include <QScopeGuard>

namespace stopline::replay {

namespace {

QStringList doubtsOfAnswer(RankId rank, const seek::Answer& answer) {
    QStringList doubts;
    for (const std::string& doubt : answer.doubts.texts()) {
        doubts << rankSentence(rank, doubt);
    }
    return doubts;
}

/// Without the top of a module or of a running function, which can precede the history.
std::vector<int> unvisitedStatements(const std::vector<PythonStatement>& outline, const FileVisits& visits) {
    const auto hasRun = [&visits](const PythonStatement& one) {
        return visits.lines.lower_bound(one.first) != visits.lines.upper_bound(one.last);
    };
    std::map<int, int> firstVisited; // by owner
    for (const PythonStatement& one : outline) {
        if (hasRun(one)) {
            firstVisited.try_emplace(one.owner, one.first);
        }
    }
    std::vector<int> lines;
    for (const PythonStatement& one : outline) {
        const auto first = firstVisited.find(one.owner);
        const bool isInHistory =
            first != firstVisited.end() ? first->second < one.first : one.owner != 0 && one.keyword != u"def";
        if (isInHistory && one.hasCode() && !hasRun(one)) {
            lines.push_back(one.first);
        }
    }
    return lines;
}

} // namespace

Task<seek::Answer> BackgroundReader::ask(RankId rank, seek::Query query) const {
    const QPointer live = m_ranks.live(rank);
    if (!live) {
        co_return failure(rankSentence(rank, SearchOperation::kNoProcess));
    }
    live->debugBuild().route(query);
    auto cancel = qScopeGuard([live, build = query.mark.build] {
        if (live) {
            live->seeker().ask({seek::BackgroundRequest(), {.build = build}}, [](const seek::Answer&) {});
        }
    });
    query = seek::inBackground(query);
    seek::Answer answer = co_await m_search.ask(rank, query);
    cancel.dismiss();
    if (!answer.error.empty()) {
        const bool gaveWay = answer.dropped == seek::Answer::Dropped::GaveWay;
        co_return Error{gaveWay ? ErrorCode::Cancelled : ErrorCode::Unavailable,
                        rankSentence(rank, answer.error)};
    }
    co_return std::move(answer);
}

Task<CallNotes> BackgroundReader::readCall(CallQuestion question) {
    seek::ReadingRequest request = requestFor(question);
    request.keptSources = source::keptSources();
    seek::Query query = request;
    query.mark = co_await m_search.currentMark(question.rank);
    const seek::Answer answer = co_await ask(question.rank, query);
    const auto reading = dataOfAnswer<seek::CallReading>(answer);
    m_last.reading = co_await reading;
    m_last.question = std::move(question);
    m_last.notes = notesOf(m_last.question, m_last.reading);
    m_last.notes.doubts = doubtsOfAnswer(m_last.question.rank, answer);
    co_return m_last.notes;
}

Error BackgroundReader::noGoodRun() {
    return failure(QObject::tr("no recording of a good run has been chosen"));
}

Task<CallNotes> BackgroundReader::compareCall() {
    co_return noGoodRun();
}

Task<std::shared_ptr<const Implementations>> BackgroundReader::visitGoodRun(RankId /*rank*/) {
    co_return noGoodRun();
}

Task<seek::Answer> BackgroundReader::countIn(RankId rank, seek::CountRequest request) const {
    seek::Query query = request;
    if (RankProcess* live = m_ranks.live(rank); live != nullptr && !live->ended()) {
        const Result<Mark> mark = co_await m_search.markOf(live);
        query.mark = co_await mark;
    }
    co_return co_await ask(rank, query);
}

Task<FileVisits> BackgroundReader::countLines(QString file, QString source, QVector<RankId> ranks,
                                              std::map<RankId, seek::ScanRange> ranges) {
    std::vector<Task<seek::Answer>> questions;
    for (const RankId rank : std::as_const(ranks)) {
        questions.push_back(countIn(
            rank, {rangeOnHost(ranges[rank], m_ranks, rank, ranks), QDir::cleanPath(file).toStdString()}));
    }
    const std::vector<Result<seek::Answer>> answers = co_await allOf(questions);
    FileVisits visits;
    QVector<RankId> answered;
    for (qsizetype i = 0; i < ranks.size(); ++i) {
        const Result<seek::Answer>& result = answers[std::size_t(i)];
        if (!result && i != 0 && result.error().code != ErrorCode::Cancelled) {
            visits.doubts << result.error().text;
            continue;
        }
        const seek::Answer answer = co_await result;
        const auto data = dataOfAnswer<std::vector<seek::FileCounts>>(answer);
        const std::vector<seek::FileCounts> files = co_await data;
        for (const seek::FileCounts& one : files) {
            for (const seek::LineCount& line : one.lines) {
                visits.lines[line.line].counts[ranks[i]] = line.count;
                visits.lines[line.line].isBlurred = line.isBlurred;
            }
        }
        answered << ranks[i];
    }
    visits.doubts << doubtsOfAnswer(ranks.first(), answers.front().value());
    if (languageOfFile(file) == LanguageId::Python) {
        const std::vector<PythonStatement> outline = pythonOutline(source);
        for (const int line : unvisitedStatements(outline, visits)) {
            visits.lines.try_emplace(line);
        }
    }
    for (auto& [number, line] : visits.lines) {
        for (const RankId rank : std::as_const(answered)) {
            line.counts.try_emplace(rank, 0);
        }
    }
    co_return visits;
}

} // namespace stopline::replay
