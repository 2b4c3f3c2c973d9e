#include "replay/analyses/explain/plans/written_values.h"

#include "replay/analyses/explain/comparison/result_comparison.h"
#include "replay/analyses/explain/plans/omissions.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "tracelib/files/write_log.h"

#include <QFileInfo>
#include <array>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// With `sameAs`, an element of a binary file counts only at the call and offset of that write.
Task<std::optional<NumberWrite>> findWrite(Inquest& inquest, RankId rank,
                                           const explain::WrittenNumber& written,
                                           const std::optional<NumberWrite>& sameAs, parting::Run run) {
    const std::uint64_t end = lastCallEvent(inquest, rank);
    if (written.isText()) {
        return inquest.ask(rank, questions::formattedNumber(written.number.toStdString(), {}, end), run);
    }
    const data_files::Element& one = written.element;
    const experiment::WrittenElement wanted{one.value, one.before, one.after,
                                            one.type == data_files::Element::Type::Float, one.arrayLength};
    return inquest.ask(rank, questions::writtenElement(wanted, sameAs, end), run);
}

PrintedValue valueOfWrite(const Inquest& inquest, RankId rank, const NumberWrite& write,
                          const explain::WrittenNumber& written) {
    PrintedValue value = PrintedValue::of(inquest, rank, write.argument, write.statement, written.number);
    if (written.isText()) {
        value.commands = commandsForOutput(
            written.text, u"in %1 rank %2"_s.arg(QFileInfo(written.file).fileName(), rankText(rank)));
    } else {
        value.step.text = written.number + u" written"_s;
    }
    return value;
}

/// Finds the write in the `first` run by its value, and in the other one by its place.
Task<parting::Both<OriginChoice>> locateSameWrite(Inquest& inquest, RankId rank,
                                                  const parting::Both<explain::WrittenNumber>& numbers,
                                                  parting::Run first) {
    parting::Both<OriginChoice> writes;
    std::optional<NumberWrite> write;
    const std::array runs{first, parting::otherThan(first)};
    for (const parting::Run run : runs) {
        write = co_await findWrite(inquest, rank, numbers[run], write, run);
        if (!write) {
            co_return failure(rankSentence(rank, "does not write that value"));
        }
        writes[run] = valueOfWrite(inquest, rank, *write, numbers[run]).choice;
    }
    co_return writes;
}

/// Finds the statement as `goto-output` does, and then the number that it formats.
Task<PrintedValue> locateInLine(Inquest& inquest, explain::WrittenNumber written) {
    co_await inquest.beginQueries();
    const QueryApi::Writer writer =
        co_await inquest.session.queries.writerOfLine(written.file, written.line, written.number);
    const seek::Spot& statement = writer.statement.value;
    const auto question = questions::formattedNumber(written.number.toStdString(), statement.moment,
                                                     lastCallEvent(inquest, writer.rank));
    const std::optional<NumberWrite> write = co_await inquest.ask(writer.rank, question);
    if (!write || write->statement.place() != statement.place()) {
        co_return failure(u"the statement that writes the line does not format that number"_s);
    }
    inquest.noteDoubts(writer.rank, writer.statement.doubts);
    co_return valueOfWrite(inquest, writer.rank, *write, written);
}

} // namespace

bool isCommonNumber(const explain::WrittenNumber& written) {
    static const QRegularExpression kDistinct(uR"(nan|[1-9](\.?\d){3,}\.?[1-9])"_s);
    const data_files::Element& one = written.element;
    return !written.number.contains(kDistinct) ||
           (!written.isText() && (one.before == one.value || one.after == one.value));
}

Task<FileFindings> listWrittenFiles(Inquest& inquest) {
    FileFindings journal = co_await inquest.session.run.listOutputs();
    for (const QString& path : journal.outputs.filter(QChar(QChar::ReplacementCharacter))) {
        inquest.noteAbout(u"Files whose names are not UTF-8 were not examined: %1"_s,
                          QFileInfo(path).fileName());
    }
    const std::function<QStringList()> sort = std::bind_front(explain::oldestFirst, journal.outputs);
    journal.outputs = co_await Inquest::inBackground(sort);
    co_return journal;
}

