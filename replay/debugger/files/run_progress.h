#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

namespace stopline::replay {

/// How far each rank of one execution has come. It decides whose files are the real ones. JobFiles keeps one
/// for each run. The progress of a rank never decreases.
class RunProgress {
  public:
    /// `ended` says that the rank has exited or crashed by itself, which is a step beyond its last event.
    void note(int rank, std::uint64_t event, bool ended) {
        m_steps[rank] = std::max(m_steps[rank], 2 * event + (ended ? 1 : 0));
    }
    /// Returns true if no rank is behind its place in `other`.
    [[nodiscard]] bool reaches(const RunProgress& other) const {
        return std::ranges::all_of(other.m_steps, [this](const auto& theirs) {
            const auto own = m_steps.find(theirs.first);
            return (own == m_steps.end() ? 0 : own->second) >= theirs.second;
        });
    }
    /// The rank has ended between the same two calls at which it was stopped in `other`. If it has failed,
    /// it may not have come as far.
    [[nodiscard]] bool endsAtStopOf(const RunProgress& other, int rank) const {
        const auto theirs = other.m_steps.find(rank);
        return theirs != other.m_steps.end() && isBetweenCalls(theirs->second) &&
               m_steps.at(rank) == theirs->second + 1;
    }
    /// Some rank is further, and none can be behind. A rank that has returned from the same last call as in
    /// `other` may not have written as much yet.
    [[nodiscard]] bool passes(const RunProgress& other) const {
        return reaches(other) && !other.reaches(*this) &&
               std::ranges::none_of(other.m_steps, [this](const auto& theirs) {
                   return isBetweenCalls(theirs.second) && m_steps.at(theirs.first) == theirs.second;
               });
    }

  private:
    static bool isBetweenCalls(std::uint64_t step) { return step != 0 && step % 4 == 0; }

    std::map<int, std::uint64_t> m_steps;
};

} // namespace stopline::replay
