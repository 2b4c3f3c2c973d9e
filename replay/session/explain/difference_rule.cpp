// Another result than that of a good run.
#include "replay/explanation/printed_numbers.h"
#include "replay/session/api/section_api.h"
#include "replay/session/explain/rules.h"
#include "replay/session/explain/suspicions.h"
#include "replay/session/explain/wrong_element.h"

#include <QRegularExpression>
#include <QScopeGuard>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// One of the nearest operands is the result of a clock.
Task<bool> comesFromClock(Inquest& inquest, const OriginChoice& choice) {
    constexpr int kMostSearches = 10;
    static const QRegularExpression kClock(u"^(result of|written by) .*(time|clock|rusage|random numbers)"_s,
                                           QRegularExpression::CaseInsensitiveOption);
    std::deque<OriginChoice> open{choice};
    for (int count = 0; count < kMostSearches && !open.empty(); ++count, open.pop_front()) {
        Trail trail;
        co_await extend(inquest, trail, open.front());
        if (trail.end().what.contains(kClock) ||
            std::ranges::any_of(trail.chain.choices, [](const OriginChoice& one) {
                return one.scalar.expression.contains(kClock);
            })) {
            co_return true;
        }
        std::ranges::copy(trail.values().mid(0, trail.end().kind == seek::Link::Kind::Received ? 1 : 2),
                          std::back_inserter(open));
    }
    co_return false;
}

/// Why another rank count gives another value there; empty if it should not.
QString excuseOfLayout(const compare::Difference& difference) {
    constexpr double kResidue = 1e-13;
    const compare::ValuePair& value = difference.values.value().first;
    if (!value.isReal()) {
        return difference.call.function == trace::FunctionId::Bcast ? u"a setting of the layout"_s
                                                                    : QString();
    }
    const double bad = Scalar{{}, u"real"_s, {0, value.bad}}.text().toDouble();
    const double good = Scalar{{}, u"real"_s, {0, value.good}}.text().toDouble();
    const bool cancels = bad == 0 || good == 0 || (bad < 0) != (good < 0);
    return cancels && std::abs(bad) < kResidue && std::abs(good) < kResidue && difference.values->count == 1
               ? u"the rounding error of a sum that is zero"_s
               : QString();
}

void describeChain(const OriginChain& chain, explain::Verdict& verdict) {
    verdict = {u"The runs differ here already."_s};
    QVector<OriginLink> links = chain.links;
    links.removeIf(
        [](const OriginLink& one) { return one.what.startsWith(u"value of") && !one.location.known(); });
    if (const auto& fault = chain.verdict) {
        verdict.claim = Inquest::sentence(fault->reason);
        verdict.blame = fault->certain || !fault->experiment.isEmpty() ? Blame::Cause : Blame::None;
        verdict.experiment = fault->experiment.isEmpty() ? QString() : Inquest::sentence(fault->experiment);
        for (const OriginLink& place : fault->places) {
            verdict.add(Step::of(place, verdict.steps.isEmpty() ? Step::Role::Cause : Step::Role::Input));
        }
        const auto isAt = [](const SourceLocation& place) {
            return [&place](const OriginLink& one) {
                return one.location.line == place.line && one.location.file == place.file;
            };
        };
        const auto own = std::find_if(links.rbegin(), links.rend(), isAt(fault->bad.location));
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
        links.resize(own != links.rend() && fault->bad.location.known() ? links.rend() - own - 1
                                                                        : links.size());
    }
    verdict.addEffects(links);
}

/// Follows the chain that a command has `begun`, as `operand auto` does.
Task<> followComparison(Inquest& inquest, Status begun) {
    OriginApi& origin = inquest.session.origin;
    co_await inquest.await(begun);
    if (origin.chain().links.isEmpty()) {
        co_return failure(u"the difference has no value to follow"_s);
    }
    explain::Verdict& verdict = inquest.addLead({});
    for (describeChain(origin.chain(), verdict); !origin.chain().verdict && origin.chain().likelyChoice();
         describeChain(origin.chain(), verdict)) {
        inquest.noteDoubts(origin.chain().links.last().rank, origin.chain().answer.doubts);
        Task<> step = inquest.await(origin.follow({}));
        co_await step;
    }
    for (const QString& note : origin.chain().notes.mid(0, 2)) {
        inquest.note(note);
    }
    co_return Unit{};
}

