// Another result than that of a good run.
#include "replay/analyses/explain/comparison/result_comparison.h"
#include "replay/analyses/explain/comparison/wrong_operand.h"
#include "replay/analyses/explain/plans/plans.h"
#include "replay/analyses/explain/plans/suspicions.h"
#include "replay/analyses/explain/plans/written_values.h"
#include "replay/analyses/explain/results/printed_numbers.h"
#include "replay/analyses/session/api/section_api.h"

#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

constexpr double kZeroSumResidue = 1e-13;

/// Both numbers are as small as the rounding error of ordinary terms that cancel.
bool areResidues(const compare::ValuePair& value) {
    constexpr double kLeastResidue = 1e-22;
    const double size = std::max(std::abs(realIn({0, value.bad})), std::abs(realIn({0, value.good})));
    return value.isReal() && size > kLeastResidue && size < kZeroSumResidue;
}

/// Why another rank count gives another value there; empty if it should not.
QString excuseOfLayout(const compare::Difference& difference) {
    const compare::ValuePair& value = difference.values.value().first;
    if (!value.isReal()) {
        return difference.call.function == trace::FunctionId::Bcast ? u"a setting of the layout"_s
                                                                    : QString();
    }
    const double bad = realIn({0, value.bad});
    const double good = realIn({0, value.good});
    const bool cancels = bad == 0 || good == 0 || (bad < 0) != (good < 0);
    return cancels && std::abs(bad) < kZeroSumResidue && std::abs(good) < kZeroSumResidue &&
                   difference.values->count == 1
               ? u"the rounding error of a sum that is zero"_s
               : QString();
}

/// With another rank count, the blocks of a divided array arrive in another order.
bool gathersBlocks(const compare::Difference& difference) {
    using trace::FunctionId;
    const FunctionId function = difference.call.function;
    return function == FunctionId::Gather || function == FunctionId::Gatherv ||
           function == FunctionId::Allgather || function == FunctionId::Allgatherv;
}

void describeChain(const OriginChain& chain, bool isRestart, explain::Verdict& verdict) {
    verdict = {.claim = u"The runs differ here already."_s, .commands = verdict.commands};
    QVector<OriginLink> links = chain.links;
    if (!links.isEmpty() && links.first().kind == seek::Link::Kind::Unknown &&
        !links.first().location.known()) {
        links.removeFirst(); // it only names the element of a message
    }
    if (const auto& fault = chain.verdict) {
        verdict.claim = Inquest::sentence(fault->reason);
        verdict.evidence = fault->experiment.isEmpty() ? QString() : Inquest::sentence(fault->experiment);
        // A verdict on an exchange rests on a pairing of cells, which can be wrong.
        const bool isShown = !fault->experiment.isEmpty() ||
                             (fault->certain && fault->basis < FaultVerdict::Basis::StaleGhost);
        // The statement that reads a restart file can be right, and the file wrong.
        verdict.blame = isShown && !isRestart ? Blame::Cause : Blame::None;
        for (const OriginLink& place : fault->places) {
            verdict.add(Step::of(place, verdict.steps.isEmpty() ? Step::Role::Cause : Step::Role::Input));
        }
        const auto isAtFault = [&fault](const OriginLink& one) {
            return isSameLine(one.location, fault->bad.location);
        };
        const auto own = std::find_if(links.rbegin(), links.rend(), isAtFault);
        const RankId rank = chain.links.last().rank;
        if (fault->places.isEmpty() && fault->bad.location.known()) {
            verdict.add(own != links.rend()
                            ? Step::of(*own, Step::Role::Cause)
                            : Step{.role = Step::Role::Cause, .rank = rank, .location = fault->bad.location});
        }
        if (fault->places.isEmpty() && fault->good.location.known() && fault->good.text != fault->bad.text) {
            verdict.add({.role = verdict.steps.isEmpty() ? Step::Role::Cause : Step::Role::Input,
                         .rank = rank,
                         .location = fault->good.location,
                         .text = u"in the good run"_s,
                         .source = fault->good.text});
        }
        links.resize(own != links.rend() ? links.rend() - own - 1 : links.size());
    }
    verdict.addEffects(links);
}

class DifferencePlan {
  public:
    explicit DifferencePlan(Inquest& inquest)
        : m_inquest(inquest), m_comparison(*inquest.session.comparison), m_given(m_comparison.options()),
          m_options(m_given) {
        m_options.tolerance = withRounding(m_given.tolerance);
        inquest.session.origin.clear();
    }
    ~DifferencePlan() { m_comparison.setOptions(m_given); }
    DifferencePlan(const DifferencePlan&) = delete;
    DifferencePlan& operator=(const DifferencePlan&) = delete;

