#include "replay/analyses/explain/growth/onset_search.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/model/summaries/iteration_search.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The states after the steps `first` to `last`. Step 0 is the state before the loop.
struct StepRange {
    std::uint32_t first = 0;
    std::uint32_t last = 0;
};

class OnsetSearch {
  public:
    OnsetSearch(Inquest& inquest, SurveyedLoop loop, const std::vector<growth::Array>& arrays)
        : m_inquest(inquest), m_loop(std::move(loop)), m_arrays(arrays) {}

    /// A long run is first sampled with a stride.
    Task<BlowUp> run(StepRange range) {
        constexpr std::uint32_t kLeadIn = 4;
        const bool isCut = skipLostSteps(range);
        co_await survey(range);
        std::optional<BlowUp> found = choose(isCut);
        while (m_stride > 1) {
            const std::uint32_t start = found ? found->start : range.last;
            const StepRange late{start - std::min(start - range.first, kLeadIn * m_stride), range.last};
            if (2 * (late.last - late.first) > m_steps.back() - m_steps.front()) {
                break;
            }
            co_await survey(late);
            std::optional<BlowUp> closer = choose(false);
            if (found && closer && closer->array == found->array) {
                closer->samples.merge(found->samples);
            }
            found = closer ? closer : found;
        }
        if (!found) {
            co_return failure(u"nothing grows"_s);
        }
        found->isCut = isCut;
        found->isFromFirst =
            !found->onset.isAbrupt &&
            found->start <=
                range.first + std::max(2 * m_stride, std::min(kLeadIn, (range.last - range.first) / kLeadIn));
        co_await narrowJump(*found);
        co_return *found;
    }

  private:
    [[nodiscard]] const Iterations& steps() const { return *m_loop.steps; }

    bool skipLostSteps(StepRange& range) const {
        const std::vector<EventIndex> kept = m_inquest.session.checkpoints.checkpointEvents(steps().rank());
        const std::uint32_t first = range.first;
        while (!kept.empty() && range.first < range.last && eventAfter(range.first) <= kept.front().value()) {
            ++range.first;
        }
        return range.first != first || (first == 0 && m_loop.startsLate);
    }

    [[nodiscard]] std::uint64_t eventAfter(std::uint32_t step) const {
        return step < steps().count() ? steps().bounds(step + 1).first.value()
                                      : steps().bounds(step).second.value() + 1;
    }

    [[nodiscard]] std::uint32_t strideFor(StepRange range) const {
        constexpr std::uint64_t kMostBytes = std::uint64_t{1} << 30;
        constexpr std::uint64_t kLeastSamples = 24;
        constexpr std::uint64_t kMostSamples = 1000;
        std::uint64_t bytes = 1;
        for (const growth::Array& one : m_arrays) {
            bytes += one.bytes * one.rows;
        }
        const std::uint64_t samples = std::clamp(kMostBytes / bytes, kLeastSamples, kMostSamples);
        // An odd stride keeps an oscillation visible.
        return std::uint32_t((range.last - range.first + samples - 1) / samples) | 1U;
    }

    Task<> survey(StepRange range) {
        std::vector<std::uint64_t> events;
        m_stride = strideFor(range);
        m_steps.clear();
        for (std::uint32_t step = range.first; step < range.last + m_stride; step += m_stride) {
            events.push_back(eventAfter(m_steps.emplace_back(std::min(step, range.last))));
        }
        m_survey = co_await m_inquest.ask(steps().rank(), questions::survey(m_arrays, events));
        co_return Unit{};
    }

    [[nodiscard]] BlowUp describe(const growth::Series& series, explain::Onset onset) const {
        const std::uint64_t start = series.samples.at(onset.start).index;
        const std::uint64_t clear = series.samples.at(onset.clear).index;
        onset.rate /= m_stride;
        BlowUp found{steps().rank(), m_loop, series.array, onset};
        for (const growth::Sample& sample : series.samples) {
            found.samples[m_steps.at(sample.index)] = sample;
        }
        found.start = m_steps.at(start);
        found.clear = m_steps.at(clear);
        found.callBefore = m_survey.calls.at(clear - 1);
        return found;
    }

