#include "replay/analyses/explain/plans/nan_signs.h"

#include "replay/analyses/explain/growth/onset_search.h"
#include "replay/analyses/explain/inputs/job_inputs.h"
#include "replay/analyses/explain/plans/omissions.h"
#include "replay/analyses/explain/results/printed_numbers.h"

#include <QDir>
#include <QScopeGuard>

namespace stopline::replay {

using namespace Qt::StringLiterals;

std::vector<PrintedNan> printedNans(const Inquest& inquest, const char* word, std::size_t most) {
    const OutputLog& output = inquest.session.queries.output();
    std::vector<PrintedNan> found;
    constexpr std::size_t kMostExamined = 2000;
    for (std::size_t i = 0; i < output.lines().size() && found.size() < kMostExamined; ++i) {
        const OutputLog::Printed& line = output.lines()[i];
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

explain::Fact PrintedNan::fact(const QString& remark) const {
    const QString where = rank.value() < 0 ? u"rank all"_s : u"rank "_s + rankText(rank);
    return {.kind = explain::Fact::Kind::Nan,
            .text = sentence + remark,
            .commands = commandsForOutput(text, where).mid(0, 1)};
}

OriginChoice choiceOfNan(const NanOperation& operation) {
    return {
        operation.link.rank, {{}, u"real"_s, {}}, {seek::OriginRequest::Kind::Operation, operation.moment}};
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

/// `list` also gets the operations that are known at a cancel.
Task<> scanForNans(Inquest& inquest, NanList& list) {
    co_await inquest.beginQueries();
    const auto keep = qScopeGuard([&] { list = inquest.session.queries.nans(); });
    co_return co_await inquest.session.queries.findNans();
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
    const agent::Hello* known = inquest.session.run.helloOf(RankId(0));
    const agent::Hello hello = known != nullptr ? *known : agent::Hello();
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
    const OutputLog::Source source = co_await inquest.session.queries.output().sourceOf(line.line);
    line.rank = source.rank;
    const seek::Spot printed = co_await inquest.ask(line.rank, questions::printingStatement(source.query));
    const Timeline& timeline = inquest.timeline();
    const std::uint64_t last = std::min<std::uint64_t>(timeline.lastEvent(line.rank).value(), kMostEvents);
    for (std::uint64_t event = timeline.firstEvent(line.rank).value(); event <= last; ++event) {
        const auto call = timeline.callAt(line.rank, EventIndex(event));
        if (call && movesResults(detailsOf(timeline, *call).function)) {
            if (event > printed.event) {
                co_return true;
            }
            break;
        }
    }
    // A loop around the time loop, as over the commands of an input, computes results too.
    const EventIndex start = co_await startOfTimeLoop(inquest, line.rank, true);
    co_return printed.event < start.value();
}

Task<NanList> findFirstNans(Inquest& inquest) {
    if (inquest.firstNans) {
        co_return *inquest.firstNans;
    }
    constexpr double kShareOfBudget = 0.2;
    inquest.setActivity(u"looking for an earlier NaN"_s);
    NanList list;
    const Status scanned = co_await attempt(inquest.within(kShareOfBudget, scanForNans(inquest, list)));
    list.notes = scanned ? list.notes : QStringList{scanned.error().text};
    inquest.firstNans = std::make_shared<NanList>(list);
    co_return list;
}

Task<NanList> addFirstNanFact(Inquest& inquest) {
    constexpr qsizetype kMostLines = 3;
    const NanList list = co_await findFirstNans(inquest);
    if (std::exchange(inquest.hasShownFirstNan, true)) {
        co_return list;
    }
    explain::Fact fact{.kind = explain::Fact::Kind::Nan,
                       .text = u"A NaN or an infinity arose earlier, first here. It can be a harmless one."_s,
                       .commands = {u"first-nan"_s}};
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
        inquest.addFact(fact);
        co_return list;
    }
    Coverage coverage = inquest.history();
    for (const QString& reason : list.notes) {
        coverage.addGap(Coverage::Limit::Unfinished, reason);
    }
    inquest.ruleOut(
        u"an earlier operation that made a NaN or an infinity, as far as the processor's flags tell"_s,
        coverage);
    co_return list;
}

} // namespace stopline::replay
