#include "replay/debugger/session/steps/counter_search.h"

#include "replay/debugger/session/steps/loop_counters.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// A visit of a line near the top of the loop, and the calls up to the next one.
struct TrialPass {
    Gap gap = 0;
    std::map<QString, StepNumber> atHead = {};
    std::map<QString, StepNumber> atLastCall = {};
    std::optional<std::uint32_t> lastCall = {}; ///< It is missing if the pass has no call.
    int lineOfLastCall = 0;                     ///< It is 0 if that call lies outside the loop.
    bool isComplete = false;
};

using Readings = std::map<QString, StepNumber> TrialPass::*;

/// Returns the number of passes in which the counter was read, or 0 unless it grows by one in each pass.
std::size_t steadyReadings(std::span<const TrialPass> passes, Readings readings, const QString& counter) {
    std::set<StepNumber> starts;
    std::size_t count = 0;
    for (std::size_t i = 0; i < passes.size(); ++i) {
        if (const auto value = (passes[i].*readings).find(counter); value != (passes[i].*readings).end()) {
            starts.insert(value->second - StepNumber(i));
            ++count;
        }
    }
    return starts.size() == 1 ? count : 0;
}

std::vector<Gap> gapsOf(std::span<const TrialPass> passes) {
    std::vector<Gap> gaps;
    std::ranges::transform(passes, std::back_inserter(gaps), &TrialPass::gap);
    return gaps;
}

bool sharesGaps(const std::vector<Gap>& gaps) {
    return std::ranges::adjacent_find(gaps) != gaps.end();
}

/// Counts the visits that MPI calls separate. The last visit of the loop's head can be the test that ends it.
std::size_t passesBetweenCalls(const PassRule& place, std::span<const TrialPass> passes) {
    const std::vector<Gap> gaps = gapsOf(passes);
    const std::set<Gap> distinct(gaps.begin(), gaps.end());
    return distinct.size() - (place.isLoopHead && !distinct.empty() ? 1 : 0);
}

/// One line is visited once in each of the gaps in which the other has several visits, as a macro can have.
bool mergesVisits(const std::vector<Gap>& single, std::vector<Gap> repeated) {
    repeated.erase(std::ranges::unique(repeated).begin(), repeated.end());
    return !sharesGaps(single) && single.size() >= repeated.size() &&
           std::ranges::equal(repeated, std::span(single).first(repeated.size()));
}

class CounterSearch {
  public:
    CounterSearch(const RankPast& past, const PastReach& reach, const SampledLoop& loop,
                  const std::set<int>& badLines)
        : m_past(past), m_reach(reach), m_loop(loop), m_badLines(badLines) {}

    Task<PassRule> run(QStringList candidates) {
        std::optional<PassRule> counted;
        std::vector<Gap> countedGaps;
        // A line with few visits can lie in a peeled pass, so the other lines are tried too.
        std::optional<PassRule> unsettled;
        std::size_t mostPasses = 0;
        std::size_t countedPasses = 0;
        for (const PassRule& place : placesOfHead()) {
            if (m_badLines.contains(place.line)) {
                continue;
            }
            // Python's interpreter evaluates one expression at a time.
            const qsizetype atOnce = m_past.runsPython() ? 1 : std::max<qsizetype>(candidates.size(), 1);
            for (qsizetype next = 0; next == 0 || next < candidates.size(); next += atOnce) {
                const QStringList tried = candidates.mid(next, atOnce);
                const std::vector<TrialPass> passes = co_await replayEnoughPasses(place, tried);
                // The last visit of the loop's head can be the test that ends it.
                const std::size_t seen = passes.size() - (place.isLoopHead && !passes.empty() ? 1 : 0);
                for (const QString& counter : tried) {
                    const std::optional<PassRule> rule = ruleWith(place, counter, passes);
                    if (rule && (!unsettled || seen > mostPasses)) {
                        if (rule->isSettled || m_past.runsPython()) {
                            co_return *rule;
                        }
                        unsettled = rule;
                        mostPasses = seen;
                    }
                }
                const bool isBetter =
                    place.isLoopHead ? headMergesVisits(gapsOf(passes), countedGaps)
                                     : sharesGaps(countedGaps) && mergesVisits(gapsOf(passes), countedGaps);
                const std::size_t separate = passesBetweenCalls(place, passes);
                if (!passes.empty() &&
                    (!counted || isBetter || (!counted->isSettled && separate > countedPasses))) {
                    countedPasses = separate;
                    countedGaps = gapsOf(passes);
                    counted = place;
                    counted->isSettled = passes.size() >= kTrialPasses;
                }
            }
            if (counted && candidates.isEmpty() && !sharesGaps(countedGaps)) {
                break;
            }
        }
        if (counted && countedPasses > mostPasses) {
            co_return *counted;
        }
        co_return unsettled.value_or(counted.value_or(placesOfHead().front()));
    }

  private:
    static constexpr std::size_t kTrialPasses = 4;