class DifferenceRule {
  public:
    explicit DifferenceRule(Inquest& inquest)
        : m_inquest(inquest), m_comparison(inquest.session.comparison), m_given(m_comparison.options()),
          m_options(m_given) {
        constexpr double kRounding = 1e-9;
        m_options.tolerance.relative = m_given.tolerance.exact() ? kRounding : m_given.tolerance.relative;
        inquest.session.origin.clear();
    }
    ~DifferenceRule() { m_comparison.setOptions(m_given); }
    DifferenceRule(const DifferenceRule&) = delete;
    DifferenceRule& operator=(const DifferenceRule&) = delete;

    Task<> run() {
        if (!m_inquest.request.values.isEmpty()) {
            co_return co_await compareSection();
        }
        co_await compareMessages();
        const bool differs = !m_report.differences.empty();
        if (m_report.sameRanks && (differs || m_comparison.pausedRank())) {
            co_return co_await followMessage();
        }
        std::optional<CallRef> latest;
        if (differs) {
            const compare::Difference& first = m_report.differences.front();
            setSymptom(first);
            latest = m_inquest.timeline().callAt(first.call.rank, first.call.event);
        }
        std::optional<WrongElement> printed;
        if (!differs) {
            printed = co_await compareOutput();
        }
        if (!m_report.restart && (printed || !m_report.sameRanks)) {
            const Status compared = co_await attempt(compareArrays(latest));
            if (!compared) {
                m_inquest.note(compared.error().text);
            }
        }
        if (printed && m_inquest.verdicts.empty()) {
            co_await followElement(*printed);
        }
        if (!m_inquest.result.hasSymptom() && m_report.sameRanks && m_given.tolerance.exact()) {
            m_options.tolerance = {};
            co_await compareMessages();
            if (!m_report.differences.empty()) {
                co_await followMessage();
            }
        }
        co_return Unit{};
    }

  private:
    void setSymptom(const compare::Difference& difference) {
        setSymptom(u"%1: %2"_s.arg(difference.headline(), difference.summary()));
    }
    void setSymptom(const QString& text) {
        m_inquest.setSymptom(explain::Symptom::Difference,
                             u"The run differs from the good one: %1."_s.arg(text));
    }
    void ruleOut(const QString& text) { m_inquest.result.coverage.push_back({text.chopped(1)}); }
    [[nodiscard]] auto differs() const {
        return std::bind_front(&compare::Tolerance::isExceeded, m_options.tolerance);
    }

    /// Leaves a report whose first difference is not known to be harmless.
    Task<> compareMessages() {
        for (bool excused = true; excused;) {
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
            if (m_report.differences.empty()) {
                break;
            }
            excused = co_await excuse(m_report.differences.front());
        }
        if (m_report.differences.empty() && m_report.comparedAnything() && !m_options.tolerance.exact()) {
            ruleOut(m_report.sameRanks
                        ? u"Other differences beyond the tolerance in messages and collectives."_s
                        : u"Differences beyond the tolerance in the collectives that both runs make."_s);
        }
        co_return Unit{};
    }

    Task<bool> excuse(const compare::Difference& difference) {
        constexpr int kMostTimings = 4;
        if (!difference.values || difference.senders.empty()) {
            co_return false;
        }
        const compare::ValuePair& value = difference.values->first;
        const QString site = compare::siteText(difference.call.site);
        if (const QString reason = m_report.sameRanks ? QString() : excuseOfLayout(difference);
            !reason.isEmpty()) {
            m_inquest.note(u"The difference at %1 was taken for %2"_s.arg(site, reason));
            m_options.excused.emplace_back(difference.call.rank.value(), difference.call.event.value());
            co_return true;
        }
        constexpr double kFloatRounding = 1e-5;
        if (value.type == trace::ValueType::Float && m_given.tolerance.exact() &&
            !m_options.tolerance.exact() && m_options.tolerance.relative < kFloatRounding) {
            m_options.tolerance.relative = kFloatRounding;
            co_return true;
        }
        m_inquest.setActivity(u"testing the difference at "_s + site);
        co_await m_inquest.beginQueries();
        bool harmless = co_await isHarmless(m_inquest.searches.operation(), m_inquest.goodRun,
                                            m_options.reference, difference);
        if (harmless) {
            ruleOut(
                u"Differing data that is sent at %1: the good data changes nothing in its receiver."_s.arg(
                    site));
        } else if (value.isReal() && difference.values->count < kMostTimers) {
            const OriginChoice sent =
                ChainSearch::choiceOf(difference.senders.front(), {{}, u"real"_s, {0, value.bad}});
            harmless = co_await comesFromClock(m_inquest, sent);
            if (harmless) {
                ruleOut(u"Differing data at %1: it comes from a clock."_s.arg(site));
            }
            if (harmless && ++m_timings[site] == kMostTimings) {
                m_options.ignored << site;
                m_inquest.note(u"The later calls at %1 were taken for timings too"_s.arg(site));
            }
        }
        if (harmless) {
            m_options.excused.emplace_back(difference.call.rank.value(), difference.call.event.value());
        }
        co_return harmless;
    }