    /// The series nearest to the symptom, unless another one shows an earlier start.
    [[nodiscard]] std::optional<BlowUp> choose(bool isCut) const {
        std::optional<BlowUp> best;
        for (const growth::Series& series : m_survey.series) {
            const std::optional<explain::Onset> onset = explain::findOnset(series, isCut);
            if (!onset) {
                continue;
            }
            const BlowUp found = describe(series, *onset);
            STOPLINE_LOG("blow-up of kind ", onset->kind, " from step ", found.start, " in array ",
                         series.array.ordinal, " of ", series.array.bytes, " bytes, gain ", onset->gain);
            // An array that is seldom updated, or a quotient, jumps at the end of a growth.
            const bool isTelling = onset->isAbrupt || (best && best->onset.isAbrupt);
            const bool oscillates = onset->kind == explain::Onset::Kind::Oscillation;
            if (!best || (isTelling ? found.clear + (onset->isAbrupt ? 1 : 0) < best->start
                                    : oscillates && found.start < best->start)) {
                best = found;
            }
        }
        return best;
    }

    /// Finds the step of a jump between two samples.
    Task<> narrowJump(BlowUp& found) {
        constexpr double kLeastJump = 4;
        while (found.onset.isAbrupt && m_stride > 1 && found.start > m_stride + 1) {
            const auto first = found.samples.find(found.start);
            const double least =
                first == found.samples.begin() ? 0 : kLeastJump * std::prev(first)->second.change;
            const StepRange gap{found.start - m_stride - 1, found.start};
            if (strideFor(gap) >= m_stride) {
                break;
            }
            co_await survey(gap);
            const auto series = std::ranges::find(m_survey.series, found.array, &growth::Series::array);
            if (series == m_survey.series.end()) {
                break;
            }
            const auto jump = std::ranges::find_if(series->samples, [&](const growth::Sample& one) {
                return one.change > least && m_steps.at(one.index) > gap.first + 1;
            });
            if (jump == series->samples.end()) {
                break;
            }
            const auto position = std::size_t(jump - series->samples.begin());
            BlowUp closer = describe(*series, {.start = position, .clear = position});
            closer.samples.merge(found.samples);
            found.samples = closer.samples;
            found.start = found.clear = closer.start;
            found.callBefore = closer.callBefore;
        }
        co_return Unit{};
    }

    Inquest& m_inquest;
    SurveyedLoop m_loop;
    const std::vector<growth::Array>& m_arrays;
    // Of the latest survey.
    std::uint32_t m_stride = 1;
    std::vector<std::uint32_t> m_steps;
    growth::Survey m_survey;
};

/// The diagram's loop with this number. It has no steps if there is none.
Task<SurveyedLoop> repeatingCallsOf(Inquest& inquest, RankId rank, std::size_t number) {
    IterationSearch search(inquest.timeline(), rank, number);
    while (!search.advance(Deadline::slice())) {
        co_await nextTurn();
    }
    SurveyedLoop loop{.steps = search.iterations()};
    if (loop.steps) {
        loop.place = inquest.session.recording.sourceOf({rank, CallIndex{loop.steps->calls(1).first}});
    }
    co_return loop;
}

Task<> awaitSteps(Inquest& inquest, RankId rank, StepNeeds needs) {
    co_await inquest.beginQueries(); // that would cancel the replays for the steps
    TimeSteps& steps = inquest.session.timeSteps();
    steps.update(rank, std::move(needs));
    const Inquest::Condition isKnown = [&] { return !steps.busy(rank); };
    co_await Inquest::until(isKnown);
    co_return Unit{};
}

/// The other loops of the source, and then the main cycle of calls, which can lie in a library.
Task<std::vector<SurveyedLoop>> otherLoopsOf(Inquest& inquest, RankId rank) {
    const StepNeeds needs{.allSteps = true, .otherLoops = true};
    co_await awaitSteps(inquest, rank, needs);
    std::vector<SurveyedLoop> loops;
    for (const StepLoop* loop : inquest.session.timeSteps().loops(rank)) {
        if (const auto passes = loop->isMeasured ? loop->iterationsAround(0, inquest.timeline()) : nullptr) {
            loops.push_back({.steps = passes, .place = loop->place});
        }
    }
    const SurveyedLoop repeating = co_await repeatingCallsOf(inquest, rank, 0);
    if (repeating.steps) {
        loops.push_back(repeating);
    }
    co_return loops;
}