    /// The head can have too few visits in an unrolled loop. So it replaces only a line that has many visits
    /// in one gap, as that of an inner loop has.
    [[nodiscard]] static bool headMergesVisits(const std::vector<Gap>& head, std::vector<Gap> repeated) {
        if (head.size() < kTrialPasses || repeated.size() < kTrialPasses) {
            return false;
        }
        const auto mostInOneGap = std::max(std::ranges::count(repeated, repeated.front()),
                                           std::ranges::count(repeated, repeated[kTrialPasses - 1]));
        std::erase_if(repeated, [&head](Gap gap) { return gap > head.back(); });
        return std::size_t(mostInOneGap) >= kTrialPasses && mergesVisits(head, repeated);
    }

    /// An optimiser can move or copy the first statement, so the test of the loop and the next statements
    /// are tried too.
    [[nodiscard]] std::vector<PassRule> placesOfHead() const {
        std::vector<PassRule> places;
        for (const int line : m_loop.text.bodyLines) {
            if (places.empty() || line <= m_loop.firstCallLine) {
                places.push_back({.line = line});
            }
        }
        if (places.empty() || !m_past.runsPython()) {
            places.insert(places.begin() + (places.empty() ? 0 : 1),
                          {.line = m_loop.source.first, .isLoopHead = true});
        }
        return places;
    }

    /// The trial begins at the checkpoint before the first sample in the loop.
    [[nodiscard]] seek::ScanRange trialRange() const {
        const std::vector<std::uint32_t> checkpoints = m_past.callsAfterCheckpoints();
        const auto next = std::ranges::upper_bound(checkpoints, m_loop.firstCall);
        const bool isFirst = next - checkpoints.begin() <= 1 || *std::prev(next) + 1 >= m_loop.lastCall;
        return m_past.rangeOf({.first = isFirst ? 0 : *std::prev(next) + 1, .end = m_loop.lastCall + 1});
    }

    /// The number of a step needs a pass with a call, and some loops make one only now and then.
    Task<std::vector<TrialPass>> replayEnoughPasses(PassRule place, QStringList candidates) const {
        constexpr std::size_t kMostPasses = 4096;
        constexpr std::size_t kGrowth = 32;
        for (std::size_t most = kTrialPasses;; most *= kGrowth) {
            const std::vector<TrialPass> passes = co_await replayPasses(place, candidates, most);
            const auto hasCall = [](const TrialPass& one) { return one.lastCall.has_value(); };
            if (passes.size() < most || most >= kMostPasses || candidates.isEmpty() ||
                std::ranges::any_of(passes, hasCall)) {
                co_return passes;
            }
        }
    }

    Task<std::vector<TrialPass>> replayPasses(PassRule place, QStringList candidates,
                                              std::size_t most) const {
        LineQuestion question = place.question(QString::fromStdString(m_loop.head.file), most);
        question.expressions = candidates;
        const std::vector<seek::ScanRange> ranges(1, trialRange());
        const seek::LineVisits found = co_await m_past.visit(question, ranges);
        std::vector<TrialPass> passes;
        if (!m_loop.source.holds(found.line)) {
            co_return passes;
        }
        const std::vector<seek::Visit>& visits = found.ranges.at(0).visits;
        for (std::size_t i = 0; i < visits.size(); ++i) {
            TrialPass& pass = passes.emplace_back();
            pass.gap = m_past.gapAfter(visits[i].event);
            for (qsizetype column = 0; column < candidates.size(); ++column) {
                const seek::VisitValue& value =
                    column == 0 ? visits[i].value : visits[i].further.at(std::size_t(column - 1));
                if (const std::optional<StepNumber> number = integerOf(value)) {
                    pass.atHead[candidates[column]] = *number;
                }
            }
            pass.isComplete = i + 1 < visits.size();
            const Gap end = pass.isComplete ? m_past.gapAfter(visits[i + 1].event) : m_loop.lastCall + 1;
            if (m_past.gapAfter(visits[i].event) < end && (pass.isComplete || visits.size() < most)) {
                pass.lastCall = end - 1;
            }
        }
        if (!candidates.isEmpty()) {
            co_await readAtLastCalls(passes, candidates);
        }
        co_return passes;
    }

    Task<> readAtLastCalls(std::vector<TrialPass>& passes, QStringList candidates) const {
        std::vector<TrialPass*> sampled;
        std::vector<std::uint32_t> calls;
        for (TrialPass& pass : passes) {
            if (pass.lastCall && *pass.lastCall >= m_reach.firstCall) {
                sampled.push_back(&pass);
                calls.push_back(*pass.lastCall);
            }
        }
        std::vector<seek::WatchedLoop> watched(1, {.lines = m_loop.lines()});
        for (const QString& candidate : std::as_const(candidates)) {
            watched.front().expressions.push_back(candidate.toStdString());
        }
        const seek::CallSamples samples = co_await m_past.sample(calls, watched);
        for (std::size_t i = 0; i < sampled.size(); ++i) {
            for (const seek::SourceFrame& frame : samples.stacks.at(i)) {
                if (sampled[i]->lineOfLastCall == 0 && m_loop.lines().holds(frame.file, frame.line)) {
                    sampled[i]->lineOfLastCall = frame.line;
                }
            }
            for (const seek::SampledInteger& integer : samples.integers) {
                if (const std::optional<StepNumber> number = integerOf(integer.values.at(i))) {
                    sampled[i]->atLastCall[QString::fromStdString(integer.expression)] = *number;
                }
            }
        }
        co_return Unit{};
    }