    Task<> followMessage() {
        m_inquest.endQueries();
        m_inquest.setActivity(u"following the difference"_s);
        if (!m_report.differences.empty()) {
            setSymptom(m_report.differences.front());
        }
        Task<> search = followComparison(m_inquest, m_comparison.goTo(0));
        co_await search;
        if (m_inquest.session.origin.chain().verdict) {
            setSymptom(u"a rank has taken another way"_s);
        } else if (m_report.differences.empty()) {
            m_inquest.verdicts.clear();
        }
        co_return Unit{};
    }

    Task<> followElement(const WrongElement& element) {
        m_inquest.endQueries();
        m_inquest.setActivity(u"following the difference"_s);
        const GoodRun good{.recording = m_options.reference, .differs = differs(), .sameLayout = false};
        return followComparison(m_inquest, m_inquest.searches.originCommands().startWithCounterpart(
                                               element.choices.bad, element.choices.good, good));
    }

    /// Contributions differ with the layout in any case. Their terms are elements that were wrong earlier.
    Task<> followPastReductions(WrongElement& element, ElementScope scope) {
        constexpr int kMostReductions = 4;
        const QStringList notes = m_inquest.result.notes;
        co_await followElement(element);
        scope.mayBeLater = false;
        for (int count = 0; count < kMostReductions; ++count) {
            const OriginChain& chain = m_inquest.session.origin.chain();
            const OriginLink& end = chain.links.last();
            scope.latest = m_inquest.timeline().callAt(end.rank, end.event);
            if (chain.verdict || end.kind != seek::Link::Kind::Received || !scope.latest) {
                break;
            }
            const QVector<OriginLink>& theirs = m_inquest.searches.originCommands().goodChain().links;
            scope.inGoodRun = !theirs.isEmpty() && theirs.last().kind == seek::Link::Kind::Assigned
                                  ? std::optional(theirs.last().moment)
                                  : std::nullopt;
            const std::optional<WrongElement> earlier = co_await findWrongElement(m_inquest, scope);
            if (!earlier) {
                break;
            }
            element = *earlier;
            m_inquest.verdicts.pop_back();
            m_inquest.result.notes = notes;
            co_await followElement(element);
        }
        co_return Unit{};
    }

    /// Memory also has local sums and work space. Without another symptom, only a faulty exchange counts.
    Task<> compareArrays(std::optional<CallRef> latest) {
        constexpr double kLeastTolerance = 1e-14;
        const double tolerance = std::max(m_options.tolerance.relative, kLeastTolerance);
        const ElementScope scope{tolerance, latest, latest.has_value(), {}, m_inquest.result.hasSymptom()};
        std::optional<WrongElement> element = co_await findWrongElement(m_inquest, scope);
        if (!element) {
            co_return Unit{};
        }
        co_await followPastReductions(*element, scope);
        const auto& fault = m_inquest.session.origin.chain().verdict;
        if (fault && fault->basis == FaultVerdict::Basis::None && !fault->certain &&
            (element->isDoubtful || std::ranges::count(m_inquest.session.origin.chain().links,
                                                       seek::Link::Kind::Assigned, &OriginLink::kind) <= 1)) {
            m_inquest.note(
                u"The element was paired with one of the good run by its neighbours. That one can "
                u"belong to another array or place with equal values; `--section` names the array"_s);
        }
        const QString text = u"at %1, an element has %2 instead of %3"_s.arg(
            lineText(element->before), element->choices.bad.scalar.text(),
            element->choices.good.scalar.text());
        if (!m_inquest.result.hasSymptom() && (!fault || fault->basis < FaultVerdict::Basis::StaleGhost)) {
            m_inquest.note(u"%1. It comes from %2, and may depend on the layout on purpose"_s.arg(
                text, m_inquest.session.origin.chain().links.last().placeText()));
            m_inquest.verdicts.clear();
        } else if (!m_inquest.result.hasSymptom()) {
            setSymptom(text);
        } else {
            m_inquest.note(
                u"The steps explain an earlier difference, and the symptom can have further causes: "_s +
                text);
        }
        co_return Unit{};
    }

