// `when CONDITION`: the first time step that makes a condition true.
#include "app/dispatch/rank_lists.h"
#include "app/verbs/json_values.h"
#include "app/verbs/over_time/moment_reader.h"
#include "app/verbs/over_time/over_time_verbs.h"
#include "app/verbs/past/history_steps.h"
#include "app/verbs/past/step_waits.h"
#include "app/verbs/questions/question.h"
#include "app/verbs/state/rank_report.h"
#include "replay/debugger/session/inspect/stack_tree.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/debugger/session/over_time/interval_choice.h"
#include "replay/model/describe/words.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// What the borders of a range have shown.
struct BorderFinding {
    std::optional<MomentSample> holds = {}; ///< This is the first border at which the condition holds.
    /// This is the last one before it at which it did not hold on those ranks.
    std::optional<StepNumber> lastFalse = {};
    bool isAdjacent = false; ///< No border lies between the two.
    std::optional<SpanRequest> span = {};
};

BorderFinding findingIn(const MomentSamples& samples) {
    const auto holds = std::ranges::find_if(samples, &MomentSample::holdsSomewhere);
    if (holds == samples.end()) {
        return {};
    }
    BorderFinding finding{.holds = *holds};
    const QVector<RankId> ranks = holds->holding();
    for (auto earlier = holds; earlier != samples.begin() && !finding.lastFalse;) {
        --earlier;
        const auto isKnown = [&](RankId rank) {
            return numberOf(earlier->values.at(std::size_t(earlier->ranks.indexOf(rank)))).has_value();
        };
        if (std::ranges::all_of(ranks, isKnown)) {
            finding.lastFalse = earlier->step;
            finding.isAdjacent = earlier + 1 == holds;
        }
    }
    return finding;
}

/// Runs the search of one command, whose context must outlive it.
class FirstStepSearch {
  public:
    FirstStepSearch(Context& c, const QuestionLine& line, const QVector<RankId>& ranks)
        : m_context(c), m_line(line), m_reader(c, line.subject, ranks) {}

    Task<> run() {
        BorderFinding finding;
        if (historyOf(m_context) != nullptr && !m_line.hasSteps) {
            finding = co_await searchHistory();
        } else {
            finding = co_await searchPast();
        }
        if (m_examined.empty() && !finding.holds) {
            co_await timeLoopOfRank(m_context, m_reader.leader());
            co_return failure(u"the ranks share no start of a time step in their past"_s);
        }
        co_return co_await report(finding);
    }

  private:
    using Examine = std::function<Task<BorderFinding>(IntervalChoice::Span)>;

    /// Reads all borders of the range, or else so many of them and then those around the first true one.
    Task<BorderFinding> examineBorders(StepSpan borders) {
        constexpr std::int64_t kMostReadings = 1'000'000;
        constexpr std::int64_t kFewestBorders = 200;
        constexpr std::int64_t kMostBorders = 10'000;
        const std::int64_t most =
            std::clamp<std::int64_t>(kMostReadings / m_reader.ranks().size(), kFewestBorders, kMostBorders);
        while (borders.first <= borders.last) {
            const MomentSamples samples = co_await m_reader.untilTrue(spreadOver(borders, most));
            if (!samples.empty() && std::ranges::none_of(samples, &MomentSample::hasValue)) {
                co_return failure(u"the condition has no value at the start of a time step: %1"_s.arg(
                    QString::fromStdString(samples.front().values.front().text)));
            }
            const BorderFinding finding = findingIn(samples);
            const StepNumber end = finding.holds ? finding.holds->step.value() : borders.last;
            noteMissing(samples, end);
            m_examined.push_back({.first = borders.first, .last = end});
            const bool isComplete = borders.last - borders.first < most;
            m_hasSkipped = m_hasSkipped || !isComplete;
            if (isComplete || !finding.lastFalse ||
                (*finding.lastFalse == borders.first && end == borders.last)) {
                co_return finding;
            }
            borders = {.first = *finding.lastFalse, .last = end};
        }
        co_return BorderFinding();
    }

