#include "replay/debugger/session/steps/loop_choice.h"

#include "replay/debugger/session/steps/loop_counters.h"

#include <algorithm>
#include <ranges>
#include <tuple>

namespace stopline::replay {

namespace {

bool neverDecreases(const IntegerSeries& series) {
    return std::ranges::is_sorted(std::views::values(series));
}

std::int64_t spanOf(const IntegerSeries& series) {
    if (series.empty()) {
        return 0;
    }
    const auto [least, most] = std::ranges::minmax(std::views::values(series));
    return std::int64_t(std::uint64_t(most) - std::uint64_t(least));
}

/// The values of the variable in the loop's head, or null if it has none that can be read.
const IntegerSeries* variableOf(const SampledLoop& loop) {
    for (const QString& name : loop.text.variables) {
        if (const auto found = loop.integers.find(name); found != loop.integers.end()) {
            return &found->second;
        }
    }
    return nullptr;
}

/// The loop starts again after a few passes, as that over the stages of an integrator does.
bool runsStages(const SampledLoop& loop) {
    constexpr std::int64_t kMostStages = 7;
    const IntegerSeries* variable = variableOf(loop);
    return variable != nullptr && !neverDecreases(*variable) && spanOf(*variable) < kMostStages;
}

/// All passes of the inner loop lie in one of the outer loop, as in a loop over the commands of an input.
bool onlyLaunches(const SampledLoop& outer, const SampledLoop& inner, bool isOver) {
    const IntegerSeries* own = variableOf(outer);
    const IntegerSeries* launched = variableOf(inner);
    const bool runsOnce = launched != nullptr && neverDecreases(*launched) && spanOf(*launched) > 1;
    const bool mayHaveBegun = !isOver && own != nullptr && spanOf(*own) == 0;
    return runsOnce && !mayHaveBegun && outer.source.counts == SourceLoop::Counts::Unknown &&
           2 * inner.weight >= outer.weight;
}

enum class Likelihood : std::uint8_t { NamesSteps, Plain, HoldsTimeLoop, Minor, Setup };

Likelihood likelihoodOf(const SampledLoop& loop, std::span<const SampledLoop> all, bool isOver) {
    constexpr double kLeastShare = 0.25;
    const double most = std::ranges::max(all | std::views::transform(&SampledLoop::weight));
    const bool namesSteps = loop.source.counts == SourceLoop::Counts::Steps && !runsStages(loop);
    const bool isInner = std::ranges::any_of(all, [&](const SampledLoop& outer) {
        return loop.liesIn(outer) && outer.source.counts == SourceLoop::Counts::Steps;
    });
    const bool mayHaveBegun = !isOver && loop.isOpen && (namesSteps || loop.isInBlocks) && !isInner;
    if (loop.isSetup) {
        return Likelihood::Setup;
    }
    if (loop.weight < kLeastShare * most && !mayHaveBegun) {
        return Likelihood::Minor;
    }
    const bool launches = std::ranges::any_of(all, [&](const SampledLoop& inner) {
        return inner.liesIn(loop) && onlyLaunches(loop, inner, isOver);
    });
    if (launches || loop.source.counts == SourceLoop::Counts::Blocks) {
        return Likelihood::HoldsTimeLoop;
    }
    return namesSteps || loop.isInBlocks ? Likelihood::NamesSteps : Likelihood::Plain;
}

} // namespace

QStringList SampledLoop::candidates() const {
    // The frames at the calls can lack a counter that the head has.
    std::map<QString, IntegerSeries> all = integers;
    for (const QString& name : text.variables) {
        all.try_emplace(name);
    }
    for (const auto& [name, line] : text.increments) {
        all.try_emplace(name);
    }
    QStringList found;
    for (const auto& [expression, series] : all) {
        const bool startsAgain =
            isInBlocks && text.variables.contains(expression) && !namesSteps(expression.toLower());
        const bool isElement = expression.startsWith(u'*') && !namesSteps(expression.toLower());
        if (!startsAgain && !isElement && !noCounters.contains(expression) && neverDecreases(series) &&
            (spanOf(series) > 0 || text.counts(expression))) {
            found << expression;
        }
    }
    std::ranges::stable_sort(found, {}, [this](const QString& one) {
        return std::tuple(!namesSteps(one.toLower()), !text.variables.contains(one), !text.counts(one),
                          !text.names.contains(one));
    });
    return found;
}

QStringList SampledLoop::restartingIntegers() const {
    QStringList found;
    for (const auto& [expression, series] : integers) {
        if (!neverDecreases(series)) {
            found << expression;
        }
    }
    return found;
}

void excludeInnerVariables(std::vector<SampledLoop>& loops) {
    for (SampledLoop& outer : loops) {
        for (const SampledLoop& inner : loops) {
            if (!inner.liesIn(outer) || !outer.lines().holds(inner.head.file, inner.head.line)) {
                continue;
            }
            std::ranges::copy_if(inner.text.variables, std::back_inserter(outer.noCounters),
                                 [&outer](const QString& name) { return !outer.text.counts(name); });
        }
    }
}

std::vector<SampledLoop> loopsAround(std::span<const CallSample> samples, const LoopsOfFile& loopsOf) {
    using Head = std::pair<std::string, int>;
    std::map<std::string, std::vector<SourceLoop>> files;
    std::map<Head, SampledLoop> loops;
    for (const CallSample& sample : samples) {
        std::vector<Head> around;
        for (const seek::SourceFrame& frame : sample.stack) {
            if (!files.contains(frame.file)) {
                files[frame.file] = loopsOf(frame.file);
            }
            for (const SourceLoop& source : files[frame.file]) {
                const Head head(frame.file, source.first);
                if (!source.holds(frame.line) || std::ranges::count(around, head) != 0) {
                    continue;
                }
                const SampledLoop fresh{
                    .head = {.file = frame.file, .line = source.first, .function = frame.function},
                    .source = source,
                    .firstCall = sample.call,
                    .firstCallLine = frame.line};
                SampledLoop& loop = loops.try_emplace(head, fresh).first->second;
                loop.weight += sample.weight;
                loop.lastCall = sample.call;
                loop.firstCallLine = std::min(loop.firstCallLine, frame.line);
                loop.isOpen = &sample == &samples.back();
                loop.outerHeads.insert(around.begin(), around.end());
                if (!around.empty()) {
                    SampledLoop& outer = loops.at(around.back());
                    outer.hasInner = true;
                    loop.isInBlocks = loop.isInBlocks || outer.source.counts == SourceLoop::Counts::Blocks;
                }
                around.push_back(head);
            }
        }
    }
    std::vector<SampledLoop> found;
    std::ranges::move(std::views::values(loops), std::back_inserter(found));
    return found;
}

void sortByLikelihood(std::vector<SampledLoop>& loops, bool isOver) {
    std::map<seek::SourceFrame, Likelihood> likelihoods;
    for (const SampledLoop& loop : loops) {
        likelihoods[loop.head] = likelihoodOf(loop, loops, isOver);
    }
    std::ranges::stable_sort(loops, {}, [&likelihoods](const SampledLoop& loop) {
        return std::tuple(likelihoods.at(loop.head), -loop.weight, loop.outerHeads.size());
    });
}

} // namespace stopline::replay