    /// Recordings have no output, so a replay of the good run's first rank supplies it.
    Task<std::optional<WrongElement>> compareOutput() {
        static const QRegularExpression kTiming(
            uR"(\b(elapsed|wall|cpu|sec|clock|runtime|memory|date)|/s\b|\d:\d\d)"_s,
            QRegularExpression::CaseInsensitiveOption);
        m_inquest.setActivity(u"comparing the output"_s);
        const RankId rank(0);
        const seek::Query replay = experiment::Request().query();
        const seek::Answer answer = co_await m_inquest.askGoodRun(rank, replay);
        const QStringList good =
            QString::fromStdString(
                wire::decode<experiment::Trial>(answer.data).value_or(experiment::Trial()).control.output)
                .split(u'\n');
        const OutputMoments& output = m_inquest.searches.output();
        QStringList lines;
        for (const OutputMoments::Printed& line : output.lines()) {
            lines << (line.rank == rank && line.stream == 1 ? QString::fromUtf8(line.text) : QString());
        }
        const auto differences =
            explain::differingNumbers(lines, good, m_report.restart.has_value(), differs());
        QStringList skipped;
        for (const explain::PrintedDifference& one : differences) {
            const bool isCount = !one.text.contains(u'.') && !one.goodText.contains(u'.');
            if (lines[one.line].contains(kTiming) ||
                (isCount && (!m_report.sameRanks || m_report.restart ||
                             lines[one.line].contains(u"thread", Qt::CaseInsensitive)))) {
                continue;
            }
            const seek::Query own = co_await output.queryFor(std::size_t(one.line));
            seek::Query theirs{seek::Query::Kind::Output};
            theirs.text = good[one.goodLine].toStdString();
            const Result<PrintedValue> bad = co_await attempt(locatePrinted(m_inquest, rank, own, one.text));
            if (!bad) {
                skipped << lines[one.line].simplified();
                continue;
            }
            const bool isTiming = co_await comesFromClock(m_inquest, bad.value().choice);
            if (!isTiming) {
                setSymptom(u"rank 0 prints %1 instead of %2 in \"%3\""_s.arg(one.text, one.goodText,
                                                                             lines[one.line].simplified()));
                const PrintedValue right =
                    co_await locatePrinted(m_inquest, rank, theirs, one.goodText, true);
                co_return std::optional(WrongElement{{bad.value().choice, right.choice}});
            }
        }
        if (!skipped.isEmpty()) {
            m_inquest.note(
                u"\"%1\" differs from the good run's line, but its number cannot be followed"_s.arg(
                    skipped.first()));
        } else if (good.size() > 1) {
            ruleOut(
                u"Other numbers in the lines that rank 0 prints in both runs, apart from timings and counts."_s);
        }
        co_return std::optional<WrongElement>();
    }

    Task<> compareSection() {
        static const QRegularExpression kForm(uR"(^(.*\S)\s+at\s+(\S.*):([1-9]\d{0,8})$)"_s);
        const QRegularExpressionMatch match = kForm.match(m_inquest.request.values);
        if (!match.hasMatch()) {
            co_return failure(u"the values to compare need the form SECTION at FILE:LINE"_s);
        }
        m_comparison.setOptions(m_options);
        SectionApi& sections = m_comparison.sections();
        Task<> search = m_inquest.await(
            sections.start({match.captured(1), match.captured(2), match.captured(3).toInt()}));
        co_await search;
        if (!sections.report()->difference) {
            ruleOut(u"Differences beyond the tolerance in %1."_s.arg(m_inquest.request.values));
            co_return Unit{};
        }
        m_inquest.setSymptom(explain::Symptom::Difference,
                             Inquest::sentence(sections.report()->summary().value(0)));
        const Status begun = Unit{};
        co_return co_await followComparison(m_inquest, begun);
    }

    static constexpr std::uint64_t kMostTimers = 200; ///< in one message
    Inquest& m_inquest;
    ComparisonApi& m_comparison;
    const compare::Options m_given;
    compare::Options m_options;
    compare::Report m_report;
    std::map<QString, int> m_timings; ///< by site
};

} // namespace

Task<> explainDifference(Inquest& inquest) {
    if (inquest.session.comparison.options().reference.isEmpty()) {
        co_return Unit{};
    }
    DifferenceRule rule(inquest);
    co_await rule.run();
    const auto& fault = inquest.session.origin.chain().verdict;
    if (inquest.result.hasSymptom() && !inquest.hasConfirmed() &&
        (!fault || (fault->basis == FaultVerdict::Basis::None && !fault->certain) || inquest.sawThreads)) {
        co_await searchCorruption(inquest, false);
    }
    co_return Unit{};
}

} // namespace stopline::replay