Task<explain::FileSearch> findNanInFiles(const Inquest& inquest, const QStringList& paths, bool onlyText) {
    const QDeadlineTimer deadline(inquest.deadline.remainingTime() / 4);
    return Inquest::inBackground<explain::FileSearch>([files = paths, onlyText, deadline]() mutable {
        files.removeIf([onlyText](const QString& one) { return onlyText && !explain::isTextFile(one); });
        return explain::findWrittenNan(files, deadline);
    });
}

bool replaysRecording(const Inquest& inquest) {
    // Only a store that can publish its files has write logs.
    const auto settings = files::Settings::decode(inquest.session.run.fileSettings().toStdString());
    return settings && settings->run != 0 &&
           !files::FileState::of(files::Store(*settings).at(files::kWriteLogs).c_str()).exists();
}

std::uint64_t lastCallEvent(const Inquest& inquest, RankId rank) {
    const auto last = lastCallOf(inquest.timeline(), rank);
    return last ? inquest.timeline().call(*last).begin.value() : 0;
}

Task<PrintedValue> locateWritten(Inquest& inquest, explain::WrittenNumber written) {
    if (written.element.type == data_files::Element::Type::Integer) {
        co_return failure(u"only the floating-point elements of a file can be followed"_s);
    }
    if (written.number.startsWith(u'*')) {
        co_return failure(u"the number is too wide for its field, so its value is unknown"_s);
    }
    if (written.isText() && written.line != 0 && isCommonNumber(written)) {
        const Result<PrintedValue> exact = co_await attempt(locateInLine(inquest, written));
        if (exact) {
            co_return exact;
        }
    }
    std::optional<PrintedValue> best;
    experiment::WriteFit bestFit;
    const std::optional<NumberWrite> anyCall;
    for (int number = 0; number < inquest.timeline().rankCount() && !(best && written.isText()); ++number) {
        const RankId rank(number);
        const std::optional<NumberWrite> write =
            co_await findWrite(inquest, rank, written, anyCall, parting::Run::Bad);
        if (write && (!best || write->fit < bestFit)) {
            best = valueOfWrite(inquest, rank, *write, written);
            bestFit = write->fit;
        }
    }
    if (!best) {
        co_return failure(u"no rank passes %1 to %2 before its last MPI call"_s.arg(
            written.isText() || !written.element.name.empty() ? written.number : u"these bytes as a number"_s,
            written.isText() ? u"printf, a C++ stream or a Fortran unit"_s
                             : u"a known function that writes files"_s));
    }
    if (isCommonNumber(written)) {
        inquest.note(u"The write was found by the value %1, so it can be that of an equal number"_s.arg(
            written.number));
    }
    co_return *best;
}

Task<parting::Both<OriginChoice>> locateBothWrites(Inquest& inquest, const DifferingResult& result) {
    parting::Both<explain::WrittenNumber> numbers{result.written(), result.written()};
    numbers.good.number = result.difference.goodNumber;
    numbers.good.element.value = result.difference.data.goodValue;
    if (numbers.bad.isText() && (isCommonNumber(numbers.bad) || isCommonNumber(numbers.good))) {
        co_return failure(u"the number has too few digits to find its write"_s);
    }
    const int ranks = inquest.timeline().rankCount();
    for (int i = 0; i < ranks; ++i) {
        const RankId rank((result.rank.value() + i) % ranks);
        for (const parting::Run first : parting::kRuns) { // one of the values can be a common one
            const Result<parting::Both<OriginChoice>> writes =
                co_await attempt(locateSameWrite(inquest, rank, numbers, first));
            if (writes) {
                co_return writes;
            }
        }
    }
    co_return failure(u"no rank writes both values from the same place"_s);
}

void noteComparisonTimeout(Inquest& inquest) {
    if (!inquest.result.hasSymptom()) {
        inquest.result.interruption =
            u"The time ran out before all results were compared. Give a larger --budget."_s;
    }
}

} // namespace stopline::replay
