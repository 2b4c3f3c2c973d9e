// A NaN or an infinity in the output.
#include "replay/analyses/explain/growth/growth_rule.h"
#include "replay/analyses/explain/growth/onset_search.h"
#include "replay/analyses/explain/inquest/guards.h"
#include "replay/analyses/explain/plans/nan_signs.h"
#include "replay/analyses/explain/plans/plans.h"
#include "replay/analyses/explain/plans/sent_nan.h"
#include "replay/analyses/explain/plans/suspicions.h"
#include "replay/analyses/explain/plans/written_values.h"
#include "replay/analyses/explain/results/written_numbers.h"
#include "replay/debugger/files/file_check.h"

#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// It fails if `first-nan` finds no operation.
Task<> showFirstNan(Inquest& inquest) {
    const NanList nans = co_await findFirstNans(inquest);
    if (nans.operations.isEmpty()) {
        co_await addFirstNanFact(inquest); // it states what the search has covered
        co_return failure(nans.notes.value(0, u"`first-nan` lists no operation"_s));
    }
    Trail trail = co_await trailOf(inquest, choiceOfNan(nans.operations.first()));
    co_await nameOperands(inquest, trail);
    inquest
        .addObservation(
            u"This is the run's first operation that makes a NaN or an infinity. It can be a harmless one."_s,
            {u"first-nan"_s})
        .addEffects(trail.chain.links);
    co_return Unit{};
}