/// A solver can diverge within one time step.
Task<BlowUp> findInStep(Inquest& inquest, const Iterations& outer, std::uint32_t step,
                        const std::vector<growth::Array>& arrays) {
    constexpr std::uint32_t kLeastIterations = 12;
    const std::vector<SurveyedLoop> loops = co_await otherLoopsOf(inquest, outer.rank());
    for (const SurveyedLoop& loop : loops) {
        const StepRange range{loop.steps->numberAt(std::max(outer.calls(step).first, 1U) - 1),
                              loop.steps->numberAt(outer.calls(step).end - 1)};
        if (range.last < range.first + kLeastIterations) {
            continue;
        }
        OnsetSearch search(inquest, loop, arrays);
        const Result<BlowUp> found = co_await attempt(search.run(range));
        if (found && !found.value().isWild()) {
            BlowUp inner = found.value();
            inner.outerStep = outer.label(step);
            inner.skipped = range.first;
            co_return inner;
        }
    }
    co_return failure(u"nothing grows"_s);
}

} // namespace

Task<SurveyedLoop> timeLoopOf(Inquest& inquest, RankId rank) {
    const StepNeeds needs{.allSteps = true};
    co_await awaitSteps(inquest, rank, needs);
    const StepLoop* loop = inquest.session.timeSteps().chosen(rank);
    if (const auto passes = loop != nullptr ? loop->iterationsAround(0, inquest.timeline()) : nullptr) {
        co_return SurveyedLoop{
            .steps = passes, .place = loop->place, .isTimeLoop = true, .startsLate = loop->startsLate};
    }
    const SurveyedLoop repeating = co_await repeatingCallsOf(inquest, rank, 0);
    if (!repeating.steps) {
        co_return failure(rankSentence(rank, "has no loop with MPI calls"));
    }
    co_return repeating;
}

Task<EventIndex> startOfTimeLoop(Inquest& inquest, RankId rank, bool takesOuter) {
    const StepNeeds needs{.otherLoops = takesOuter};
    co_await awaitSteps(inquest, rank, needs);
    const TimeSteps& steps = inquest.session.timeSteps();
    const StepLoop* chosen = steps.chosen(rank);
    if (chosen == nullptr) {
        const SurveyedLoop repeating = co_await repeatingCallsOf(inquest, rank, 0);
        if (!repeating.steps) {
            co_return failure(rankSentence(rank, "has no loop with MPI calls"));
        }
        co_return repeating.steps->bounds(1).first;
    }
    const auto endOf = [](const StepLoop& loop) { return loop.exit ? loop.exit->gap : UINT32_MAX; };
    Gap start = chosen->passes.front().head.gap;
    for (const StepLoop* other : steps.loops(rank)) {
        if (takesOuter && other->isMeasured && endOf(*other) >= endOf(*chosen)) {
            start = std::min(start, other->passes.front().head.gap);
        }
    }
    const Timeline& timeline = inquest.timeline();
    co_return beginEvent(timeline, {rank, CallIndex{std::min(start, timeline.callCount(rank) - 1)}});
}

Task<BlowUp> findBlowUp(Inquest& inquest, RankId rank, std::vector<growth::Array> arrays, EventIndex end) {
    const SurveyedLoop loop = co_await timeLoopOf(inquest, rank);
    const std::uint32_t begun = callsBefore(inquest.timeline(), rank, EventIndex(end.value() + 1));
    const std::uint32_t last = std::max(loop.steps->numberAt(std::max(begun, 1U) - 1), 1U);
    OnsetSearch search(inquest, loop, arrays);
    const StepRange all{0, last};
    const Result<BlowUp> found = co_await attempt(search.run(all));
    if (found && !found.value().isWild() && !found.value().isFromFirst) {
        co_return found;
    }
    const std::uint32_t step = found ? found.value().start : last;
    const Result<BlowUp> inner = co_await attempt(findInStep(inquest, *loop.steps, step, arrays));
    co_return inner ? inner : found;
}

} // namespace stopline::replay
