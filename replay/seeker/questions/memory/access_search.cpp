#include "replay/seeker/questions/memory/access_search.h"

#include <algorithm>
#include <utility>

namespace stopline::memory {

namespace {

constexpr std::uint64_t kSamples = 32;
constexpr std::size_t kMostProblems = 64;

} // namespace

bool keepsGrowing(std::span<const Sample> samples) {
    constexpr std::size_t kParts = 4;
    constexpr std::size_t kLeastRises = 4;
    std::size_t rises = 0;
    std::size_t falls = 0;
    for (std::size_t i = 1; i < samples.size(); ++i) {
        rises += samples[i].bytes > samples[i - 1].bytes ? 1 : 0;
        falls += samples[i].bytes < samples[i - 1].bytes ? 1 : 0;
    }
    if (rises < kLeastRises || 2 * falls > rises) {
        return false;
    }
    std::vector<std::uint64_t> medians; // they ignore temporary blocks, and a clean-up at the end
    for (std::size_t part = 0; part < kParts; ++part) {
        std::vector<std::uint64_t> bytes;
        for (std::size_t i = part * samples.size() / kParts; i < (part + 1) * samples.size() / kParts; ++i) {
            bytes.push_back(samples[i].bytes);
        }
        std::ranges::sort(bytes);
        medians.push_back(bytes[bytes.size() / 2]);
    }
    return std::ranges::adjacent_find(medians, std::greater_equal()) == medians.end();
}

Baseline AccessSearch::run() {
    sampleHeap();
    for (Pause pause = m_replay.next(); pause.kind != Pause::Kind::End; pause = m_replay.next()) {
        if (pause.kind == Pause::Kind::Alarm) {
            onAlarm(pause);
        } else if (pause.kind == Pause::Kind::Array) {
            onArray(pause);
        } else if (pause.kind == Pause::Kind::DoubleFree) {
            report({Problem::Kind::DoubleFree}, pause.address,
                   m_replay.heap().blockStartingAt(pause.address));
        } else {
            sampleHeap();
        }
    }
    if (m_replay.ending().kind == Ending::Kind::Crash) {
        if (const Address freed = m_replay.thread().foreignFree; freed != 0) {
            report({Problem::Kind::InvalidFree}, freed, m_replay.heap().blockHolding(freed));
        }
    }
    reportGaps();
    reportGrowth();
    return m_replay.baseline();
}

void AccessSearch::reportGaps() {
    using trace::MemoryArea;
    std::vector<std::string>& gaps = m_summary.gaps;
    if (const std::uint64_t count = m_replay.cache().uncheckedInstructions(); count != 0) {
        gaps.push_back("has " + std::to_string(count) + " instructions whose accesses could not be decoded");
    }
    if (std::ranges::any_of(m_replay.stretch().layout.image().files().files(), [](const std::string& path) {
            return path.find("/libmkl_core") != std::string::npos;
        })) {
        gaps.emplace_back("uses MKL; the ends of blocks from mkl_malloc were not checked");
    }
    if (const std::set<Address>& unfilled = m_replay.cache().unfilledFunctions(); !unfilled.empty()) {
        gaps.push_back(
            "was searched for unset values in at most 1 MiB of the stack frame of " +
            m_replay.stretch().layout.functionName(*unfilled.begin()) +
            (unfilled.size() > 1 ? " and of " + std::to_string(unfilled.size() - 1) + " more" : ""));
    }
    if (m_replay.control().sites == MemoryArea::kMostSites) {
        gaps.push_back("was searched for unset values and growth only at its first " +
                       std::to_string(MemoryArea::kMostSites) + " allocation stacks");
    }
    if (m_replay.ending().observations > MemoryArea::kMostDigests) {
        gaps.push_back("was searched for the effects of unset values only in its first " +
                       std::to_string(MemoryArea::kMostDigests) + " messages and writes");
    }
}

/// A loop that has left one block reaches the near side of its neighbour, which is no further error.
bool AccessSearch::hasRunOn(const Pause& pause, const std::optional<HeapBlock>& block) {
    constexpr std::uint64_t kNear = 64;
    const auto [last, isFirst] = m_lastAlarms.try_emplace(pause.alarm.site, pause.address, 0);
    const auto [address, begin] =
        std::exchange(last->second, {pause.address, block ? block->range.begin : 0});
    const std::uint64_t distance = std::max(address, pause.address) - std::min(address, pause.address);
    return !isFirst && distance <= kNear && begin != last->second.second;
}

void AccessSearch::onAlarm(const Pause& pause) {
    const std::optional<HeapBlock> block = m_replay.heap().blockNear(pause.address);
    if (hasRunOn(pause, block)) {
        return m_replay.silence(pause.alarm);
    }
    const bool isFreed = m_replay.heap().shadowAt(pause.address) == trace::Shadow::Freed;
    Problem problem{isFreed ? Problem::Kind::UseAfterFree : Problem::Kind::Overrun};
    problem.writes = pause.alarm.writes;
    problem.bytes = pause.alarm.bytes != machine::kWholeString ? pause.alarm.bytes
                                                               : pause.address - pause.alarm.address + 1;
    if (block) { // otherwise an overrun that has been reported has destroyed its header
        report(std::move(problem), pause.address, block);
    }
    m_replay.dismiss(pause.alarm);
}

void AccessSearch::report(Problem problem, Address address, const std::optional<HeapBlock>& block) {
    if (m_published >= kMostProblems) {
        return;
    }
    const seek::Stack stack = m_replay.stack();
    if (!m_reported.emplace(problem.kind, authorsInstruction(m_replay, stack), block ? block->allocation : 0)
             .second) {
        return;
    }
    describeAccess(m_replay, stack, problem);
    describeMemory(m_replay, address, block, problem);
    publish(std::move(problem));
}

void AccessSearch::onArray(const Pause& pause) {
    using Kind = bounds::Verdict::Kind;
    const bounds::Array& array = pause.verdict.array;
    if (pause.verdict.kind == Kind::Confirmed) {
        if (auto suspect = m_suspects.extract(pause.verdict.key)) {
            publish(std::move(suspect.mapped()));
        }
        return;
    }
    Problem problem{.kind = Problem::Kind::ArrayOverrun,
                    .writes = pause.alarm.writes,
                    .bytes = pause.alarm.bytes,
                    .offset = std::int64_t(pause.address - array.range.begin),
                    .block = {array.range.size(), array.shape()},
                    .element = array.elementAt(pause.address),
                    .file = names::fileOf(array.declaration),
                    .line = array.line()};
    describeAccess(m_replay, m_replay.stack(), problem);
    if (pause.verdict.kind == Kind::Suspect) {
        m_suspects[pause.verdict.key] = std::move(problem);
    } else {
        m_replay.silence(pause.alarm);
        publish(std::move(problem));
    }
}

void AccessSearch::publish(Problem problem) {
    if (m_published < kMostProblems) {
        m_publish(std::move(problem));
    }
    if (++m_published == kMostProblems) {
        m_summary.gaps.push_back("has more wrong accesses than the first " + std::to_string(kMostProblems));
    }
}

void AccessSearch::sampleHeap() {
    const std::uint64_t first = m_replay.stretch().root.firstSegment;
    const std::uint64_t last = std::max(first, m_replay.stretch().inquiry.context.end.calls);
    if (m_sampleCount != 0) {
        m_sampleEvents.push_back(m_replay.probe().event());
        const std::vector<trace::HeapSite> sites = m_replay.heap().sites(m_replay.control().sites);
        for (std::uint32_t index = 1; index < sites.size(); ++index) {
            if (sites[index].bytes != 0 || m_samples.contains(index)) {
                m_samples[index].push_back({m_sampleEvents.back(), sites[index].bytes, sites[index].blocks});
            }
        }
    }
    m_replay.pauseAfterCalls(
        std::max(m_replay.calls() + 1, first + ++m_sampleCount * (last - first) / kSamples));
}

void AccessSearch::reportGrowth() {
    for (const auto& [index, later] : m_samples) {
        Problem problem{Problem::Kind::Growth};
        for (std::size_t i = 0; i + later.size() < m_sampleEvents.size(); ++i) {
            problem.samples.push_back({m_sampleEvents[i]});
        }
        problem.samples.insert(problem.samples.end(), later.begin(), later.end());
        if (keepsGrowing(problem.samples)) {
            problem.block.allocation = m_replay.stretch().layout.liveStack(m_replay.heap().site(index).stack);
            problem.event = later.back().event;
            m_publish(std::move(problem));
        }
    }
}

} // namespace stopline::memory