    void noteMissing(const MomentSamples& samples, StepNumber end) {
        for (const MomentSample& sample : samples) {
            for (std::size_t i = 0; i < sample.values.size() && sample.step <= end; ++i) {
                if (!numberOf(sample.values[i])) {
                    m_missing.try_emplace(sample.ranks.at(qsizetype(i)),
                                          u"the condition has no value at the %1 (%2)"_s.arg(
                                              sample.label, QString::fromStdString(sample.values[i].text)));
                }
            }
        }
    }

    /// Gives the earliest border that it has found.
    static Task<BorderFinding> follow(IntervalChoice choice, Examine examine) {
        BorderFinding best;
        while (const std::optional<IntervalChoice::Span> span = choice.next()) {
            BorderFinding finding = co_await examine(*span);
            if (finding.lastFalse) {
                co_return std::move(finding);
            }
            choice.note(*span, finding.holds ? IntervalChoice::Outcome::HoldsFromStart
                                             : IntervalChoice::Outcome::NeverHolds);
            if (finding.holds) {
                best = std::move(finding);
            }
        }
        co_return std::move(best);
    }

    Task<BorderFinding> examineSets(const std::vector<history::ImageSet>& sets,
                                    IntervalChoice::Span intervals) {
        const bool reachesEnd = intervals.last + 1 == sets.size();
        const SpanRequest span{.fromNs = sets.at(intervals.first).timeNs,
                               .toNs = reachesEnd ? INT64_MAX : sets.at(intervals.last + 1).timeNs};
        m_reader.setSpan(span);
        const StepSpan reach = co_await m_reader.measure();
        if (const StepLoop* loop = m_context.session.timeSteps().chosen(m_reader.leader());
            loop != nullptr && reach.first <= reach.last) {
            m_firstBorder =
                intervals.first == 0 || !loop->startsLate ? std::optional(reach.first) : m_firstBorder;
            m_lastBorder = reachesEnd ? std::optional(reach.last) : m_lastBorder;
            m_isOpenEnded = reachesEnd ? !loop->exit : m_isOpenEnded;
        }
        BorderFinding finding = co_await examineBorders(reach);
        finding.span = span;
        co_return std::move(finding);
    }

    Task<BorderFinding> searchHistory() {
        co_await readTimeLoopOfSets(m_context, m_reader.leader());
        const MomentSamples hints = co_await m_reader.atSets();
        std::vector<bool> suspects(hints.size(), true);
        for (std::size_t set = 1; set < hints.size(); ++set) {
            suspects[set - 1] = !hints[set].isFalseEverywhere();
        }
        m_hints = u"sets"_s;
        const std::vector<history::ImageSet> sets = historyOf(m_context)->stored().index.completeSets();
        for (const RankId rank : m_reader.ranks()) {
            m_coverage.addRank(rank);
        }
        if (hints.front().position) {
            m_coverage.addGap(Coverage::Limit::LostStart,
                              u"the history begins at "_s + jobTimeText(sets.front().timeNs));
        }
        const Examine examine = std::bind_front(&FirstStepSearch::examineSets, this, std::cref(sets));
        const IntervalChoice choice(suspects, false);
        co_return co_await follow(choice, examine);
    }

    Task<BorderFinding> examineCheckpoints(const std::vector<EventIndex>& starts, StepSpan reach,
                                           IntervalChoice::Span intervals) {
        std::vector<EventIndex> ends(1, starts.at(intervals.first));
        if (intervals.last + 1 < starts.size()) {
            ends.push_back(starts[intervals.last + 1]);
        }
        const std::vector<StepNumber> before = co_await m_reader.bordersBefore(ends, reach);
        const StepSpan borders{.first = intervals.first == 0 ? reach.first : before.front(),
                               .last =
                                   before.size() > 1 ? std::min(before.back() + 1, reach.last) : reach.last};
        co_return co_await examineBorders(borders);
    }

