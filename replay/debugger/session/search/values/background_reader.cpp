#include "replay/debugger/session/search/values/background_reader.h"

#include "gdbmi/source/kept_sources.h"
#include "replay/analyses/comparison/differences/run_pair.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/queries/rank_debug_build.h"
#include "replay/debugger/session/search/values/scans.h"
#include "replay/debugger/session/steps/python_outline.h"
#include "replay/protocol/background_protocol.h"
#include "replay/protocol/experiment_protocol.h"

#include <QDir>
#include <QFileInfo>
#include <QScopeGuard>

namespace stopline::replay {

namespace {

template <typename Data>
Result<Data> dataOfAnswer(const seek::Answer& answer) {
    if (std::optional<Data> data = answer.result.as<Data>()) {
        return *std::move(data);
    }
    return failure(QObject::tr("a rank sent an answer that cannot be read"));
}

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

/// Lines of one file, with those of the good run's version; 0 where that has none.
struct MatchedLines {
    std::string file;
    std::map<int, int> lines = {};
    std::string goodFile = {};

    void match(parting::RunPair& runs) try {
        for (auto& [own, good] : lines) {
            const parting::Statement found = runs.sources().at(parting::Run::Bad, file, own);
            if (found.state != parting::Statement::State::Alone) {
                good = std::min(found.other().first + own - found.own().first, found.other().last);
                goodFile = found.other().file;
            }
        }
    } catch (const compare::CompareError&) {
        goodFile.clear();
    }
};

} // namespace

Task<seek::Answer> BackgroundReader::ask(RankId rank, seek::Query query) const {
    const QPointer live = m_ranks.live(rank);
    if (!live) {
        co_return failure(rankSentence(rank, SearchOperation::kNoProcess));
    }
    RankDebugBuild::of(*live).route(query);
    auto cancel = qScopeGuard([live, build = query.mark.build] {
        if (live) {
            SeekClient::of(*live).ask({seek::BackgroundRequest(), {.build = build}},
                                      [](const seek::Answer&) {});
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
    m_reading = co_await reading;
    m_question = std::move(question);
    m_notes = notesOf(m_question, m_reading);
    m_notes.doubts = doubtsOfAnswer(m_question.rank, answer);
    co_return m_notes;
}

bool BackgroundReader::hasGoodRun() const {
    return QFileInfo(m_comparison.options().reference).isFile();
}

Task<seek::Spot> BackgroundReader::findGoodPlace(RankId rank, bool inBackground) {
    if (!hasGoodRun()) {
        co_return failure(QObject::tr("no recording of a good run has been chosen"));
    }
    const QString recording = m_comparison.options().reference;
    const std::tuple wanted(recording, QFileInfo(recording).lastModified(), rank);
    if (std::exchange(m_replayed, wanted) != wanted) {
        m_good.emplace(m_ranks, m_search, m_comparison, m_sessions);
        if (inBackground) {
            m_good->paths().stayInBackground();
        }
        m_good->chain().prepare(recording, rank);
    }
    co_await m_good->awaitReplay();
    const auto endWorker = qScopeGuard([this] { m_good->paths().cancel(); });
    const seek::Spot own = co_await m_good->ownPlace(rank);
    co_return co_await m_good->counterpartOf(rank, own);
}

Task<CallNotes> BackgroundReader::compareCall() {
    const RankId rank = m_question.rank;
    const seek::Spot place = co_await findGoodPlace(rank, true);
    const auto endWorker = qScopeGuard([this] { m_good->paths().cancel(); });
    const QString recording = m_comparison.options().reference;
    seek::Mark moment = place.moment;
    if (place.pc == 0) { // in an MPI call
        const Mark own = co_await m_search.currentMark(rank);
        moment = own.hops.empty() ? Mark{own.calls} : Mark::endOf(own.calls);
        const seek::Query spot = experiment::Request{experiment::Request::Kind::Spot, {}, {moment}};
        const seek::Query goodSpot = seek::inBackground(spot);
        const seek::Answer here = co_await ask(rank, spot);
        const seek::Answer there = co_await m_good->chain().require(recording, rank, goodSpot);
        if (here.spot.event != there.spot.event) {
            co_return failure(
                QObject::tr("it has made other library calls up to this MPI call; step to a line"));
        }
    }
    seek::ReadingRequest request = requestFor(m_question);
    request.frame = m_reading.frame;
    request.onlyRecent = false;
    request.loops = m_reading.loops;
    std::erase_if(request.loops, [](const seek::ReadLoop& loop) { return loop.count == 0; });
    m_reading.loops = request.loops;

    const auto matched = std::make_shared<MatchedLines>();
    matched->file = QDir::cleanPath(m_question.frames.last().fullName).toStdString();
    std::map<int, int>& lines = matched->lines;
    lines[request.line] = 0;
    for (const auto& [line, note] : m_notes.lines) {
        lines[line] = 0;
    }
    for (const seek::ReadLoop& loop : request.loops) {
        lines[loop.last] = 0;
    }
    const std::function<void(parting::RunPair&)> work = std::bind_front(&MatchedLines::match, matched);
    co_await m_good->paths().examine(work);
    request.fileName = QFileInfo(QString::fromStdString(matched->goodFile)).fileName().toStdString();
    request.line = lines.at(request.line);
    for (seek::ReadLoop& loop : request.loops) {
        loop = {lines.at(loop.head), lines.at(loop.head) + loop.body - loop.head, lines.at(loop.last),
                loop.shown};
    }
    const seek::Query query = seek::inBackground({request, moment});
    const seek::Answer answer = co_await m_good->chain().require(recording, rank, query);
    const auto reading = dataOfAnswer<seek::CallReading>(answer);
    const seek::CallReading good = co_await reading;
    if (matched->goodFile.empty() || good.loops.size() != request.loops.size() ||
        good.isBlurred != m_reading.isBlurred) {
        co_return failure(
            QObject::tr("its version of this function has other loops or another optimisation"));
    }
    CallNotes notes = m_notes;
    addGoodValues(notes, m_reading, good, lines);
    co_return notes;
}

Task<std::shared_ptr<const Implementations>> BackgroundReader::visitGoodRun(RankId rank) {
    const seek::Spot place = co_await findGoodPlace(rank, false); // the user has asked for it
    m_good->chain().goTo(place);
    co_await m_good->awaitReplay();
    co_return m_good->session();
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