    Task<> run() {
        if (!m_inquest.request.values.isEmpty()) {
            co_return co_await compareSection();
        }
        co_await compareMessages();
        if (!m_report.differences.empty()) {
            m_inquest.fallback = {explain::Fact::Kind::Difference,
                                  u"The first differing message, which can be harmless, is at %1."_s.arg(
                                      textOf(m_report.differences.front())),
                                  {},
                                  {},
                                  {u"diff"_s}};
        }
        m_results.emplace(m_inquest, m_report, m_options.tolerance);
        co_await m_results->open();
        if (hasFinishedNormally(m_inquest)) {
            std::vector<Task<>> replays;
            replays.push_back(findSymptom());
            replays.push_back(prepareNumbers());
            co_await runAll(replays);
            describeCoverage();
        }
        if (!m_symptom && resultsSuffice()) {
            m_inquest.fallback.reset();
            if (m_results->coverage().hasTimedOut) {
                noteComparisonTimeout(m_inquest);
            }
            if (!m_report.differences.empty()) {
                m_inquest.note(
                    u"%1; `diff` lists them. The first is at "_s.arg(
                        m_inquest.isUndecided() ? u"Messages differ too"_s : u"Only messages differ"_s) +
                    textOf(m_report.differences.front()));
            }
            co_return Unit{};
        }
        if (m_inquest.changedInput &&
            (m_symptom ||
             !m_report.differences.empty())) { // the runs would part at the first read of a changed value
            if (!m_symptom) {
                setSymptom(m_report.differences.front());
            }
            m_inquest.addFirstVerdict(*m_inquest.changedInput);
            co_return Unit{};
        }
        const Status searched = co_await attempt(searchCause());
        if (m_symptom && m_symptom->output.stream != 0 &&
            m_symptom->difference.kind <= explain::OutputDifference::Kind::Text) {
            Task<> last = m_inquest.verdicts.empty() ? showPrintingStatement() : testRepair();
            co_await last;
        } else if (isNumberInFile() && m_inquest.verdicts.empty()) {
            const Result<PrintedValue> written =
                co_await attempt(locateWritten(m_inquest, m_symptom->written()));
            co_await followNumber(m_inquest, written);
        }
        if (m_results->coverage().hasTimedOut) {
            noteComparisonTimeout(m_inquest);
        }
        co_return searched;
    }

  private:
    using Pair = parting::Both<OriginChoice>;

    [[nodiscard]] bool isNumberInFile() const {
        return m_symptom && m_symptom->output.stream == 0 && m_symptom->difference.isReal();
    }

    /// Otherwise the messages stand in for the results. In a repetition, that would only find timers.
    [[nodiscard]] bool resultsSuffice() const {
        const ResultComparison::Coverage& covered = m_results->coverage();
        return covered.isComplete() || m_hasOpenDifference ||
               (covered.agreeing != 0 && m_results->isRepetition());
    }

    Task<> findSymptom() {
        m_symptom = co_await m_results->findDifference();
        // If both runs have sent the same data and the replay has not, its results are those of neither run.
        const QString departure = m_results->departureOfGoodReplay();
        if (m_symptom && !departure.isEmpty() && m_report.sameRanks && m_report.differences.empty()) {
            m_inquest.leaveUndecided(
                u"The results of the good run are unknown, because in its replay %1"_s.arg(departure));
            m_hasOpenDifference = true;
            m_symptom.reset();
        } else if (m_symptom && m_results->coverage().mayVary && m_results->isRepetition()) {
            m_inquest.leaveUndecided(
                u"%1. The program and its input are those of the good run, and not all replays that vary clocks and seeds have finished"_s
                    .arg(m_symptom->text()));
            m_hasOpenDifference = true;
            m_symptom.reset();
        } else if (m_symptom) {
            setSymptom(m_symptom->text());
            if (!departure.isEmpty()) {
                m_inquest.note(
                    u"The good values come from a replay in which %1. Padding in a message can do that"_s.arg(
                        departure));
            }
        }
        co_return Unit{};
    }

    /// That takes a whole replay of the good run. A failure comes again when the numbers are needed.
    Task<> prepareNumbers() {
        if (!m_report.sameRanks && !m_report.differences.empty()) {
            co_await m_inquest.goodRun->prepare();
        }
        co_return Unit{};
    }

