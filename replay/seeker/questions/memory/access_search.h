#pragma once

#include "replay/seeker/questions/memory/problem_report.h"

namespace stopline::memory {

/// The replay that checks each access. It also samples the heap, and serves as the baseline for unset values.
/// The memory search runs one for each Stretch.
class AccessSearch {
  public:
    AccessSearch(Stretch& stretch, Publish publish, Summary& summary)
        : m_replay(stretch, {.plan = {translation::Checks::Bounds}, .guardsArrays = true}),
          m_publish(std::move(publish)), m_summary(summary) {}

    Baseline run();

  private:
    [[nodiscard]] bool hasRunOn(const Pause& pause, const std::optional<HeapBlock>& block);
    void onAlarm(const Pause& pause);
    void report(Problem problem, Address address, const std::optional<HeapBlock>& block);
    void onArray(const Pause& pause);
    void publish(Problem problem);
    void sampleHeap();
    void reportGrowth();
    void reportGaps();

    CheckedReplay m_replay;
    Publish m_publish;
    Summary& m_summary;
    /// By the author's instruction and the block's allocation.
    std::set<std::tuple<Problem::Kind, Address, std::uint32_t>> m_reported;
    std::map<Address, std::pair<Address, Address>> m_lastAlarms; ///< the bad byte and its block, by check
    std::map<bounds::Verdict::Key, Problem> m_suspects;
    std::size_t m_published = 0;
    std::uint64_t m_sampleCount = 0;
    std::vector<std::uint64_t> m_sampleEvents;
    std::map<std::uint32_t, std::vector<Sample>> m_samples; ///< by site; they start with its first block
};

/// True if the bytes rise through the whole series, and not only in one part of it.
[[nodiscard]] bool keepsGrowing(std::span<const Sample> samples);

} // namespace stopline::memory
