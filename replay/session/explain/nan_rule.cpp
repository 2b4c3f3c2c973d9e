// A NaN or an infinity in the output.
#include "replay/explanation/printed_numbers.h"
#include "replay/explanation/written_nans.h"
#include "replay/files/file_check.h"
#include "replay/session/explain/rules.h"
#include "replay/session/explain/suspicions.h"
#include "replay/session/jobs/job_files.h"

#include <QFileInfo>

#include <bit>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

template <typename Real>
std::string bytesOfOne() {
    const auto bytes = std::bit_cast<std::array<char, sizeof(Real)>>(Real(1));
    return {bytes.begin(), bytes.end()};
}

Task<> blameFirstNan(Inquest& inquest) {
    OriginApi& origin = inquest.session.origin;
    inquest.endQueries();
    Task<> search = inquest.await(origin.findNan(NanList::Request::First));
    co_await search;
    inquest
        .addLead(
            u"This is the run's first operation that makes a NaN or an infinity. It can be a harmless one."_s)
        .addEffects(origin.chain().links);
    co_return Unit{};
}

Cure finiteWitness(const Trail& trail) {
    return {{experiment::Request::Kind::ToWitness, {}, trail.witness},
            [sends = trail.witness.sent.event != 0](const experiment::Trial& trial) {
                const Scalar changed{{}, u"real"_s, {0, trial.changed.value}};
                return trial.changed.ending == experiment::Outcome::Ending::Arrived && changed.isFinite()
                           ? u"%1 %2 instead of %3 in line %4"_s
                                 .arg(sends ? u"sends"_s : u"prints"_s, changed.text(),
                                      changed.format(trial.control.value))
                                 .arg(trial.changed.spot.line)
                           : QString();
            }};
}

/// A NaN can go round a loop for thousands of iterations. If the chain has come back to a line, this goes on
/// at the first NaN in that cell. True if it has skipped anything. Each try replays the whole run, so it
/// waits for `visits` of the line, and for twice as many after a try in vain.
Task<bool> skipIterations(Inquest& inquest, Trail& trail, std::ptrdiff_t& visits) {
    constexpr std::uint64_t kFewEvents = 200;
    const OriginLink end = trail.end();
    const auto isHere = [&end](const OriginLink& one) { return one.placeText() == end.placeText(); };
    if (end.kind != seek::Link::Kind::Assigned || end.event.value() < kFewEvents ||
        std::ranges::count_if(trail.chain.links, isHere) < visits) {
        co_return false;
    }
    const seek::Query query = experiment::Request{experiment::Request::Kind::FirstBadStore,
                                                  trail.changeOfStore({}),
                                                  {},
                                                  trail.chain.answer.links.back().spot.pc}
                                  .query();
    const Result<seek::Answer> answer = co_await attempt(inquest.ask(end.rank, query));
    const seek::Link first = answer ? answer.value().links.at(0) : seek::Link();
    if (first.spot.pc == 0 || first.spot.event + kFewEvents / 4 > end.event.value()) {
        visits *= 2;
        co_return false;
    }
    const seek::Cell cell{end.cell.address, first.value};
    const OriginChoice choice{
        end.rank, {{}, u"real"_s, cell}, {seek::Query::Kind::Operand, {}, first.spot.moment, {}, cell}};
    co_await extend(inquest, trail, choice);
    inquest.note(u"The chain skips iterations: at %1 it goes on with the first such value in that cell"_s.arg(
        end.placeText()));
    co_return true;
}

Task<> followNan(Inquest& inquest, const PrintedValue& printed) {
    const QDeadlineTimer patience(inquest.deadline.remainingTime() / 2);
    explain::Verdict& verdict = inquest.addLead(u"The value was not finite here already."_s);
    Trail trail;
    const auto update = [&] {
        verdict.steps.clear();
        verdict.addEffects(
            trail.chain.links.mid(trail.chain.links.size() > 1 && trail.chain.links.first().location.line ==
                                                                      printed.step.location.line
                                      ? 1
                                      : 0));
        verdict.add(printed.step);
    };
    co_await extend(inquest, trail, printed.choice);
    bool hasSkipped = false;
    std::ptrdiff_t visits = 5;
    for (update(); trail.suspect() && !patience.hasExpired(); update()) {
        co_await extendFurther(inquest, trail, 1);
        const bool skips = co_await skipIterations(inquest, trail, visits);
        hasSkipped = hasSkipped || skips;
    }
    if (trail.suspect() || trail.end().kind > seek::Link::Kind::Initial || !trail.chain.listsAll) {
        co_return co_await blameFirstNan(inquest);
    }

    Cure cure = finiteWitness(trail);
    if (hasSkipped) { // no experiment links this value to the printed one
        cure.judge = [](const experiment::Trial&) { return QString(); };
    }
    if (trail.values().isEmpty()) {
        verdict.claim = u"The value begins here, and no operation has made it."_s;
        co_return co_await testSkippedAssignments(inquest, trail, cure, verdict);
    }
    co_await nameOperands(inquest, trail);
    update();
    const QString& summary = trail.chain.summary;
    verdict.claim = u"The printed %1 comes from this statement, whose operands are finite%2."_s.arg(
        printed.choice.scalar.text(),
        summary.startsWith(u"computed from") ? u". It is "_s + summary : QString());
    verdict.steps.first().text += u", with "_s + trail.operandsText();
    experiment::Request request = cure.request;
    request.change = trail.changeOfStore(
        trail.end().cell.bytes.size() == sizeof(float) ? bytesOfOne<float>() : bytesOfOne<double>());
    const experiment::Trial trial = co_await inquest.test(trail.end().rank, request);
    if (const QString success = cure.judge(trial); !success.isEmpty()) {
        verdict.experiment =
            u"In a replay in which this result is 1, rank %1 %2."_s.arg(rankText(trail.end().rank), success);
    }
    // Zeros make quotients fail, and negative numbers roots and logarithms.
    QVector<OriginChoice> operands = trail.values();
    std::ranges::stable_sort(operands, {}, [](const OriginChoice& one) {
        const double value = one.scalar.text().toDouble();
        return std::pair(value != 0, value > 0);
    });
    operands.resize(std::min<qsizetype>(operands.size(), 3));
    co_return co_await addInputs(inquest, verdict, operands, 2);
}