    void describeCoverage() {
        const ResultComparison::Coverage& covered = m_results->coverage();
        if (m_symptom && covered.mayVary) {
            m_inquest.note(
                u"The difference may come from a clock or a seed: not all replays that vary them have finished"_s);
        }
        if (m_symptom || m_hasOpenDifference) {
            return;
        }
        covered.files.report(m_inquest);
        if (!covered.doubt.isEmpty()) {
            m_inquest.leaveUndecided(covered.doubt);
        } else if (covered.agreeing != 0) {
            ruleOut(u"Other results in the output of %1%2"_s.arg(
                rankListText(covered.ranks),
                covered.files.agreeing != 0
                    ? u" and in "_s + compare::countText(quint64(covered.files.agreeing), u"file"_s)
                    : QString()));
        }
        if (covered.varying != 0) {
            m_inquest.note(u"Results that change with clocks, seeds or process ids were left out: %1%2"_s.arg(
                compare::countText(quint64(covered.varying), u"difference"_s),
                covered.firstVarying.isEmpty() ? QString()
                                               : u", as in \"%1\""_s.arg(covered.firstVarying.simplified())));
        }
        if (!covered.firstCount.isEmpty()) {
            m_inquest.note(
                u"A restart changes counts, so integers were left out. One differs in \"%1\""_s.arg(
                    covered.firstCount.simplified()));
        }
        if (!covered.otherRanks.isEmpty()) {
            const QString text = u"The output of %1 was not compared"_s.arg(rankListText(covered.otherRanks));
            m_inquest.note(covered.error.isEmpty() ? text
                                                   : u"%1, because the good run cannot be replayed: %2"_s.arg(
                                                         text, covered.error));
            if (m_report.sameRanks) {
                m_inquest.leaveUndecided(u"Not all output was compared"_s);
            }
        }
    }

    /// Without a symptom, the messages stand in for the results that could not be compared.
    Task<> searchCause() {
        co_await skipHarmlessMessages();
        const bool differs = !m_report.differences.empty();
        // A differing flag can be the unset token with which the ranks take turns at the file.
        const auto hasIntegers = [](const compare::Difference& one) {
            return one.values && !one.values->first.isReal();
        };
        if (m_report.sameRanks && isNumberInFile() &&
            std::ranges::all_of(m_report.differences, hasIntegers)) {
            co_await attempt(followWrites());
            if (!m_inquest.verdicts.empty()) {
                co_return Unit{};
            }
        }
        if (m_report.sameRanks && (differs || m_comparison.pausedRank())) {
            co_await followMessage();
            const auto isEmpty = [](const explain::Verdict& one) { return one.steps.isEmpty(); };
            if (m_inquest.verdicts.remove_if(isEmpty) != 0) { // no contribution to a reduction was paired
                co_await compareNumbers();
            }
            co_return Unit{};
        }
        if (differs) {
            setSymptom(m_report.differences.front());
        }
        if (m_symptom || !m_report.sameRanks) {
            co_await m_inquest.orNote(compareNumbers());
        }
        if (m_inquest.verdicts.empty() && m_report.sameRanks && m_given.tolerance.exact()) {
            m_options.tolerance = {};
            co_await compareMessages();
            co_await skipHarmlessMessages();
            if (!m_report.differences.empty()) {
                co_await followMessage();
            }
        }
        if (!m_inquest.result.hasSymptom() && m_skipsGather) {
            co_return failure(
                u"gathered data differs, and the files cannot tell whether only its order does; a good run with the same number of ranks can"_s);
        }
        if (!m_inquest.result.hasSymptom() && hasFinishedNormally(m_inquest) &&
            m_results->coverage().ranks.isEmpty()) {
            co_return failure(u"no output could be compared with that of the good run"_s);
        }
        co_return Unit{};
    }

    static QString textOf(const compare::Difference& difference) {
        return u"%1: %2"_s.arg(difference.headline(), difference.summary());
    }

    void setSymptom(const compare::Difference& difference) {
        for (const Sender& sender : difference.values ? difference.senders : std::vector<Sender>()) {
            const compare::ValuePair& value = difference.values->first;
            m_inquest.symptomValues << choiceOfSent(
                sender, {{}, value.isReal() ? u"real"_s : u"signed"_s, {0, value.bad}});
        }
        if (hasFinishedNormally(m_inquest)) {
            m_inquest.setSymptom(
                explain::Symptom::Difference,
                u"Only messages are known to differ from the good run: %1."_s.arg(textOf(difference)));
        } else {
            setSymptom(textOf(difference));
        }
    }
    void setSymptom(const QString& text) {
        m_inquest.setSymptom(explain::Symptom::Difference,
                             u"The run differs from the good one: %1."_s.arg(text));
    }
    void ruleOut(const QString& text) { m_inquest.ruleOut(text, Coverage::whole()); }

    Task<> compareMessages() {
        m_inquest.endQueries();
        m_inquest.setActivity(u"comparing with the good run"_s);
        m_comparison.setOptions(m_options);
        const Status begun = m_comparison.start();
        co_await begun;
        const Inquest::Condition isOver = [this] { return !m_comparison.percent(); };
        co_await Inquest::until(isOver);
        if (m_comparison.report() == nullptr) {
            co_return failure(m_comparison.error());
        }
        m_report = *m_comparison.report();
        co_return Unit{};
    }

