#include "app/verbs/questions/run_counts.h"

#include "app/script/text.h"
#include "app/verbs/past/good_verb.h"
#include "app/verbs/state/source_library.h"
#include "replay/debugger/session/api/recording_api.h"
#include "replay/model/describe/words.h"
#include "replay/model/source_versions/source_versions.h"

#include <QJsonArray>
#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;
using parting::Both;
using parting::Run;

namespace {

/// By file and line. It has only the lines that ran.
using RunCounts = std::map<std::string, std::map<int, seek::LineCount>>;

std::optional<QString> wholeSource(Dispatcher& dispatcher, const std::string& file) {
    QStringList lines;
    for (const SourceLibrary::Line& one :
         dispatcher.state<SourceLibrary>().excerpt({QString::fromStdString(file), 1, {}, {}}, INT_MAX / 2)) {
        lines << one.text;
    }
    return lines.isEmpty() ? std::nullopt : std::optional(lines.join(u'\n'));
}

bool hasRunAnyOf(const RunCounts& counts, const seek::LineRange& range) {
    const auto file = counts.find(range.file);
    return file != counts.end() &&
           file->second.lower_bound(range.first) != file->second.upper_bound(range.last);
}

/// Returns the number of such lines.
std::size_t printLinesOfOneRun(Context& c, const Both<RunCounts>& counts, Run run,
                               parting::SourceVersions& versions, std::size_t most) {
    std::size_t found = 0;
    QJsonArray& list = c.reply.list(run == Run::Bad ? u"onlyBad" : u"onlyGood");
    for (const auto& [file, lines] : counts[run]) {
        for (const auto& [number, one] : lines) {
            const parting::Statement statement = versions.at(run, file, number);
            const bool isShared = statement.state != parting::Statement::State::Alone &&
                                  hasRunAnyOf(counts[otherThan(run)], statement.other());
            if (isShared || ++found > most) {
                continue;
            }
            const SourceLocation place{QString::fromStdString(file), number, {}, {}};
            const QString count = (one.isBlurred ? u"~%1"_s : u"%1"_s).arg(one.count);
            c.print(u"%1  %2  %3"_s.arg(count.rightJustified(9), lineText(place), statement.text[run]));
            list << QJsonObject{{u"file"_s, place.file},
                                {u"line"_s, number},
                                {u"count"_s, qint64(one.count)},
                                {u"exact"_s, !one.isBlurred}};
        }
    }
    return found;
}

} // namespace

Task<> compareCountsWithGoodRun(Context& c, const QuestionLine& line, RankId rank, seek::ScanRange range) {
    constexpr std::size_t kMostLines = 60;
    // The replay of a recording ends before its MPI_Finalize.
    const Timeline& timeline = c.session.recording().timeline();
    const auto last = timeline.callAt(rank, timeline.lastEvent(rank));
    if (const EventIndex begin = last ? timeline.call(*last).begin : EventIndex(0);
        last && range.to.before == 0 &&
        timeline.details(rank, timeline.eventDetails(rank, begin)).function == trace::FunctionId::Finalize) {
        range.to = {begin.value() - 1, begin.value()};
    }
    Question question(c);
    question.add(rank, seek::CountRequest{range, {}});
    const auto own = co_await question.ask<std::vector<seek::FileCounts>>();
    QString verb = u"counts executed all"_s;
    if (line.hasSteps) {
        verb += u" steps %1-%2"_s.arg(line.firstStep).arg(line.lastStep);
    }
    const GoodReply good = co_await askWholeGoodRun(c, rank, verb);
    Both<RunCounts> counts;
    for (const seek::FileCounts& file : own.at(rank)) {
        for (const seek::LineCount& one : file.lines) {
            counts.bad[file.file][one.line] = one;
        }
    }
    const QJsonArray goodLines = good.data[u"lines"].toArray();
    for (const auto& entry : goodLines) {
        const QJsonObject one = entry.toObject();
        const int number = one[u"line"].toInt();
        counts.good[one[u"file"].toString().toStdString()][number] = {
            number, std::uint64_t(one[u"counts"][0].toInteger()), !one[u"exact"].toBool()};
    }
    Both<std::vector<std::string>> files;
    for (const Run run : parting::kRuns) {
        std::ranges::transform(counts[run], std::back_inserter(files[run]),
                               [](const auto& one) { return one.first; });
    }
    parting::SourceVersions versions(files, [&](Run run, const std::string& file) {
        return wholeSource(run == Run::Bad ? c.dispatcher : *good.dispatcher, file);
    });
    const std::size_t most = line.listsAll ? SIZE_MAX : kMostLines;
    for (const Run run : parting::kRuns) {
        c.print(rank, run == Run::Bad ? u"only in this run:"_s : u"only in the good run:"_s);
        const std::size_t found = printLinesOfOneRun(c, counts, run, versions, most);
        if (found == 0) {
            c.print(u"  no line"_s);
        } else if (found > most) {
            c.print(u"  and %1 more; add `all` to list them"_s.arg(found - most));
        }
    }
    const QJsonArray notes = good.data[u"notes"].toArray();
    for (const auto& note : notes) {
        c.print(u"note: in the good run, "_s + note.toString());
    }
    co_return Unit{};
}

} // namespace stopline::app
