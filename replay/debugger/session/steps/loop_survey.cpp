#include "replay/debugger/session/steps/loop_survey.h"

#include "gdbmi/source/kept_sources.h"
#include "gdbmi/source/source_file.h"

#include <QDateTime>
#include <QFileInfo>

#include <algorithm>

namespace stopline::replay {

namespace {

using CallWeights = std::map<std::uint32_t, double>;

/// Chooses the calls to sample. Half of the weight goes where the calls lie, and half where the time lies.
class SamplePlan {
  public:
    SamplePlan(const RankPast& past, const PastReach& reach, bool isSparse)
        : m_past(past), m_reach(reach), m_checkpoints(past.callsAfterCheckpoints()),
          m_isShort(!isSparse && past.isShort(reach.firstCall, reach.endCall)) {}

    [[nodiscard]] CallWeights calls() const {
        constexpr std::uint32_t kSamplesOfShortRun = 200;
        constexpr std::uint32_t kSamplesOfLongRun = 24;
        const std::uint32_t count = m_reach.endCall - m_reach.firstCall;
        const std::uint32_t samples = std::min(count, m_isShort ? kSamplesOfShortRun : kSamplesOfLongRun);
        const TimeNs begin = timeOf(m_reach.firstCall);
        const TimeNs duration = timeOf(m_reach.endCall - 1) - begin;
        CallWeights weights{{m_reach.firstCall, 0}, {m_reach.endCall - 1, 0}};
        for (std::uint32_t i = 0; i < samples; ++i) {
            // An even stride could always meet the same call of a time step.
            constexpr std::uint64_t kJitterSteps = 1024;
            const std::uint64_t jitter = mixHash(i, count) % kJitterSteps;
            const double share = (i + double(jitter) / kJitterSteps) / samples;
            const TimeNs time = begin + TimeNs(share * double(duration));
            const std::uint32_t atTime = bisect(m_reach.firstCall, m_reach.endCall - 1,
                                                [&](std::uint32_t call) { return timeOf(call + 1) <= time; });
            ++weights[nearCheckpoint(m_reach.firstCall + std::uint32_t(share * count), jitter)];
            ++weights[nearCheckpoint(atTime, jitter)];
        }
        return weights;
    }

  private:
    [[nodiscard]] TimeNs timeOf(std::uint32_t call) const {
        return m_past.timeline().call({m_past.rank(), CallIndex{call}}).beginTime;
    }

    /// In a long run, a call soon after a checkpoint stands for all calls up to the next checkpoint.
    [[nodiscard]] std::uint32_t nearCheckpoint(std::uint32_t call, std::uint64_t jitter) const {
        constexpr TimeNs kLongestReplay = 100'000'000;
        const auto next = std::ranges::upper_bound(m_checkpoints, call);
        if (m_isShort || next == m_checkpoints.begin() || next == m_checkpoints.end()) {
            return call;
        }
        const std::uint32_t first = std::max(*std::prev(next), m_reach.firstCall);
        const std::uint32_t last = bisect(first, call, [&](std::uint32_t one) {
            return timeOf(one + 1) <= timeOf(first) + kLongestReplay;
        });
        return last == call ? call : first + std::uint32_t(jitter % (last - first + 1));
    }