    /// Leaves a report whose first difference is not known to be harmless.
    Task<> skipHarmlessMessages() {
        while (!m_report.differences.empty()) {
            const bool excused = co_await excuse(m_report.differences.front());
            if (!excused) {
                break;
            }
            co_await compareMessages();
        }
        if (m_report.differences.empty() && m_report.comparedAnything() && !m_options.tolerance.exact()) {
            if (m_report.sameRanks) {
                m_inquest.ruleOut(u"Other differences beyond the tolerance in messages and collectives"_s,
                                  m_report.coverage);
            } else if (m_options.excused == m_given.excused && m_options.ignored == m_given.ignored) {
                ruleOut(u"Differences beyond the tolerance in the collectives that both runs make"_s);
            }
        }
        co_return Unit{};
    }

    Task<bool> excuse(const compare::Difference& difference) {
        constexpr int kMostTests = 4;
        const QString site = compare::siteText(difference.call.site);
        if (!m_report.sameRanks && gathersBlocks(difference) && m_results->coverage().hasReadFile &&
            !m_options.ignored.contains(site)) {
            m_inquest.noteAbout(
                u"The data gathered at %1 differs. Its order can depend on the layout, so the files count instead"_s,
                site);
            if (!m_symptom) {
                m_inquest.ruleOut(u"wrong values in the data gathered at "_s + site,
                                  Coverage::none(Coverage::Limit::Skipped,
                                                 u"it differs, and not all results were compared"_s));
            }
            m_options.ignored << site;
            m_skipsGather = true;
            co_return true;
        }
        if (!difference.values || difference.senders.empty()) {
            co_return false;
        }
        const compare::ValuePair& value = difference.values->first;
        if (const QString reason = m_report.sameRanks ? QString() : excuseOfLayout(difference);
            !reason.isEmpty()) {
            m_inquest.noteAbout(u"The difference at %1 was taken for "_s + reason, site);
            m_options.excused.emplace_back(difference.call.rank.value(), difference.call.event.value());
            co_return true;
        }
        if (!m_report.sameRanks && difference.reduction && areResidues(value) && m_given.tolerance.exact() &&
            !(m_symptom && m_symptom->difference.isFaint()) && m_options.tolerance.absolute == 0) {
            m_options.tolerance.absolute = kZeroSumResidue;
            m_inquest.note(
                u"In messages, differences below 1e-13 were taken for rounding, as at %1; --atol changes that"_s
                    .arg(site));
            co_return true;
        }
        constexpr double kFloatRounding = 1e-5;
        if (value.type == trace::ValueType::Float && m_given.tolerance.exact() &&
            !m_options.tolerance.exact() && m_options.tolerance.relative < kFloatRounding) {
            m_options.tolerance.relative = kFloatRounding;
            co_return true;
        }
        m_inquest.setActivity(u"testing the difference at "_s + site);
        const bool varies = co_await m_results->variesByItself(difference);
        if (varies) {
            m_inquest.noteAbout(u"Differing data at %1 comes from a clock, a seed or a process id"_s, site);
        } else if (m_symptom && m_report.differences.size() == 1 && m_excuses[site] == kMostTests - 1) {
            co_return false; // a loop may use only its last result
        } else {
            const bool harmless = co_await changesNothing(difference);
            if (!harmless) {
                co_return false;
            }
            m_inquest.noteAbout(u"In the tested calls at %1, the good data changes nothing"_s, site);
        }
        m_options.excused.emplace_back(difference.call.rank.value(), difference.call.event.value());
        if ((varies || m_symptom) && ++m_excuses[site] == kMostTests) {
            m_options.ignored << site;
            m_inquest.noteAbout(u"The later calls at %1 were taken for harmless too"_s, site);
        }
        co_return true;
    }

    /// Data that a rank only keeps cannot have caused a differing result.
    Task<bool> changesNothing(compare::Difference difference) {
        co_await m_inquest.beginQueries();
        std::vector<std::pair<RankId, EventIndex>> deliveries{
            {difference.receiver.rank, difference.delivery}};
        const Timeline& timeline = m_inquest.timeline();
        const auto call = timeline.callAt(difference.call.rank, difference.call.event);
        if (const auto index = call ? timeline.collectiveOf(*call) : std::nullopt;
            index && difference.call.function != trace::FunctionId::Reduce) {
            const Collective collective = timeline.collectives()[index->value()];
            for (std::size_t i = 0; i < collective.members.size(); ++i) {
                const auto member = collective.arrived[i];
                const bool isRoot = member && difference.call.function == trace::FunctionId::Bcast &&
                                    (*member).rank == difference.call.rank;
                if (member && !isRoot && (*member).rank != difference.receiver.rank) {
                    deliveries.emplace_back((*member).rank, timeline.call(*member).end);
                }
            }
        }
        bool harmless = true;
        for (std::size_t i = 0; harmless && i < deliveries.size(); ++i) {
            std::tie(difference.receiver.rank, difference.delivery) = deliveries[i];
            harmless = co_await m_inquest.goodRun->changesNothing(difference, m_symptom.has_value());
        }
        co_return harmless;
    }