/// The first NaN that the lowest rank formats. The journal does not tell which rank has written a file.
Task<PrintedValue> locateFormattedNan(Inquest& inquest) {
    constexpr int kMostRanks = 16;
    const Timeline& timeline = inquest.timeline();
    for (int number = 0; number < std::min(timeline.rankCount(), kMostRanks); ++number) {
        const RankId rank(number);
        const auto last = timeline.callAt(rank, timeline.lastEvent(rank));
        const seek::Query query = experiment::Request{
            experiment::Request::Kind::FormattedNan,
            {.event = last ? timeline.call(*last).begin.value()
                           : 0}}.query();
        const seek::Answer answer = co_await inquest.ask(rank, query);
        if (!answer.computation.operands.empty()) {
            co_return PrintedValue::of(inquest, rank, answer.computation.operands.front(), answer.spot,
                                       u"nan"_s);
        }
    }
    co_return failure(u"no rank passes a NaN to printf, a C++ stream or a Fortran unit"_s);
}

Task<> explainWrittenNan(Inquest& inquest) {
    constexpr qint64 kMostBytes = 256 << 20;
    Future<FileFindings> listed;
    inquest.files.listOutputs(listed.handler());
    const FileFindings journal = co_await listed;
    const QStringList& paths = journal.outputs;
    std::function<explain::WrittenNans()> work = std::bind_front(explain::findWrittenNans, paths, kMostBytes);
    const explain::WrittenNans found = co_await Inquest::inBackground(std::move(work));
    if (!found.first) {
        inquest.result.ruledOut
            << u"A NaN or an infinity in standard output or error, and a NaN in the job's text files so far."_s +
                   (found.unread.isEmpty() ? QString()
                                           : u" Binary or large files were not read: %1, such as %2."_s.arg(
                                                 QString::number(found.unread.size()),
                                                 QFileInfo(found.unread.first()).fileName()));
        co_return Unit{};
    }
    const QString symptom = u"Line %1 of %2 has \"%3\""_s.arg(
        QString::number(found.first->number), QFileInfo(found.first->file).fileName(), found.first->text);
    const Result<PrintedValue> printed = co_await attempt(locateFormattedNan(inquest));
    if (printed) {
        inquest.setSymptom(u"nan"_s, symptom + u'.');
        co_return co_await followNan(inquest, printed.value());
    }
    // The text can be a word, or the rest of an earlier run.
    inquest.note(u"%1, which was not followed: %2"_s.arg(symptom, printed.error().text));
    const Status made = co_await attempt(blameFirstNan(inquest));
    if (made) {
        inquest.setSymptom(u"nan"_s, symptom + u'.');
    }
    co_return Unit{};
}

} // namespace

Task<> explainNan(Inquest& inquest) {
    constexpr int kMostLines = 6;
    const OutputMoments& output = inquest.searches.output();
    inquest.setActivity(u"following the NaN"_s);
    QString unfollowed;
    // An infinity can be a limit or the name of a norm, so NaNs come first.
    for (const char* word : {"nan", "inf"}) {
        int tries = 0;
        for (std::size_t i = 0; i < output.lines().size() && tries < kMostLines; ++i) {
            const OutputMoments::Printed line = output.lines()[i];
            const QString text = line.rank.value() >= 0 && line.text.toLower().contains(word)
                                     ? QString::fromUtf8(line.text)
                                     : QString();
            const auto numbers = explain::numbersIn(text);
            const auto number = std::ranges::find_if(
                numbers, [word](const auto& one) { return one.text.contains(QLatin1String(word)); });
            if (number == numbers.end()) {
                continue;
            }
            ++tries;
            const QString symptom = u"Rank %1 prints \"%2\"."_s.arg(rankText(line.rank), text.simplified());
            const seek::Query query = co_await output.queryFor(i);
            const Result<PrintedValue> printed =
                co_await attempt(locatePrinted(inquest, line.rank, query, number->text));
            if (printed) {
                inquest.setSymptom(u"nan"_s, symptom);
                co_return co_await followNan(inquest, printed.value());
            }
            if (unfollowed.isEmpty()) {
                unfollowed = symptom;
                inquest.note(u"\"%1\" was not followed: %2"_s.arg(text.simplified(), printed.error().text));
            }
        }
    }
    const auto sent = std::ranges::find(inquest.findings, FindingKind::NotANumber, &Finding::kind);
    if (unfollowed.isEmpty()) {
        co_await explainWrittenNan(inquest);
        if (!inquest.verdicts.empty() || sent == inquest.findings.end()) {
            co_return Unit{};
        }
    }
    const Status found = co_await attempt(blameFirstNan(inquest));
    if (found || sent != inquest.findings.end()) {
        inquest.setSymptom(u"nan"_s, unfollowed.isEmpty() ? sent->text : unfollowed);
    }
    co_return Unit{};
}

} // namespace stopline::replay