    const RankPast& m_past;
    const PastReach& m_reach;
    std::vector<std::uint32_t> m_checkpoints;
    bool m_isShort;
};

/// The loop only sends or only receives, whereas time steps exchange data.
bool isOneWay(const RankPast& past, const SampledLoop& loop) {
    constexpr std::uint32_t kMostCalls = 10'000; // a longer one is the program's work, as in a pipeline
    CallReader reader(past.timeline(), past.rank());
    bool sends = false;
    bool receives = false;
    for (std::uint32_t call = loop.firstCall; call <= loop.lastCall && !(sends && receives); ++call) {
        if (loop.lastCall - loop.firstCall > kMostCalls ||
            past.timeline().collectiveOf({past.rank(), CallIndex{call}})) {
            return false;
        }
        sends = sends || reader.details(call).sendPeer != kNoPeer;
        receives = receives || reader.details(call).recvPeer != kNoPeer;
    }
    return sends != receives;
}

std::vector<SourceLoop> loopsOfBuiltFile(const std::string& file, std::int64_t buildTime) {
    const bool isEdited =
        source::keptPathOf(file) == file &&
        QFileInfo(QString::fromStdString(file)).lastModified().toSecsSinceEpoch() > buildTime;
    return isEdited ? std::vector<SourceLoop>() : sourceLoops(file, source::readText(file));
}

seek::WatchedLoop watchOf(const SampledLoop& loop, const QString& counter) {
    seek::WatchedLoop watched{.lines = loop.lines()};
    for (const QString& name : loop.text.names) {
        watched.expressions.push_back(name.toStdString());
    }
    if (!counter.isEmpty()) {
        watched.expressions.push_back(counter.toStdString());
    }
    return watched;
}

} // namespace

Task<std::vector<SampledLoop>> surveyLoops(RankPast past, PastReach reach, LoopSurvey survey) {
    const CallWeights weights = SamplePlan(past, reach, survey.isSparse).calls();
    std::vector<std::uint32_t> calls;
    std::ranges::transform(weights, std::back_inserter(calls), [](const auto& one) { return one.first; });
    std::vector<seek::WatchedLoop> watched;
    const seek::CallSamples stacks = co_await past.sample(calls, watched);
    std::vector<CallSample> samples;
    samples.reserve(calls.size());
    for (std::size_t i = 0; i < calls.size(); ++i) {
        samples.push_back({.call = calls[i], .weight = weights.at(calls[i]), .stack = stacks.stacks.at(i)});
    }
    std::vector<SampledLoop> loops = loopsAround(
        samples, [&survey](const std::string& file) { return loopsOfBuiltFile(file, survey.buildTime); });
    for (SampledLoop& loop : loops) {
        loop.text = readLoopText(loop.head.file, source::readText(loop.head.file), loop.source);
        loop.isSetup =
            !reach.isOver && loop.source.counts == SourceLoop::Counts::Unknown && isOneWay(past, loop);
        loop.noCounters = survey.noCounters;
        watched.push_back(watchOf(loop, survey.counter));
    }
    excludeInnerVariables(loops);
    if (!loops.empty() && !past.runsPython()) {
        const seek::CallSamples values = co_await past.sample(calls, watched);
        for (const seek::SampledInteger& integer : values.integers) {
            IntegerSeries& series =
                loops.at(integer.loop).integers[QString::fromStdString(integer.expression)];
            for (std::size_t i = 0; i < calls.size(); ++i) {
                if (const std::optional<StepNumber> value = integerOf(integer.values.at(i))) {
                    series[calls[i]] = *value;
                }
            }
        }
    }
    constexpr std::size_t kMostLoops = 8;
    sortByLikelihood(loops, reach.isOver);
    loops.resize(std::min(loops.size(), kMostLoops));
    co_return loops;
}

Task<std::uint32_t> lastCallInLoop(RankPast past, seek::LineRange lines, std::uint32_t inside,
                                   std::uint32_t endCall) {
    constexpr std::uint32_t kSamples = 32;
    const std::vector<seek::WatchedLoop> none;
    const auto isInLoop = [&lines](const seek::SourceFrame& one) { return lines.holds(one.file, one.line); };
    while (inside + 1 < endCall) {
        const std::uint32_t unknown = endCall - inside - 1;
        const std::uint32_t count = std::min(unknown, kSamples);
        std::vector<std::uint32_t> calls;
        for (std::uint64_t i = 1; i <= count; ++i) {
            calls.push_back(inside + std::uint32_t(i * unknown / count));
        }
        const seek::CallSamples samples = co_await past.sample(calls, none);
        for (std::size_t i = calls.size(); i-- > 0;) {
            if (std::ranges::any_of(samples.stacks.at(i), isInLoop)) {
                inside = calls[i];
                break;
            }
            endCall = calls[i];
        }
    }
    co_return inside;
}

} // namespace stopline::replay