    /// Follows the chain that a command has begun, as `operand auto` does.
    Task<> followComparison(QStringList commands) {
        OriginApi& origin = m_inquest.session.origin;
        if (origin.chain().links.isEmpty()) {
            co_return failure(u"the difference has no value to follow"_s);
        }
        explain::Verdict& verdict = m_inquest.addLead({}, commands);
        const Command next = [&origin] { return origin.follow({}); };
        describeChain(origin.chain(), m_report.restart.has_value(), verdict);
        while (!origin.chain().verdict && origin.chain().likelyChoice()) {
            m_inquest.noteDoubts(origin.chain().links.last().rank, origin.chain().answer.doubts);
            co_await m_inquest.command(next);
            describeChain(origin.chain(), m_report.restart.has_value(), verdict);
        }
        m_inquest.sawThreads |= origin.chain().answer.doubts.hasThreads();
        for (const QString& note : origin.chain().notes.mid(0, 2)) {
            m_inquest.note(note);
        }
        co_return Unit{};
    }

    Task<> followMessage() {
        m_inquest.setActivity(u"following the difference"_s);
        if (!m_report.differences.empty()) {
            setSymptom(m_report.differences.front());
        }
        const Command start = [this] { return m_comparison.goTo(0); };
        co_await m_inquest.command(start);
        const QStringList commands{u"diff-origin"_s, u"operand auto"_s};
        co_await followComparison(commands);
        if (m_inquest.session.origin.chain().verdict) {
            setSymptom(u"a rank has taken another way"_s);
        } else if (m_report.differences.empty()) {
            m_inquest.verdicts.clear();
        }
        co_return Unit{};
    }

    Task<> followPair(Pair values, bool sameLayout = false) {
        m_inquest.setActivity(u"following the difference"_s);
        const GoodRun good{.recording = m_options.reference,
                           .differs = std::bind_front(&compare::Tolerance::isExceeded, m_options.tolerance),
                           .sameLayout = sameLayout};
        const Command start = [&] { return m_inquest.goodRun->followBoth(values.bad, values.good, good); };
        co_await m_inquest.command(start);
        const QStringList commands{u"origin EXPRESSION"_s, u"good origin EXPRESSION"_s};
        co_return co_await followComparison(commands);
    }

    /// With equal messages, the fault lies shortly before the write. It need not compute any number.
    Task<> followWrites() {
        const Pair writes = co_await locateBothWrites(m_inquest, *m_symptom);
        const Status followed = co_await attempt(followPair(writes, true));
        if (!followed || !m_inquest.session.origin.chain().verdict) {
            m_inquest.verdicts.clear();
        }
        co_return Unit{};
    }

    /// The earliest wrong number that is known: in a message, or else in the output or a file.
    Task<std::vector<SuspectNumber>> suspectNumbers(const Result<Pair>& printed) {
        std::vector<SuspectNumber> suspects;
        const compare::Difference* first =
            m_report.differences.empty() ? nullptr : &m_report.differences.front();
        if (first != nullptr && first->values && first->values->first.isReal()) {
            for (const Sender& sender : first->senders) {
                const SuspectNumber one = co_await m_numbers.sentBy(sender, first->values->first.bad.size());
                suspects.push_back(one);
            }
        } else if (printed && printed.value().bad.scalar.kind == u"real") {
            suspects = co_await m_numbers.sourcesOf(printed.value().bad);
        } else if (isNumberInFile()) {
            suspects = co_await suspectsOfFile();
        }
        co_return suspects;
    }

    /// The write tells when the number was computed, and has the digits that a text or a float lacks.
    Task<std::vector<SuspectNumber>> suspectsOfFile() {
        const explain::WrittenNumber number = m_symptom->written();
        const Result<PrintedValue> written = co_await attempt(locateWritten(m_inquest, number));
        std::vector<SuspectNumber> suspects;
        if (written && !isCommonNumber(number)) {
            suspects = co_await m_numbers.sourcesOf(written.value().choice);
        }
        const double value = written ? realIn(written.value().choice.scalar.cell) : number.element.value;
        const int ranks = suspects.empty() ? m_inquest.timeline().rankCount() : 0;
        for (int rank = 0; rank < ranks; ++rank) {
            suspects.push_back({RankId(rank), lastCallEvent(m_inquest, RankId(rank)) - 1, value});
        }
        co_return suspects;
    }

