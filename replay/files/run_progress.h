#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

namespace stopline::replay {

/// How far each rank of one execution has come. It decides whose files are the real ones.
class RunProgress {
  public:
    /// `ended`: the rank has exited or crashed by itself, which is a step beyond its last event.
    void note(int rank, std::uint64_t event, bool ended) {
        m_steps[rank] = std::max(m_steps[rank], 2 * event + (ended ? 1 : 0));
    }
    /// No rank is behind its place in `other`.
    [[nodiscard]] bool reaches(const RunProgress& other) const {
        return std::ranges::all_of(other.m_steps, [this](const auto& theirs) {
            const auto own = m_steps.find(theirs.first);
            return (own == m_steps.end() ? 0 : own->second) >= theirs.second;
        });
    }
    /// Some rank is further, and none can be behind. A rank that has returned from the same last call as in
    /// `other` may not have written as much yet.
    [[nodiscard]] bool passes(const RunProgress& other) const {
        return reaches(other) && !other.reaches(*this) &&
               std::ranges::none_of(other.m_steps, [this](const auto& theirs) {
                   const bool betweenCalls = theirs.second != 0 && theirs.second % 4 == 0;
                   return betweenCalls && m_steps.at(theirs.first) == theirs.second;
               });
    }

  private:
    std::map<int, std::uint64_t> m_steps;
};

} // namespace stopline::replay