    /// An interval of the leader is suspect if it overlaps one of any rank at whose end the condition is not
    /// false.
    Task<std::vector<bool>> suspectsAt(std::vector<EventIndex> starts) {
        const MomentSamples hints = co_await m_reader.atCheckpoints();
        const Timeline& timeline = m_context.session.recording().timeline();
        const auto timeOf = [&timeline](RankId rank, std::uint64_t event) {
            const std::optional<CallRef> call = timeline.callAt(rank, EventIndex(event));
            return call ? timeline.call(*call).beginTime : 0;
        };
        std::vector<TimeNs> times;
        std::ranges::transform(starts, std::back_inserter(times),
                               [&](EventIndex one) { return timeOf(m_reader.leader(), one.value()); });
        std::vector<bool> suspects(starts.size());
        const auto suspect = [&](TimeNs from, TimeNs to) {
            for (std::size_t i = 0; i < times.size(); ++i) {
                suspects[i] =
                    suspects[i] || (times[i] < to && (i + 1 == times.size() || times[i + 1] > from));
            }
        };
        for (auto hint = hints.begin(); hint != hints.end(); ++hint) {
            const RankId rank = hint->ranks.first();
            const auto next = hint + 1;
            const TimeNs time = timeOf(rank, hint->places.at(rank).event);
            if (next == hints.end() || next->ranks != hint->ranks) {
                suspect(time, std::numeric_limits<TimeNs>::max());
            } else if (!next->isFalseEverywhere()) {
                suspect(time, timeOf(rank, next->places.at(rank).event));
            }
        }
        m_hints = u"checkpoints"_s;
        co_return suspects;
    }

    Task<BorderFinding> searchPast() {
        const RankRanges ranges = co_await rangesOf(m_context, m_line, u"all"_s);
        co_await m_context.complete(m_context.session.checkpoints().refresh());
        m_coverage = m_context.session.pastValues().scans().coverage(ranges);
        StepSpan reach = co_await m_reader.measure();
        const StepLoop* loop = co_await timeLoopOfRank(m_context, m_reader.leader());
        m_isOpenEnded = reach.last <= loop->last() && !(m_line.hasSteps && m_line.lastStep < reach.last);
        if (m_line.hasSteps) {
            reach = {.first = std::max<StepNumber>(reach.first, m_line.firstStep),
                     .last = std::min<StepNumber>(reach.last, StepNumber(m_line.lastStep) + 1)};
        }
        m_firstBorder = reach.first;
        m_lastBorder = reach.last;
        const std::vector<EventIndex> starts =
            m_context.session.checkpoints().checkpointEvents(m_reader.leader());
        if (m_line.hasSteps || reach.last < reach.first || starts.size() < 2) {
            co_return co_await examineBorders(reach);
        }
        // The hints of a reduction over the ranks would cost as much as the borders themselves.
        std::vector<bool> suspects(starts.size(), true);
        if (!m_reader.joinsRanks() && !m_reader.isShortRun()) {
            suspects = co_await suspectsAt(starts);
        }
        const Examine examine =
            std::bind_front(&FirstStepSearch::examineCheckpoints, this, std::cref(starts), reach);
        const IntervalChoice choice(suspects, true);
        co_return co_await follow(choice, examine);
    }

    /// Returns the examined ranges up to a border, joined where they touch.
    [[nodiscard]] std::vector<StepSpan> examinedUpTo(StepNumber end) const {
        std::vector<StepSpan> sorted = m_examined;
        std::ranges::sort(sorted, {}, &StepSpan::first);
        std::vector<StepSpan> joined;
        for (const StepSpan& one : sorted) {
            if (one.first > end) {
                break;
            }
            if (joined.empty() || one.first > joined.back().last + 1) {
                joined.push_back(one);
            }
            joined.back().last = std::min(std::max(joined.back().last, one.last), end);
        }
        return joined;
    }