    /// True if the chains lead to evidence of a fault, and not only to another value.
    Task<bool> followCounterpart(const WrongNumber& wrong, std::size_t counterpart,
                                 const QStringList& notes) {
        m_inquest.verdicts.clear();
        m_inquest.result.notes = notes;
        const Pair results = wrong.results(counterpart);
        co_await followPair(results);
        co_await explainWrongOperand(m_inquest, m_numbers, m_inquest.verdicts.back());
        co_return m_inquest.verdicts.back().blame != Blame::None;
    }

    /// Correct runs also compute numbers that depend on the layout. Without another symptom, only a faulty
    /// exchange counts.
    Task<> followWrongNumber(const WrongNumber& wrong) {
        const QStringList notes = m_inquest.result.notes;
        std::size_t chosen = 0;
        bool isExplained = co_await followCounterpart(wrong, chosen, notes);
        // Without evidence for any of them, the first one is followed again.
        for (std::size_t next = 1; !isExplained && m_inquest.result.hasSymptom() &&
                                   wrong.counterparts.size() > 1 && next <= wrong.counterparts.size();
             ++next) {
            chosen = next % wrong.counterparts.size();
            isExplained = co_await followCounterpart(wrong, chosen, notes);
        }
        const Pair results = wrong.results(chosen);
        const std::optional<FaultVerdict>& fault = m_inquest.session.origin.chain().verdict;
        const QVector<OriginLink>& links = m_inquest.session.origin.chain().links;
        const QString text = u"at %1, rank %2 computes %3 instead of %4"_s.arg(
            links.first().placeText(), rankText(wrong.rank), results.bad.scalar.text(),
            results.good.scalar.text());
        if (!m_inquest.result.hasSymptom() && m_inquest.verdicts.back().blame != Blame::Either &&
            (!fault || fault->basis < FaultVerdict::Basis::StaleGhost)) {
            m_inquest.note(u"%1. It comes from %2, and may depend on the layout on purpose"_s.arg(
                text, links.last().placeText()));
            m_inquest.verdicts.clear();
            if (!m_results->coverage().files.gaps.empty()) {
                m_inquest.result.interruption =
                    u"The runs compute some different numbers, and not all files could be compared."_s;
            }
            co_return Unit{};
        }
        const auto isPrinting = [this](const OriginLink& one) {
            return isSameLine(one.location, m_printedAt);
        };
        if (!m_inquest.result.hasSymptom()) {
            setSymptom(text);
        } else if (wrong.root.reachesWanted) {
            m_inquest.note(u"The first differing result descends from this computation: "_s + text);
        } else if (std::ranges::all_of(links, isPrinting)) { // it only formats the differing result
            m_inquest.verdicts.clear();
            m_inquest.result.notes = notes;
            co_return Unit{};
        } else {
            m_inquest.verdicts.back().reachesSymptom = false;
            m_inquest.note(
                u"The steps explain an earlier difference, and the symptom can have further causes: "_s +
                text);
        }
        if (wrong.counterparts.size() > 1 && !isExplained) {
            if (!m_report.sameRanks && (!fault || fault->basis == FaultVerdict::Basis::None)) {
                m_inquest.verdicts.back().claim +=
                    u" This can be a harmless effect of the layout, as in a ghost cell."_s;
                m_inquest.verdicts.back().reachesSymptom = false;
            }
            m_inquest.note(
                u"Several computations of the good run fit that one about equally well, so the good values may be those of another element"_s);
        }
        co_return Unit{};
    }

    /// Among integers, and in a field with equal values, a fault may only change how often each value occurs.
    Task<> addRareStore(RankId rank, std::uint64_t event) {
        m_hasSoughtRareStore = true;
        const std::vector<RareStore> rare =
            co_await m_numbers.findRareStores(parting::Run::Bad, rank, event, true);
        if (!rare.empty()) {
            m_inquest
                .addObservation(rare.front().claim() +
                                    u" It is the first such statement before the differing result."_s,
                                {u"counts FILE"_s, u"good counts FILE"_s})
                .add({.role = Step::Role::Cause,
                      .rank = rank,
                      .location = rare.front().location,
                      .text = u"on all ranks"_s});
        }
        co_return Unit{};
    }