    /// The growth of the counter from the head to the last call. A pass that ends with an output can have a
    /// further call after the increment, so the least growth counts.
    [[nodiscard]] StepNumber offsetOf(const QString& counter, std::span<const TrialPass> passes) const {
        const auto increment = m_loop.text.increments.find(counter);
        std::optional<StepNumber> least;
        for (const TrialPass& pass : passes) {
            if (pass.lineOfLastCall == 0 || (least && !pass.isComplete)) {
                continue;
            }
            StepNumber growth =
                increment != m_loop.text.increments.end() && increment->second < pass.lineOfLastCall ? 1 : 0;
            if (pass.atHead.contains(counter) && pass.atLastCall.contains(counter)) {
                growth = pass.atLastCall.at(counter) - pass.atHead.at(counter);
            }
            least = std::min(growth, least.value_or(growth));
        }
        return least.value_or(0);
    }

    /// A line can have several visits in one pass, as the head of an inner loop does. The loop's variable
    /// then tells the passes apart. Optimised code can keep it stale, so the calls must confirm its values.
    [[nodiscard]] bool tellsVisitsApart(const QString& variable, std::span<const TrialPass> passes) const {
        const auto series = m_loop.integers.find(variable);
        const bool grows = series != m_loop.integers.end() && !series->second.empty() &&
                           series->second.begin()->second < series->second.rbegin()->second;
        bool isConfirmed = false;
        for (std::size_t i = 0; i < passes.size(); ++i) {
            if (!passes[i].atHead.contains(variable)) {
                return false;
            }
            const StepNumber value = passes[i].atHead.at(variable);
            const StepNumber growth = i == 0 ? 0 : value - passes[i - 1].atHead.at(variable);
            const auto atCall = passes[i].atLastCall.find(variable);
            if (growth < 0 || growth > 1 ||
                (atCall != passes[i].atLastCall.end() && atCall->second != value)) {
                return false;
            }
            isConfirmed = isConfirmed || (grows && atCall != passes[i].atLastCall.end());
        }
        return isConfirmed || (m_past.runsPython() && !passes.empty());
    }

    [[nodiscard]] std::optional<PassRule> ruleWith(PassRule rule, const QString& counter,
                                                   std::span<const TrialPass> passes) const {
        const bool isVariable = m_loop.text.variables.contains(counter);
        const std::size_t atHeads = steadyReadings(passes, &TrialPass::atHead, counter);
        const std::size_t atCalls = steadyReadings(passes, &TrialPass::atLastCall, counter);
        // Before the second pass, only the source or the name can tell a counter.
        const bool isPlausible =
            passes.size() > 1 || m_loop.text.counts(counter) || namesSteps(counter.toLower());
        const bool repeatsVisits = isVariable && tellsVisitsApart(counter, passes);
        rule.counter = counter;
        rule.isSettled = passes.size() >= kTrialPasses;
        if (repeatsVisits || (isPlausible && !passes.empty() && atHeads == passes.size())) {
            rule.reading = PassRule::Reading::AtHead;
            rule.offset = offsetOf(counter, passes);
            return rule;
        }
        const bool readsAtCalls =
            isVariable && atCalls >= std::min<std::size_t>(2, std::max<std::size_t>(passes.size(), 1));
        const bool lacksHeads = passes.empty() && m_reach.startsLate && m_loop.integers.contains(counter);
        if (isPlausible && (readsAtCalls || lacksHeads)) {
            rule.reading = PassRule::Reading::AtCall;
            return rule;
        }
        return std::nullopt;
    }

    const RankPast& m_past;
    const PastReach& m_reach;
    const SampledLoop& m_loop;
    const std::set<int>& m_badLines;
};

} // namespace

LineQuestion PassRule::question(const QString& file, std::uint64_t mostVisits) const {
    return {.file = file,
            .line = line,
            .isLoopHead = isLoopHead,
            .beginsPass = true,
            .expressions = reading == Reading::AtHead ? QStringList(counter) : QStringList(),
            .mostVisits = mostVisits};
}

Task<PassRule> findPassRule(RankPast past, PastReach reach, SampledLoop loop, QString counter,
                            std::set<int> badLines) {
    constexpr qsizetype kMostCandidates = 12;
    QStringList candidates = loop.candidates();
    if (!counter.isEmpty()) {
        candidates = QStringList(counter);
    }
    candidates = candidates.mid(0, kMostCandidates);
    CounterSearch search(past, reach, loop, badLines);
    const PassRule rule = co_await search.run(candidates);
    if (!counter.isEmpty() && rule.counter != counter) {
        co_return failure(
            u"`%1` is no integer that grows by one in each pass of a loop with MPI calls"_s.arg(counter));
    }
    co_return rule;
}

} // namespace stopline::replay
