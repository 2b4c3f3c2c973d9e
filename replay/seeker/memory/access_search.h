#pragma once

#include "replay/seeker/memory/problem_report.h"

namespace stopline::memory {

/// The replay that checks each access. It also samples the heap, and serves as the baseline for unset values.
class AccessSearch {
  public:
    AccessSearch(Stretch& stretch, Publish publish, Summary& summary)
        : m_replay(stretch, {{translation::Checks::Bounds}}), m_publish(std::move(publish)),
          m_summary(summary) {}

    Baseline run();

  private:
    [[nodiscard]] bool hasRunOn(const Pause& pause, const std::optional<HeapBlock>& block);
    void onAlarm(const Pause& pause);
    void report(Problem problem, Address address, const std::optional<HeapBlock>& block);
    void sampleHeap();
    void reportGrowth();

    CheckedReplay m_replay;
    Publish m_publish;
    Summary& m_summary;
    /// By the author's instruction and the block's allocation.
    std::set<std::tuple<Problem::Kind, Address, std::uint32_t>> m_reported;
    std::map<Address, std::pair<Address, Address>> m_lastAlarms; ///< the bad byte and its block, by check
    std::uint64_t m_sampleCount = 0;
    std::vector<std::uint64_t> m_sampleEvents;
    std::map<std::uint32_t, std::vector<Sample>> m_samples; ///< by site; they start with its first block
};

/// True if the bytes rise through the whole series, and not only in one part of it.
[[nodiscard]] bool keepsGrowing(std::span<const Sample> samples);

} // namespace stopline::memory