    Task<> explainSum(const WrongNumber& wrong) {
        const seek::Spot& sum = wrong.root.execution.spot;
        co_await addRareStore(wrong.rank, sum.event);
        m_inquest
            .addLead(
                u"Each term of this sum also occurs in the good run, but the result differs. Terms may be missing or repeated, or the partial sums are combined wrongly."_s,
                {u"origin EXPRESSION"_s})
            .add(m_inquest.stepAt(wrong.rank, sum, Step::Role::Cause, u"adds the terms"_s));
        co_return Unit{};
    }

    Task<> followFirstNumber(const Result<Pair>& printed) {
        co_await m_numbers.open(m_report.restart.has_value());
        const std::vector<SuspectNumber> suspects = co_await suspectNumbers(printed);
        const WrongNumber wrong = co_await m_numbers.findFirst(suspects, m_options.tolerance.relative);
        if (!wrong.counterparts.empty() &&
            (wrong.root.reachesWanted || (!printed && suspects.empty()) || wrong.root.depth > 1)) {
            co_await followWrongNumber(wrong);
            // A library can compute other intermediate numbers on another layout, and its operands are
            // unknown.
            if (!m_report.sameRanks && !m_inquest.verdicts.empty() &&
                m_inquest.verdicts.back().blame == Blame::None &&
                m_inquest.verdicts.back().steps.size() == 1 && repair() == nullptr) {
                co_await addRareStore(wrong.rank, wrong.root.execution.spot.event);
            }
        } else if (wrong.root.kind == numbers::Root::Kind::Sum && wrong.root.reachesWanted &&
                   wrong.root.execution.spot.line != 0) {
            co_await explainSum(wrong);
        } else if (!m_report.differences.empty() && !m_report.restart) {
            const compare::CallSpot& call = m_report.differences.front().call;
            co_await addRareStore(call.rank, call.event.value() - 1);
        }
        co_return Unit{};
    }

    Task<> compareNumbers() {
        // Finding the printed numbers takes several replays, and a differing message is the earlier start.
        const bool startsAtMessage = !m_report.differences.empty() && m_report.differences.front().values &&
                                     m_report.differences.front().values->first.isReal();
        Result<Pair> printed = failure(u"it was not looked for"_s);
        if (!startsAtMessage) {
            printed = co_await attempt(locateSymptom());
        }
        co_await m_inquest.orNote(followFirstNumber(printed),
                                  u"The comparison of the computed numbers is incomplete: ");
        if (startsAtMessage && m_inquest.verdicts.empty()) {
            printed = co_await attempt(locateSymptom());
        }
        if (printed && m_inquest.verdicts.empty()) {
            co_await followPair(printed.value());
            co_await explainWrongOperand(m_inquest, m_numbers, m_inquest.verdicts.back());
        } else if (m_symptom && !isNumberInFile() && m_inquest.verdicts.empty()) {
            m_inquest.note(u"The result was not followed: "_s + printed.error().text);
        }
        // The contributions of another layout cannot be paired, so the chain ends at a reduction.
        const QVector<OriginLink>& links = m_inquest.session.origin.chain().links;
        if (!links.isEmpty() && links.last().isReduction && !m_report.sameRanks && !m_hasSoughtRareStore) {
            co_await attempt(addRareStore(links.last().rank, links.last().event.value() - 2));
        }
        co_return Unit{};
    }

    [[nodiscard]] Result<seek::OutputRequest> queryForSymptom() const {
        const OutputLog& output = m_inquest.session.queries.output();
        qsizetype left = m_symptom->difference.position;
        for (std::size_t i = 0; i < output.lines().size() && !m_symptom->difference.line.isEmpty(); ++i) {
            const OutputLog::Printed& line = output.lines()[i];
            if (line.rank == m_symptom->rank && line.stream == m_symptom->output.stream && left-- == 0) {
                return output.queryFor(i);
            }
        }
        return failure(u"the difference is in no whole line of the output"_s);
    }

    Task<Pair> locateSymptom() {
        if (!m_symptom || m_symptom->difference.number.isEmpty()) {
            co_return failure(u"it is no number"_s);
        }
        const explain::OutputDifference& one = m_symptom->difference;
        const seek::OutputRequest own = co_await queryForSymptom();
        seek::OutputRequest theirs;
        theirs.text = one.goodLine.toStdString();
        theirs.stream = own.stream;
        const PrintedValue bad = co_await locatePrinted(m_inquest, m_symptom->rank, own, one.number);
        const PrintedValue good =
            co_await locatePrinted(m_inquest, m_symptom->rank, theirs, one.goodNumber, parting::Run::Good);
        m_inquest.symptomValues = {bad.choice};
        m_printedAt = bad.step.location;
        co_return Pair{bad.choice, good.choice};
    }