    [[nodiscard]] Coverage coverageOf(const BorderFinding& finding) const {
        const std::vector<StepSpan> ranges =
            examinedUpTo(finding.holds ? finding.holds->step.value() : INT64_MAX - 1);
        QStringList texts;
        for (const StepSpan& one : ranges) {
            texts << stepSpanText({.first = one.first, .last = std::max(one.first, one.last - 1)});
        }
        Coverage coverage = m_coverage;
        coverage.setRange(u"the borders of time steps "_s + texts.join(u", "));
        if (ranges.size() != 1 || ranges.front().first != m_firstBorder ||
            (!finding.holds && ranges.front().last != m_lastBorder)) {
            coverage.addGap(
                Coverage::Limit::Skipped,
                u"elsewhere only the %1 were read, so a condition that held only for a while can be missed; `steps A-B` searches those steps"_s
                    .arg(m_hints));
        }
        if (m_hasSkipped) {
            coverage.addGap(
                Coverage::Limit::Skipped,
                u"only a sample of so many steps was read; `steps A-B` reads each of a shorter range"_s);
        }
        if (!finding.holds && m_isOpenEnded) {
            coverage.addGap(Coverage::Limit::LostEnd,
                            u"the last step has not ended on all ranks; `when … at FILE:LINE` searches it"_s);
        }
        for (const auto& [rank, reason] : m_missing) {
            coverage.addGap(Coverage::Limit::MissingData, reason, {rank});
        }
        return coverage;
    }

    void printCoverage(const Coverage& coverage) {
        QStringList notes{u"searched "_s + coverage.range()};
        for (const Coverage::Gap& gap : coverage.gaps()) {
            const bool isOfAll = gap.ranks.isEmpty() || gap.ranks.size() == m_reader.ranks().size();
            if (gap.limit != Coverage::Limit::BeforeInit) { // no step lies there
                notes << (isOfAll ? gap.reason : u"on %1, %2"_s.arg(rankListText(gap.ranks), gap.reason));
            }
        }
        notes << m_reader.notes();
        for (const QString& note : std::as_const(notes)) {
            m_context.print(u"note: "_s + note);
        }
        m_context.reply.set(u"coverage", coverage.toJson());
        m_context.reply.set(u"notes", QJsonArray::fromStringList(notes));
        noteCountedSteps(m_context, m_reader.leader());
    }

    Task<> report(BorderFinding finding) {
        const Coverage coverage = coverageOf(finding);
        m_context.reply.set(u"expression", m_line.subject);
        if (!finding.holds) {
            printCoverage(coverage);
            co_return failure(u"the condition held at none of the searched borders of time steps"_s);
        }
        const QVector<RankId> holding = finding.holds->holding();
        QString text = u"already holds at the %1, the first border with a value"_s.arg(finding.holds->label);
        if (finding.lastFalse && finding.isAdjacent) {
            text = u"first holds at the end of time step %1"_s.arg(*finding.lastFalse);
        } else if (finding.lastFalse) {
            text = u"becomes true between the start of time step %1 and the %2"_s.arg(*finding.lastFalse)
                       .arg(finding.holds->label);
        }
        m_context.reply.set(u"step", finding.isAdjacent ? QJsonValue(qint64(finding.lastFalse.value()))
                                                        : QJsonValue());
        m_context.reply.set(u"fromStart", !finding.lastFalse);
        m_context.reply.set(u"holding", toJson(holding));
        if (finding.span) {
            m_reader.setSpan(*finding.span);
        }
        const RankId shown = holding.contains(m_reader.leader()) ? m_reader.leader() : holding.first();
        const QVector<RankId> moved = co_await m_reader.goTo(*finding.holds, shown);
        m_context.print(u"[%1] %2, where %3 now %4"_s.arg(ranksText(holding), text, rankListText(moved),
                                                          moved.size() == 1 ? u"stands"_s : u"stand"_s));
        printCoverage(coverage);
        listRanks(m_context, allRanks(m_context.session));
        co_return Unit{};
    }

    Context& m_context;
    QuestionLine m_line;
    MomentReader m_reader;
    QString m_hints = u"checkpoints"_s;
    Coverage m_coverage; ///< It has the gaps of the ranks' past.
    std::vector<StepSpan> m_examined;
    std::optional<StepNumber>
        m_firstBorder; ///< The ends of the run are known only if the search has come there.
    std::optional<StepNumber> m_lastBorder;
    bool m_isOpenEnded = false;
    bool m_hasSkipped = false;
    std::map<RankId, QString> m_missing;
};

} // namespace

Task<> findFirstStep(Context& c, QuestionLine line) {
    const QString named = line.ranks.isEmpty() ? u"all"_s : line.ranks;
    const QVector<RankId> ranks = co_await readJobRanks(c.session, named);
    FirstStepSearch search(c, line, ranks);
    co_return co_await search.run();
}

} // namespace stopline::app
