// A rank fails while it opens or reads a file.
#include "gdbmi/source/input_text.h"
#include "replay/analyses/explain/inputs/input_rules.h"
#include "replay/analyses/explain/inputs/job_inputs.h"
#include "replay/debugger/chains/chain_input.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Empty if more than a few lines have these words in a row.
QStringList linesWithWords(const std::vector<InputFile>& files, const std::vector<std::string>& words) {
    constexpr qsizetype kMostLines = 2;
    const QStringList lines = settingsWhere(files, [&words](std::string_view line) {
        const auto own = source::inputWords(line);
        return !std::ranges::search(own, words).empty();
    });
    return lines.size() <= kMostLines ? lines : QStringList();
}

/// Completes "rank N ...".
QString lastReadText(const inputs::LastRead& read) {
    const QString file = QString::fromStdString(read.source.file);
    if (read.kind == inputs::LastRead::Kind::FailedOpen) {
        return u"cannot open "_s + file;
    }
    if (read.kind == inputs::LastRead::Kind::Line) {
        return (read.isAtEnd ? u"has read up to the file's last line, "_s : u"has read up to "_s) +
               inputText(read.source);
    }
    const QString size = QString::number(read.source.position);
    if (read.soughtByte != 0 && read.soughtByte == read.source.position) {
        return u"reads at byte %1 of %2, which ends before that"_s.arg(size, file);
    }
    if (read.wantedBytes == 0) {
        return u"reaches the end of %1, which has %2 bytes"_s.arg(file, size);
    }
    return u"needs %1 bytes%2, but %3 ends after %4 bytes"_s.arg(
        QString::number(read.wantedBytes),
        read.soughtByte != 0 ? u" after a seek to byte %1"_s.arg(read.soughtByte) : QString(), file, size);
}

Task<> examineLastRead(Inquest& inquest, const JobInputs& known) {
    using Kind = inputs::LastRead::Kind;
    static const QRegularExpression kFortranInput(uR"((^|[\d)])\s*(read|open)\s*[(*])"_s,
                                                  QRegularExpression::CaseInsensitiveOption);
    const RankId rank = inquest.ending.failed.value().rank;
    inputs::LastRead read = co_await inquest.ask(rank, questions::lastRead());
    if (read.kind == Kind::None) {
        co_return Unit{};
    }
    read.source = co_await inquest.session.queries.originalOf(read.source);
    const explain::Step step = inquest.stepAt(rank, read.spot, explain::Step::Role::Cause, u"fails"_s);
    const SourceLocation failed = inquest.failedStack().value(0);
    const QStringList naming = read.kind == Kind::FailedOpen
                                   ? linesWithWords(known.files(), source::inputWords(read.source.file))
                                   : QStringList();
    const QString text = u"%1 %2"_s.arg(rankText(rank), lastReadText(read)) +
                         (naming.isEmpty() ? QString() : u", whose name is in "_s + naming.first());
    if (inquest.ending.signal == 0 && lineText(failed) == lineText(step.location) &&
        inquest.statementAt(failed).contains(kFortranInput)) {
        inquest.addLead(u"This input statement fails. Rank "_s + text, {}, Blame::Cause).add(step);
    } else {
        addInputFact(inquest, u"In its last access to an input%1, rank %2"_s.arg(
                                  read.kind != Kind::Line && step.location.known()
                                      ? u", at "_s + lineText(step.location)
                                      : QString(),
                                  text));
    }
    co_return Unit{};
}

} // namespace

Task<> explainFailedRead(Inquest& inquest) {
    constexpr double kShareOfBudget = 0.25;
    if (inquest.ending.kind != explain::Symptom::Failure || hasFailedInMpi(inquest.ending.failed.value()) ||
        !inquest.failedAllocator.isEmpty() || Inquest::isScript(inquest.ending.failed->location)) {
        co_return Unit{};
    }
    inquest.setActivity(u"looking for a failed read"_s);
    JobInputs* known = co_await JobInputs::of(inquest);
    // The next plan reports a rank that cannot be searched.
    co_await attempt(inquest.within(kShareOfBudget, examineLastRead(inquest, *known)));
    co_return Unit{};
}

} // namespace stopline::replay
