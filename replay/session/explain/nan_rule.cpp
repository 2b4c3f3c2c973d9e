// A NaN or an infinity in the output.
#include "replay/causes/explanation/written_numbers.h"
#include "replay/rewind/files/file_check.h"
#include "replay/session/explain/growth/growth_rule.h"
#include "replay/session/explain/guards.h"
#include "replay/session/explain/nan_signs.h"
#include "replay/session/explain/rules.h"
#include "replay/session/explain/suspicions.h"
#include "replay/session/explain/written_values.h"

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
    const Status possible = inquest.prepareSearch();
    co_await possible;
    Task<> search = inquest.await(origin.findNan(NanList::Request::First));
    co_await search;
    inquest
        .addLead(
            u"This is the run's first operation that makes a NaN or an infinity. It can be a harmless one."_s)
        .addEffects(origin.chain().links);
    co_return Unit{};
}

Cure finiteWitness(const Trail& trail, const QString& verb) {
    return {{experiment::Request::Kind::ToWitness, {}, trail.witness},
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
    const seek::Query query = pathQuery({seek::PathRequest::Kind::Place}, constant->moment);
    const seek::ExecutedPlace place = co_await inquest.get<seek::ExecutedPlace>(end.rank, query);
    const std::vector<Guard> guards = co_await guardsOf(inquest, place, end.rank, place.stretch.event, true);
    for (std::size_t i = 0; i < std::min(guards.size(), kMostBranches); ++i) {
        const seek::Mark moment = co_await momentOf(inquest, guards[i]);
        const OriginChoice jump{end.rank, {{}, u"text"_s, {}}, {seek::Query::Kind::Instruction, {}, moment}};
        Trail branch;
        co_await extend(inquest, branch, jump);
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
    QString firstPlace;
    if (inquest.result.kind == explain::Symptom::Nan) {
        const NanList nans = co_await findFirstNans(inquest);
        firstPlace = nans.operations.value(0).link.placeText();
        explain::Verdict* growth = co_await explainGrowthBeforeNan(inquest, nans);
        if (growth != nullptr) {
            growth->add(printed.step);
            co_return Unit{};
        }
    }
    inquest.setActivity(u"following the NaN"_s);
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
        co_await blameFirstNan(inquest);
        const Trail first{inquest.session.origin.chain()};
        explain::Verdict& lead = inquest.verdicts.back();
        if (std::ranges::count(trail.chain.links, firstPlace, &OriginLink::placeText) !=
            0) { // the chain ties it to the symptom
            inquest.verdicts.splice(std::prev(inquest.verdicts.end(), 2), inquest.verdicts,
                                    std::prev(inquest.verdicts.end()));
        }
        co_return co_await addParametersOf(inquest, lead, first);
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
    verdict.blame = Blame::Cause;
    verdict.claim = u"The %1%2 comes from this statement, whose operands are finite%3."_s.arg(
        inquest.result.kind == explain::Symptom::Nan ? (isBinary ? u"written "_s : u"printed "_s) : QString(),
        printed.choice.scalar.text(),
        operation.isEmpty() ? QString() : u". It is computed from "_s + operation);
    verdict.steps.first().text += u", with "_s + trail.operandsText();
    experiment::Request request = cure.request;
    request.change = trail.changeOfStore(
        trail.end().cell.bytes.size() == sizeof(float) ? bytesOfOne<float>() : bytesOfOne<double>());
    const experiment::Trial trial = co_await inquest.test(trail.end().rank, request);
    if (const QString success = cure.judge(trial); !success.isEmpty()) {
        const QString text =
            u"In a replay in which this result is 1, rank %1 %2."_s.arg(rankText(trail.end().rank), success);
        if (trail.witness.sent.event == 0) {
            verdict.experiment = text;
        } else {
            verdict.evidence = text + u" The rest of the way to the output was not tested."_s;
        }
    }
    co_await doubtLateNan(inquest, verdict, trail);
    // Zeros make quotients fail, and negative numbers roots and logarithms.
    QVector<OriginChoice> operands = trail.values();
    std::ranges::stable_sort(operands, {}, [](const OriginChoice& one) {
        const double value = one.scalar.text().toDouble();
        return std::pair(value != 0, value > 0);
    });
    operands.resize(std::min<qsizetype>(operands.size(), 3));
    co_await addInputs(inquest, verdict, operands, 2);
    if (!isMadeByZero(trail)) {
        co_await addParametersOf(inquest, verdict, trail);
    }
    co_return Unit{};
}

namespace {

/// Keeps a text as the symptom for the case that no search can tell whether it is a number.
class SuspectedNan {
  public:
    SuspectedNan(Inquest& inquest, QString symptom) : m_inquest(inquest), m_symptom(std::move(symptom)) {}
    ~SuspectedNan() {
        if (!m_isRefuted) {
            accept();
        }
    }
    SuspectedNan(const SuspectedNan&) = delete;
    SuspectedNan& operator=(const SuspectedNan&) = delete;

    void accept() { m_inquest.setSymptom(explain::Symptom::Nan, m_symptom); }
    /// The text can be a word, or the rest of an earlier run. That is assumed if no rank has made a NaN.
    Task<> settleByFirstNan(const QString& whyNotFollowed) {
        m_inquest.note(u"%1 That was not followed: %2"_s.arg(m_symptom, whyNotFollowed));
        const Status made = co_await attempt(blameFirstNan(m_inquest));
        const NanList& scanned = m_inquest.session.origin.nans();
        m_isRefuted = !made && scanned.complete && scanned.operations.isEmpty() && scanned.notes.isEmpty();
        co_return Unit{};
    }

  private:
    Inquest& m_inquest;
    QString m_symptom;
    bool m_isRefuted = false;
};

explain::Coverage coverageOfFiles(const FileFindings& journal, const explain::FileSearch& found) {
    explain::Coverage coverage{u"a NaN in the job's files so far"_s};
    if (!journal.listsAll) {
        coverage.gaps.push_back({u"the run has no complete list of its files"_s});
    }
    const auto addGap = [&coverage](qsizetype count, const explain::FileGap& first) {
        coverage.gaps.push_back({u"%1%2 was not searched in full: %3"_s.arg(
            QFileInfo(first.file).fileName(), count > 1 ? u", one of %1 such files,"_s.arg(count) : QString(),
            first.reason)});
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

explain::Coverage coverageOfOutput(const Inquest& inquest) {
    explain::Coverage coverage{u"a NaN or an infinity in standard output or error"_s};
    if (const qint64 dropped = inquest.searches.output().droppedLines(); dropped != 0) {
        coverage.gaps.push_back({u"the first %1 lines are no longer kept"_s.arg(dropped)});
    }
    if (inquest.ranks.restored()) {
        coverage.gaps.push_back({u"a restored run lacks its earlier output"_s});
    }
    return coverage;
}

/// A constant NaN marks missing data, and the type of raw bytes is a guess. So the element counts only if the
/// run computes a NaN.
Task<> explainBinaryNan(Inquest& inquest, const explain::WrittenNumber& written) {
    const Status made = co_await attempt(blameFirstNan(inquest));
    const NanList& scanned = inquest.session.origin.nans();
    const bool makesNone = scanned.complete && scanned.operations.isEmpty() && scanned.notes.isEmpty();
    if (!made && (makesNone || written.element.name.empty())) {
        inquest.note(
            written.sentence() +
            u" No operation is known to make a NaN, so it was taken for a mark of missing data or for another type, and no further binary file was searched"_s);
        co_return Unit{};
    }
    inquest.setSymptom(explain::Symptom::Nan, written.sentence());
    const PrintedValue printed = co_await locateWritten(inquest, written);
    inquest.verdicts.clear();
    co_return co_await followNan(inquest, printed, true);
}

Task<explain::FileSearch> searchFiles(const Inquest& inquest, const QStringList& paths, bool onlyText) {
    const QDeadlineTimer deadline(inquest.deadline.remainingTime() / 4);
    return Inquest::inBackground<explain::FileSearch>([files = paths, onlyText, deadline]() mutable {
        files.removeIf([onlyText](const QString& one) { return onlyText && !explain::isTextFile(one); });
        return explain::findWrittenNan(files, deadline);
    });
}

Task<> explainWrittenNan(Inquest& inquest) {
    const FileFindings journal = co_await listWrittenFiles(inquest);
    explain::FileSearch found = co_await searchFiles(inquest, journal.outputs, false);
    if (!found.first) {
        inquest.result.coverage.push_back(coverageOfFiles(journal, found));
    } else if (!found.first->isText()) {
        co_await explainBinaryNan(inquest, *found.first);
        if (inquest.result.kind == explain::Symptom::Nan || !inquest.verdicts.empty()) {
            co_return Unit{};
        }
        found = co_await searchFiles(inquest, journal.outputs, true);
    }
    if (!found.first) {
        co_return Unit{};
    }
    const explain::WrittenNumber& written = *found.first;
    SuspectedNan suspected(inquest, written.sentence());
    const Result<PrintedValue> printed = co_await attempt(locateWritten(inquest, written));
    if (!printed) {
        const QString why = printed.error().text;
        co_return co_await suspected.settleByFirstNan(why);
    }
    suspected.accept();
    co_return co_await followNan(inquest, printed.value());
}

Task<PrintedValue> locateNan(Inquest& inquest, const PrintedNan& line) {
    const seek::Query query = co_await inquest.searches.output().queryFor(line.line);
    co_return co_await locatePrinted(inquest, line.rank, query, line.number);
}

Task<> explainPrintedNan(Inquest& inquest) {
    constexpr std::size_t kMostLines = 6;
    // An infinity can be a limit or the name of a norm, so NaNs come first.
    std::vector<PrintedNan> lines = printedNans(inquest, "nan", kMostLines);
    std::ranges::copy(printedNans(inquest, "inf", kMostLines), std::back_inserter(lines));
    if (lines.empty()) {
        inquest.result.coverage.push_back(coverageOfOutput(inquest));
        co_return Unit{};
    }
    SuspectedNan suspected(inquest, lines.front().sentence);
    QString why;
    for (const PrintedNan& line : lines) {
        const Result<PrintedValue> printed = co_await attempt(locateNan(inquest, line));
        if (printed) {
            inquest.setSymptom(explain::Symptom::Nan, line.sentence);
            co_return co_await followNan(inquest, printed.value());
        }
        why = why.isEmpty() ? printed.error().text : why;
    }
    co_return co_await suspected.settleByFirstNan(why);
}

} // namespace

Task<> explainNan(Inquest& inquest) {
    const auto isFound = [&inquest] {
        return inquest.result.kind == explain::Symptom::Nan || !inquest.verdicts.empty();
    };
    inquest.setActivity(u"following the NaN"_s);
    co_await explainPrintedNan(inquest);
    if (!isFound()) {
        co_await explainWrittenNan(inquest);
    }
    const auto sent = std::ranges::find(inquest.findings, FindingKind::NotANumber, &Finding::kind);
    if (!isFound() && sent != inquest.findings.end()) {
        inquest.setSymptom(explain::Symptom::Nan, sent->text);
        co_await blameFirstNan(inquest);
    }
    // No chain has led to an operation, as in a program without debug information.
    const NanList nans = inquest.session.origin.nans();
    if (isFound() && !nans.operations.isEmpty() && !inquest.verdicts.empty() &&
        inquest.verdicts.front().blame == Blame::None) {
        co_await explainGrowthBeforeNan(inquest, nans);
        co_await explainGrowthOfMessages(inquest, nans.operations.first().link.rank);
    }
    co_return Unit{};
}

} // namespace stopline::replay