Cure finiteWitness(const Trail& trail, const QString& verb) {
    return {experiment::Request{experiment::Request::Kind::ToWitness, {}, trail.witness},
            [verb, sends = trail.witness.sent.event != 0](const experiment::Trial& trial) {
                const Scalar changed{{}, u"real"_s, {0, trial.changed.value}};
                return trial.changed.ending == experiment::Outcome::Ending::Arrived && changed.isFinite()
                           ? u"%1 %2 instead of %3 in line %4"_s
                                 .arg(sends ? u"sends"_s : verb, changed.text(),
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
    const auto question =
        questions::firstBadStore(trail.changeOfStore({}), trail.chain.answer.links.back().spot.pc);
    const Result<seek::Link> found = co_await attempt(inquest.ask(end.rank, question));
    const seek::Link first = found ? found.value() : seek::Link();
    if (first.spot.pc == 0 || first.spot.event + kFewEvents / 4 > end.event.value()) {
        visits *= 2;
        co_return false;
    }
    const seek::Cell cell{end.cell.address, first.value};
    co_await extend(inquest, trail, valueAt(end.rank, first.spot.moment, cell));
    inquest.note(u"The chain skips iterations: at %1 it goes on with the first such value in that cell"_s.arg(
        end.placeText()));
    co_return true;
}

/// A constant NaN can stand for those that a comparison has seen, as in MAXVAL. The chain then goes on with
/// one of them.
Task<> passComparison(Inquest& inquest, Trail& trail) {
    constexpr std::size_t kMostBranches = 6;
    const OriginLink end = trail.end();
    const std::vector<seek::Operand>& operands = trail.chain.answer.computation.operands;
    const auto constant = std::ranges::find(operands, seek::Operand::Role::Constant, &seek::Operand::role);
    if (!trail.values().isEmpty() || constant == operands.end()) {
        co_return Unit{};
    }
    const std::vector<Guard> guards =
        co_await guardsBefore(inquest, end.rank, constant->moment, kMostBranches);
    for (const Guard& guard : guards) {
        const seek::Mark moment = co_await momentOf(inquest, guard);
        const Trail branch = co_await trailOf(inquest, instructionAt(end.rank, moment));
        const QVector<OriginChoice> compared = branch.values();
        const auto nan = std::ranges::find_if(
            compared, [](const OriginChoice& one) { return one.scalar.text().contains(u"nan"); });
        if (nan != compared.end()) {
            trail.chain.links.last().what = u"chosen after a comparison with a NaN"_s;
            trail.chain.choices = {*nan};
            break;
        }
    }
    co_return Unit{};
}

} // namespace

Task<> followNan(Inquest& inquest, const PrintedValue& printed, bool isBinary) {
    // After a blow-up, the chain would lead through many steps to a mere overflow.
    const NanList nans = co_await addFirstNanFact(inquest);
    const QString firstPlace = nans.operations.value(0).link.placeText();
    if (inquest.symptomValues.isEmpty()) {
        inquest.symptomValues << printed.choice;
    }
    explain::Verdict* blowUp = co_await explainGrowthBeforeNan(inquest, nans);
    co_await tieGrowthToSymptom(inquest);
    if (blowUp != nullptr && blowUp->reachesSymptom) {
        blowUp->add(printed.step);
        co_return Unit{};
    }
    inquest.setActivity(u"following the NaN"_s);
    const QDeadlineTimer patience(inquest.deadline.remainingTime() / 2);
    explain::Verdict& verdict =
        inquest.addLead(u"The value was not finite here already."_s, printed.commands);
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
    co_await attempt(passComparison(inquest, trail));
    bool hasSkipped = false;
    std::ptrdiff_t visits = 5;
    for (update(); trail.suspect() && !patience.hasExpired(); update()) {
        co_await extendFurther(inquest, trail, 1);
        const bool skips = co_await skipIterations(inquest, trail, visits);
        hasSkipped = hasSkipped || skips;
        co_await attempt(passComparison(inquest, trail));
    }
    if (trail.suspect() || trail.end().kind > seek::Link::Kind::Initial || !trail.chain.listsAll) {
        co_await showFirstNan(inquest);
        explain::Verdict& lead = inquest.verdicts.back();
        if (std::ranges::count(trail.chain.links, firstPlace, &OriginLink::placeText) !=
            0) { // the chain ties it to the symptom
            lead.reachesSymptom = true;
            inquest.verdicts.splice(std::prev(inquest.verdicts.end(), 2), inquest.verdicts,
                                    std::prev(inquest.verdicts.end()));
        }
        co_return Unit{};
    }

    Cure cure = finiteWitness(trail, isBinary ? u"writes"_s : u"prints"_s);
    if (hasSkipped || inquest.result.kind != explain::Symptom::Nan) { // no experiment leads to the symptom
        cure.judge = [](const experiment::Trial&) { return QString(); };
    }
    if (trail.values().isEmpty()) {
        verdict.claim = u"The value begins here, and no operation has made it."_s;
        Step reader = verdict.steps.value(1, printed.step);
        reader.role = Step::Role::Cause;
        co_return co_await testSkippedAssignments(inquest, trail, cure, reader);
    }
    if (trail.end().placeText() != firstPlace) { // the first NaN was a harmless one
        const auto chain = std::prev(inquest.verdicts.end());
        explain::Verdict* growth = co_await explainGrowthBeforeNan(inquest, trail);
        if (growth != nullptr) {
            growth->add(printed.step);
            inquest.verdicts.erase(chain);
            co_return Unit{};
        }
    }
    co_await nameOperands(inquest, trail);
    update();
    const QString operation = QString::fromStdString(trail.chain.answer.computation.exception);

    QString shownAs;
    if (inquest.result.kind == explain::Symptom::Nan) {
        shownAs = isBinary ? u"written "_s : u"printed "_s;
        if (printed.choice.query.kind == seek::OriginRequest::Kind::SentOrigin) {
            shownAs = u"sent "_s;
        }
    }
    verdict.claim = u"The %1%2 comes from this statement, whose operands are finite%3."_s.arg(
        shownAs, printed.choice.scalar.text(),
        operation.isEmpty() ? QString() : u". It is computed from "_s + operation);
    verdict.steps.first().text += u", with "_s + trail.operandsText();
    // Zeros make quotients fail, and negative numbers roots and logarithms.
    QVector<OriginChoice> operands = trail.values();
    std::ranges::stable_sort(operands, {}, [](const OriginChoice& one) {
        const double value = one.scalar.text().toDouble();
        return std::pair(value != 0, value > 0);
    });
    operands.resize(std::min<qsizetype>(operands.size(), 3));
    co_await addInputs(inquest, verdict, operands, 2);
    co_return Unit{};
}

namespace {

/// Keeps a text as the symptom for the case that no search can tell whether it is a number.
class SuspectedNan {
  public:
    SuspectedNan(Inquest& inquest, QString symptom, const QString& line)
        : m_inquest(inquest), m_symptom(std::move(symptom)), m_isRefuted(!hasNanInNumberPlace(line)) {}
    ~SuspectedNan() {
        if (!m_isRefuted) {
            accept();
        }
    }
    SuspectedNan(const SuspectedNan&) = delete;
    SuspectedNan& operator=(const SuspectedNan&) = delete;

    void accept() { m_inquest.setSymptom(explain::Symptom::Nan, m_symptom); }
    /// `line` has the text, which no replay has seen formatted. It counts only if it is no word of the
    /// program or of its input, and if the run may have computed a NaN.
    Task<> settle(QString line, QString whyNotFollowed, bool mayBeTimer = false) {
        m_isRefuted = co_await isLiteralNan(m_inquest, line);
        if (!m_isRefuted) {
            const NanList nans = co_await findFirstNans(m_inquest);
            m_isRefuted = makesNoNan(nans);
            if (!m_isRefuted) {
                co_await attempt(showFirstNan(m_inquest));
            }
        }
        if (!m_isRefuted && mayBeTimer) {
            m_isRefuted = true;
            m_inquest.verdicts.clear();
            m_inquest.leaveUndecided(
                u"%1 That can be a timer that never ran. No other result has a NaN, and this one was not followed: %2"_s
                    .arg(m_symptom, whyNotFollowed));
            co_return Unit{};
        }
        m_inquest.note(
            m_isRefuted
                ? u"%1 That was taken for a word, since no rank is known to format such a number"_s.arg(
                      m_symptom)
                : u"%1 That was not followed: %2"_s.arg(m_symptom, whyNotFollowed));
        co_return Unit{};
    }

  private:
    Inquest& m_inquest;
    QString m_symptom;
    bool m_isRefuted;
};

Coverage coverageOfFiles(const FileFindings& journal, const explain::FileSearch& found) {
    Coverage coverage = Coverage::whole();
    if (!journal.listsAll) {
        coverage.addGap(Coverage::Limit::MissingData, u"the run has no complete list of its files"_s);
    }
    const auto addGap = [&coverage](qsizetype count, const explain::FileGap& first) {
        coverage.addGap(Coverage::Limit::Unfinished,
                        u"%1%2 was not searched in full: %3"_s.arg(
                            QFileInfo(first.file).fileName(),
                            count > 1 ? u", one of %1 such files,"_s.arg(count) : QString(), first.reason));
    };
    if (!found.gaps.empty()) {
        addGap(std::ssize(found.gaps), found.gaps.front());
    }
    if (!journal.remoteOutputs.isEmpty()) {
        addGap(journal.remoteOutputs.size(),
               {journal.remoteOutputs.first(), u"it lies on another host's own disk"_s});
    }
    return coverage;
}

/// A constant NaN marks missing data, and raw bytes can have another type. So the element counts only if the
/// run computes a NaN.
Task<> explainBinaryNan(Inquest& inquest, const explain::WrittenNumber& written) {
    const NanList nans = co_await findFirstNans(inquest);
    if (nans.operations.isEmpty() && (makesNoNan(nans) || written.element.name.empty())) {
        inquest.note(
            written.sentence() +
            u" No operation is known to make a NaN, so it was taken for a mark of missing data or for another type, and no further binary file was searched"_s);
        co_return Unit{};
    }
    inquest.setSymptom(explain::Symptom::Nan, written.sentence());
    const Result<PrintedValue> printed = co_await attempt(locateWritten(inquest, written));
    if (!printed) {
        co_await attempt(showFirstNan(inquest));
        co_return printed.error();
    }
    co_return co_await followNan(inquest, printed.value(), true);
}

Task<> explainWrittenNan(Inquest& inquest) {
    const FileFindings journal = co_await listWrittenFiles(inquest);
    explain::FileSearch found = co_await findNanInFiles(inquest, journal.outputs, false);
    if (!found.first) {
        inquest.ruleOut(u"a NaN in the job's files so far"_s, coverageOfFiles(journal, found));
    } else if (!found.first->isText()) {
        co_await explainBinaryNan(inquest, *found.first);
        if (inquest.result.kind == explain::Symptom::Nan || !inquest.verdicts.empty()) {
            co_return Unit{};
        }
        found = co_await findNanInFiles(inquest, journal.outputs, true);
    }
    if (!found.first) {
        co_return Unit{};
    }
    const explain::WrittenNumber& written = *found.first;
    SuspectedNan suspected(inquest, written.sentence(), written.text);
    const Result<PrintedValue> printed = co_await attempt(locateWritten(inquest, written));
    if (!printed) {
        const QString why = printed.error().text;
        const bool mayBeTimer =
            written.isInTimerTable && inquest.ending.kind == explain::Symptom::None &&
            inquest.history().extent() != Coverage::Extent::None &&
            std::ranges::count(inquest.findings, FindingKind::NotANumber, &Finding::kind) == 0;
        co_return co_await suspected.settle(written.text, why, mayBeTimer);
    }
    suspected.accept();
    co_return co_await followNan(inquest, printed.value());
}

Task<PrintedValue> locateNan(Inquest& inquest, const PrintedNan& line) {
    co_await inquest.beginQueries();
    const OutputLog::Source source = co_await inquest.session.queries.output().sourceOf(line.line);
    co_return co_await locatePrinted(inquest, source.rank, source.query, line.number);
}

/// A save at the first NaN ends before the program prints it, so the search begins at the call that has sent
/// it. False if the saved time has no such call.
Task<bool> followSavedNan(Inquest& inquest) {
    const auto sent = std::ranges::find(inquest.findings, FindingKind::NotANumber, &Finding::kind);
    if (!inquest.session.run.isRestored() || sent == inquest.findings.end() || !sent->sides.front().call) {
        co_return false;
    }
    const Result<PrintedValue> value = co_await attempt(locateSentNan(inquest, *sent->sides.front().call));
    if (!value) {
        co_return false;
    }
    inquest.setSymptom(explain::Symptom::Nan, sent->text);
    co_await followNan(inquest, value.value());
    co_return true;
}

Task<> explainPrintedLines(Inquest& inquest, std::vector<PrintedNan> lines) {
    if (lines.empty()) {
        co_return Unit{};
    }
    SuspectedNan suspected(inquest, lines.front().sentence, lines.front().text);
    if (hasNanInNumberPlace(lines.front().text)) { // its replays leave snapshots for the next question
        co_await findFirstNans(inquest);
    }
    QString why;
    for (const PrintedNan& line : lines) {
        const Result<PrintedValue> printed = co_await attempt(locateNan(inquest, line));
        if (printed) {
            inquest.setSymptom(explain::Symptom::Nan, line.sentence);
            co_return co_await followNan(inquest, printed.value());
        }
        why = why.isEmpty() ? printed.error().text : why;
    }
    const bool isFollowed = co_await followSavedNan(inquest);
    if (isFollowed) {
        co_return Unit{};
    }
    co_return co_await suspected.settle(lines.front().text, why);
}

/// The set-up of a correct program can send a NaN that nothing uses.
Task<> explainSentNan(Inquest& inquest, const Finding& sent) {
    const OutputLog& output = inquest.session.queries.output();
    if (const MaybeCall call = sent.sides.front().call;
        call && inquest.ending.kind == explain::Symptom::None && !output.lines().empty()) {
        const RankId rank = (*call).rank;
        const Result<EventIndex> start = co_await attempt(startOfTimeLoop(inquest, rank, false));
        if (start && inquest.timeline().call(*call).begin < start.value()) {
            inquest.addFact({explain::Fact::Kind::Nan,
                             sent.text + u" That was before the time loop, and no result shows a NaN."_s,
                             {},
                             {},
                             {u"findings"_s}});
            inquest.ruleOut(
                u"a NaN in later messages"_s,
                Coverage::none(
                    Coverage::Limit::MissingData,
                    u"only the first one is recorded; `first-nan all` lists the operations that make one"_s));
            co_return Unit{};
        }
    }
    const bool isFollowed = co_await followSavedNan(inquest);
    if (isFollowed) {
        co_return Unit{};
    }
    inquest.setSymptom(explain::Symptom::Nan, sent.text);
    co_return co_await showFirstNan(inquest);
}

/// Programs print infinities on purpose. One is a symptom only if it is computed, and printed after the
/// set-up.
Task<> explainInfinities(Inquest& inquest, std::vector<PrintedNan> lines) {
    if (lines.empty()) {
        co_return Unit{};
    }
    const NanList nans = co_await findFirstNans(inquest);
    std::vector<PrintedNan> suspects;
    for (std::size_t i = 0; i < lines.size() && !makesNoNan(nans); ++i) {
        const Result<bool> isEarly = co_await attempt(isPrintedInSetup(inquest, lines[i]));
        if (!isEarly || !isEarly.value()) {
            suspects.push_back(lines[i]);
        }
    }
    if (suspects.empty() && hasNanInNumberPlace(lines.front().text)) {
        const QString reason = makesNoNan(nans) ? u"No operation computes an infinity"_s
                                                : u"The infinity appears only in the set-up"_s;
        inquest.addFact(
            lines.front().fact(u" %1, so it can be intended; `--number` follows it."_s.arg(reason)));
    }
    co_return co_await explainPrintedLines(inquest, suspects);
}

} // namespace

Task<> listOtherNan(Inquest& inquest) {
    using enum explain::Symptom;
    const explain::Explanation& result = inquest.result;
    if (inquest.hasSoughtNans || result.kind == None || result.kind == Killed ||
        hasNanInNumberPlace(result.symptom)) {
        co_return Unit{};
    }
    const std::vector<PrintedNan> printed = printedNans(inquest, "nan", 1);
    if (!printed.empty() && hasNanInNumberPlace(printed.front().text)) {
        if (inquest.ending.kind == None) { // otherwise it is among the facts of the ending
            co_await locateNan(inquest, printed.front());
            inquest.setSymptom(Nan, printed.front().sentence);
        }
        co_return Unit{};
    }
    const FileFindings journal = co_await listWrittenFiles(inquest);
    const explain::FileSearch found = co_await findNanInFiles(inquest, journal.outputs, false);
    if (found.first && (!found.first->element.name.empty() || hasNanInNumberPlace(found.first->text))) {
        inquest.addFact({explain::Fact::Kind::Nan, found.first->sentence()});
    }
    co_return Unit{};
}

Task<> explainNan(Inquest& inquest) {
    const auto isFound = [&inquest] {
        return inquest.result.kind == explain::Symptom::Nan || !inquest.verdicts.empty();
    };
    inquest.setActivity(u"following the NaN"_s);
    constexpr std::size_t kMostLines = 6;
    const std::vector<PrintedNan> printed = printedNans(inquest, "nan", kMostLines);
    const std::vector<PrintedNan> infinities = printedNans(inquest, "inf", kMostLines);
    if (printed.empty() && infinities.empty()) {
        inquest.ruleOut(u"a NaN or an infinity in standard output or error"_s,
                        inquest.session.searches.coverageOfOutput());
    }
    inquest.hasSoughtNans = true;
    co_await explainPrintedLines(inquest, printed);
    if (!isFound()) {
        co_await explainInfinities(inquest, infinities);
    }
    if (!isFound()) {
        co_await explainWrittenNan(inquest);
    }
    const auto sent = std::ranges::find(inquest.findings, FindingKind::NotANumber, &Finding::kind);
    if (!isFound() && sent != inquest.findings.end()) {
        co_await explainSentNan(inquest, *sent);
    }
    // No chain has led to an operation, as in a program without debug information.
    const NanList nans = inquest.firstNans ? *inquest.firstNans : NanList();
    if (isFound() && !nans.operations.isEmpty() && !inquest.verdicts.empty() &&
        !std::ranges::all_of(inquest.verdicts, &explain::Verdict::reachesSymptom)) {
        co_await explainGrowthBeforeNan(inquest, nans);
        co_await explainGrowthOfMessages(inquest, nans.operations.first().link.rank);
    }
    co_return Unit{};
}

} // namespace stopline::replay