    Task<> showPrintingStatement() {
        const seek::OutputRequest query = co_await queryForSymptom();
        const seek::Spot statement =
            co_await m_inquest.ask(m_symptom->rank, questions::printingStatement(query));
        const QStringList commands =
            commandsForOutput(m_symptom->difference.line, u"rank "_s + rankText(m_symptom->rank));
        m_inquest.addLead(u"This statement prints the differing result."_s, commands.mid(0, 1))
            .add(m_inquest.stepAt(m_symptom->rank, statement, Step::Role::Effect,
                                  m_symptom->difference.line.simplified()));
        co_return Unit{};
    }

    /// Null unless an experiment has brought a value of the chain closer to the good one.
    [[nodiscard]] const ChainRepair* repair() const {
        const auto& fault = m_inquest.session.origin.chain().verdict;
        return fault && !fault->experiment.isEmpty() ? &m_inquest.goodRun->repair() : nullptr;
    }

    void confirm(const QString& effect) {
        explain::Verdict& verdict = m_inquest.verdicts.back();
        verdict.experiment = std::exchange(verdict.evidence, {}) + effect;
    }

    /// Runs the chain's experiment on to the symptom. The log still delivers the old messages.
    Task<> testRepair() {
        if (repair() == nullptr) {
            co_return Unit{};
        }
        experiment::Trial trial;
        if (repair()->rank == m_symptom->rank && m_symptom->output.stream == 1) {
            const experiment::Request request{experiment::Request::Kind::ToEnd, repair()->change};
            trial = co_await m_inquest.test(m_symptom->rank, request);
        }
        const explain::OutputDifference& wrong = m_symptom->difference;
        const qsizetype index = QString::fromStdString(trial.control.output).split(u'\n').indexOf(wrong.line);
        const QString line = QString::fromStdString(trial.changed.output).split(u'\n').value(index);
        if (!line.isEmpty() && explain::patternOf(line) == explain::patternOf(wrong.goodLine) &&
            (wrong.number.isEmpty() ||
             explain::fieldsIn(line).value(wrong.column).text == wrong.goodNumber)) {
            confirm(u" It then prints \"%1\"."_s.arg(line.simplified()));
        } else {
            m_inquest.verdicts.back().evidence += u" That does not show that the result becomes right."_s;
        }
        co_return Unit{};
    }

    Task<> compareSection() {
        static const QRegularExpression kForm(uR"(^(.*\S)\s+at\s+(\S.*):([1-9]\d{0,8})$)"_s);
        const QRegularExpressionMatch match = kForm.match(m_inquest.request.values);
        if (!match.hasMatch()) {
            co_return failure(u"the values to compare need the form SECTION at FILE:LINE"_s);
        }
        m_comparison.setOptions(m_options);
        SectionApi& sections = m_comparison.sections();
        const compare::SectionQuery query{match.captured(1), match.captured(2), match.captured(3).toInt()};
        const Command start = [&] { return sections.start(query); };
        co_await m_inquest.command(start);
        if (!sections.report()->difference) {
            m_inquest.ruleOut(u"Differences beyond the tolerance in %1"_s.arg(m_inquest.request.values),
                              sections.report()->coverage);
            co_return Unit{};
        }
        m_inquest.setSymptom(explain::Symptom::Difference,
                             Inquest::sentence(sections.report()->summary().value(0)));
        const QStringList commands{u"diff-values "_s + m_inquest.request.values, u"operand auto"_s};
        co_await followComparison(commands);
        if (repair() != nullptr && repair()->correctsStart) {
            confirm({});
        }
        co_return Unit{};
    }

    Inquest& m_inquest;
    ComparisonApi& m_comparison;
    const compare::Options m_given;
    compare::Options m_options;
    compare::Report m_report;
    NumberComparison m_numbers{m_inquest};
    std::optional<ResultComparison> m_results;
    std::optional<DifferingResult> m_symptom;
    SourceLocation m_printedAt;       ///< of the symptom, once it is located
    std::map<QString, int> m_excuses; ///< by site
    bool m_skipsGather = false;
    bool m_hasSoughtRareStore = false;
    bool m_hasOpenDifference = false;
};

} // namespace

Task<> explainDifference(Inquest& inquest) {
    if (inquest.session.comparison->options().reference.isEmpty()) {
        co_return Unit{};
    }
    if (QFileInfo(inquest.session.comparison->options().reference).isDir()) {
        co_return co_await explainAgainstFolder(inquest);
    }
    DifferencePlan plan(inquest);
    co_await plan.run();
    const auto& fault = inquest.session.origin.chain().verdict;
    if (inquest.result.hasSymptom() && !inquest.hasConfirmed() && !inquest.changedInput &&
        (!fault || (fault->basis == FaultVerdict::Basis::None && !fault->certain) || inquest.sawThreads)) {
        co_await searchCorruption(inquest, false);
    }
    co_return Unit{};
}

} // namespace stopline::replay
