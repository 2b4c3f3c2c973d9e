#include "replay/session/explain/nan_signs.h"

#include "replay/causes/explanation/printed_numbers.h"
#include "replay/session/explain/growth/onset_search.h"
#include "replay/session/explain/inputs/job_inputs.h"
#include "replay/session/explain/omissions.h"
#include "replay/session/search/history_coverage.h"
#include "replay/session/search/nan_scan.h"

#include <QDir>

namespace stopline::replay {

using namespace Qt::StringLiterals;

std::vector<PrintedNan> printedNans(const Inquest& inquest, const char* word, std::size_t most) {
    const OutputMoments& output = inquest.searches.output();
    std::vector<PrintedNan> found;
    constexpr std::size_t kMostExamined = 2000;
    for (std::size_t i = 0; i < output.lines().size() && found.size() < kMostExamined; ++i) {
        const OutputMoments::Printed& line = output.lines()[i];
        if (!inquest.isProgramOutput(line) || !line.text.toLower().contains(word)) {
            continue;
        }
        const QString text = QString::fromUtf8(line.text);
        const auto numbers = explain::numbersIn(text);
        const auto number = std::ranges::find_if(
            numbers, [word](const auto& one) { return one.text.contains(QLatin1String(word)); });
        if (number != numbers.end()) {
            found.push_back({i, line.rank, number->text,
                             u"%1 prints \"%2\"."_s.arg(
                                 line.rank.value() < 0 ? u"The job"_s : u"Rank "_s + rankText(line.rank),
                                 text.simplified()),
                             text});
        }
    }
    const auto words = std::ranges::stable_partition(found, hasNanInNumberPlace, &PrintedNan::text);
    if (most > 1 && found.size() - words.size() > most) {
        found[most - 1] = *std::prev(words.begin());
    }
    found.resize(std::min(found.size(), most));
    return found;
}

bool hasNanInNumberPlace(const QString& line) {
    return std::ranges::any_of(explain::numbersIn(line), [&line](const explain::PrintedNumber& one) {
        return !one.isFinite() && !explain::readsAsWord(line, one);
    });
}

bool makesNoNan(const NanList& scanned) {
    return scanned.complete && scanned.operations.isEmpty() && scanned.notes.isEmpty();
}

namespace {

Task<> scanForNans(Inquest& inquest, NanScan& scan) {
    co_await inquest.beginQueries();
    const Result<qsizetype> first = co_await attempt(scan.run(NanList::Request::First));
    co_return first || scan.list().complete ? Status(Unit{}) : first.error();
}

bool movesResults(trace::FunctionId function) {
    const trace::CallClass type = trace::functionClass(function);
    return (type >= trace::CallClass::Send && type <= trace::CallClass::Start) ||
           function == trace::FunctionId::Reduce || function == trace::FunctionId::Allreduce;
}

bool fileHas(const QString& path, const QByteArray& phrase) {
    constexpr qint64 kPieceBytes = 4 << 20;
    QFile file(path);
    QByteArray piece;
    for (bool works = file.open(QIODevice::ReadOnly); works && !piece.contains(phrase);) {
        const QByteArray more = file.read(kPieceBytes);
        piece = piece.right(phrase.size()) + more;
        works = !more.isEmpty();
    }
    return piece.contains(phrase);
}

} // namespace

Task<bool> isLiteralNan(Inquest& inquest, QString line) {
    static const QRegularExpression kLastWord(uR"([A-Za-z]{2,}\W+$)"_s);
    const JobInputs* inputs = co_await JobInputs::of(inquest);
    const RankProcess* rank = inquest.ranks.live(RankId(0));
    const agent::Hello hello =
        rank != nullptr && rank->link() != nullptr ? rank->link()->hello() : agent::Hello();
    const std::function<bool()> search = [line, files = inputs->files(),
                                          program = QDir(hello.directory).filePath(hello.program)] {
        return std::ranges::all_of(explain::numbersIn(line), [&](const explain::PrintedNumber& one) {
            const qsizetype begin = line.first(one.begin).indexOf(kLastWord);
            const QByteArray phrase = line.first(one.end).mid(begin).toUtf8();
            const auto hasPhrase = [&phrase](const InputFile& file) {
                return file.bytes.find(phrase.constData()) != std::string::npos;
            };
            return one.isFinite() || explain::readsAsWord(line, one) ||
                   (begin >= 0 && (std::ranges::any_of(files, hasPhrase) || fileHas(program, phrase)));
        });
    };
    co_return co_await Inquest::inBackground(search);
}

Task<bool> isPrintedInSetup(Inquest& inquest, PrintedNan line) {
    constexpr std::uint64_t kMostEvents = 100'000;
    co_await inquest.beginQueries();
    const OutputMoments::Source source = co_await inquest.searches.output().sourceOf(line.line);
    line.rank = source.rank;
    const seek::Answer printed = co_await inquest.ask(line.rank, source.query);
    const Timeline& timeline = inquest.timeline();
    const std::uint64_t last = std::min<std::uint64_t>(timeline.lastEvent(line.rank).value(), kMostEvents);
    for (std::uint64_t event = timeline.firstEvent(line.rank).value(); event <= last; ++event) {
        const auto call = timeline.callAt(line.rank, EventIndex(event));
        if (call && movesResults(detailsOf(timeline, *call).function)) {
            if (event > printed.spot.event) {
                co_return true;
            }
            break;
        }
    }
    const StepLoop loop = co_await timeLoopOf(inquest, line.rank);
    co_return printed.spot.event < loop.steps->bounds(1).first.value();
}

Task<NanList> findFirstNans(Inquest& inquest) {
    if (inquest.firstNans) {
        co_return *inquest.firstNans;
    }
    constexpr double kShareOfBudget = 0.2;
    inquest.setActivity(u"looking for an earlier NaN"_s);
    NanScan scan(inquest.ranks, inquest.recording, inquest.searches.operation());
    const Status scanned = co_await inquest.within(kShareOfBudget, scanForNans(inquest, scan));
    NanList list = scan.list();
    list.notes = scanned ? list.notes : QStringList{scanned.error().text};
    inquest.firstNans = std::make_shared<NanList>(list);
    co_return list;
}

Task<NanList> addFirstNanFact(Inquest& inquest) {
    constexpr qsizetype kMostLines = 3;
    const NanList list = co_await findFirstNans(inquest);
    explain::Fact fact{explain::Fact::Kind::Nan,
                       u"A NaN or an infinity arose earlier, first here. It can be a harmless one."_s};
    QSet<QString> seen;
    for (const NanOperation& one : list.operations) {
        const OriginLink& link = one.link;
        if (!seen.contains(link.placeText()) && fact.frames.size() < kMostLines) {
            fact.frames.append({u"[%1]"_s.arg(rankText(link.rank)),
                                link.location,
                                inquest.statementAt(link.location),
                                {{link.what, link.value}}});
        }
        seen << link.placeText();
    }
    if (!fact.frames.isEmpty()) {
        inquest.result.facts.push_back(fact);
        co_return list;
    }
    Coverage coverage = coverageOfHistory(inquest.ranks, inquest.recording);
    for (const QString& reason : list.notes) {
        coverage.addGap(Coverage::Limit::Unfinished, reason);
    }
    inquest.ruleOut(
        u"an earlier operation that made a NaN or an infinity, as far as the processor's flags tell"_s,
        coverage);
    co_return list;
}

} // namespace stopline::replay
