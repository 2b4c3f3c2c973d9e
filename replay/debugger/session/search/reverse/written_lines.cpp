#include "replay/debugger/session/search/reverse/written_lines.h"

#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/core/core.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/experiment_protocol.h"
#include "replay/protocol/written_line.h"

#include <QDir>

#include <thread>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Result<experiment::WrittenLine> readLineOfFile(const LineOfFile& wanted, const std::stop_token& stop) {
    constexpr qint64 kContext = experiment::WrittenLine::kContextBytes;
    QFile file(wanted.file);
    if (!QFileInfo(file).isFile() || !file.open(QIODevice::ReadOnly)) {
        return failure(u"%1 cannot be read; name a text file that the job has written"_s.arg(wanted.file));
    }
    const QByteArray text = wanted.text.toUtf8();
    int count = 0;
    qsizetype number = 0;
    for (QByteArray line = file.readLine(); !line.isEmpty(); line = file.readLine()) {
        if (stop.stop_requested()) {
            return Error{ErrorCode::Cancelled, u"cancelled"_s};
        }
        ++number;
        if (line.contains(text) && (wanted.number != 0 ? number == wanted.number : ++count == wanted.nth)) {
            const qint64 begin = file.pos() - line.size();
            if (wanted.number != 0) { // the search follows the last character
                line.truncate(line.indexOf(text) + text.size());
                file.seek(begin + line.size());
            }
            const QByteArray after = file.read(kContext);
            file.seek(begin - std::min(begin, kContext));
            return experiment::WrittenLine{file.read(std::min(begin, kContext)).toStdString(),
                                           line.toStdString(), after.toStdString()};
        }
    }
    return failure(u"%1 has %2 such lines"_s.arg(QFileInfo(file).fileName(), QString::number(count)));
}

Task<experiment::WrittenLine> readLineInBackground(LineOfFile wanted) {
    QObject context;
    Future<Result<experiment::WrittenLine>> read;
    // If the task is cancelled, the thread ends first, and then the context drops its answer.
    const std::jthread reader([&context, &wanted, done = read.handler()](const std::stop_token& stop) {
        QMetaObject::invokeMethod(
            &context, [done, line = readLineOfFile(wanted, stop)] { done(line); }, Qt::QueuedConnection);
    });
    const Result<experiment::WrittenLine> line = co_await read;
    co_await nextTurn(); // the context has called back
    co_return line;
}

} // namespace

Task<LineWriter> searchWriterOfLine(SearchOperation& search, const RankTable& table, QVector<RankId> ranks,
                                    LineOfFile line) {
    ranks.removeIf([&table](RankId one) { return table.live(one) == nullptr; });
    if (ranks.isEmpty()) {
        co_return failure(u"none of these ranks has a process; replay the whole job"_s);
    }
    line.file = QDir(table.live(ranks.first())->link()->hello().directory).filePath(line.file);
    const experiment::WrittenLine wanted = co_await readLineInBackground(line);
    const seek::Query query = wanted;
    std::vector<Task<seek::Answer>> searches;
    for (const RankId rank : std::as_const(ranks)) {
        searches.push_back(search.require(rank, query));
    }
    const std::vector<Result<seek::Answer>> answers = co_await allOf(searches);
    QVector<RankId> writers;
    experiment::LineWrites best;
    seek::Answer chosen;
    for (qsizetype i = 0; i < ranks.size(); ++i) {
        const seek::Answer answer = co_await answers[std::size_t(i)];
        const auto writes = answer.resultOf<experiment::WrittenLine>();
        if (writes.count != 0 && (writes.hasContext || !best.hasContext)) {
            writers.resize(writes.hasContext == best.hasContext ? writers.size() : 0, RankId(0));
            writers << ranks[i];
            best = writes;
            chosen = answer;
        }
    }
    if (writers.isEmpty()) {
        co_return failure(
            u"no rank writes that line in its main thread before its exit; it may come from MPI-IO, from another run, or from a lost part of the history"_s);
    }
    if (writers.size() > 1) {
        co_return failure(u"%1 each write such a line; choose one with `rank`"_s.arg(rankListText(writers)));
    }
    if (!best.hasContext) {
        chosen.doubts.insert("writes other text around that line, so it may be that of another file");
    }
    if (best.count > 1) {
        chosen.doubts.insert("writes such a line " + std::to_string(best.count) +
                             " times, and this is the last time");
    }
    co_return LineWriter{.rank = writers.first(), .spot = best.statement, .doubts = chosen.doubts};
}

Task<Destinations> findWriterOfLine(SearchOperation& search, Notices& notices, const RankTable& table,
                                    QVector<RankId> ranks, LineOfFile line) {
    const LineWriter writer = co_await searchWriterOfLine(search, table, ranks, line);
    for (const std::string& doubt : writer.doubts.texts()) {
        notices.say(Severity::Warning,
                    u"The place may not be exact: %1."_s.arg(rankSentence(writer.rank, doubt)));
    }
    co_return Destinations{{writer.rank, search.targetOf(writer.spot, StopWhy::Step)}};
}

} // namespace stopline::replay
