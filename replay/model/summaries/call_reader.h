#pragma once

#include "replay/model/timeline/timeline.h"

namespace stopline::replay {

/// Reads the begin details of one rank's calls in chunks, which is fast for neighbouring calls. Each
/// computation has its own reader, and the timeline must outlive it.
class CallReader {
  public:
    CallReader(const Timeline& timeline, RankId rank) : m_timeline(&timeline), m_rank(rank) {}

    /// The call must exist.
    [[nodiscard]] DetailsId id(std::uint32_t call) {
        if (call - m_first >= m_ids.size()) {
            load(call);
        }
        return m_ids[call - m_first];
    }
    /// The reference is valid until details() is called again.
    [[nodiscard]] const trace::EventDetails& details(std::uint32_t call) {
        m_last = m_timeline->sharedDetails(m_rank, id(call));
        return *m_last;
    }

  private:
    void load(std::uint32_t call);

    const Timeline* m_timeline;
    RankId m_rank;
    std::uint32_t m_first = 0;
    std::vector<DetailsId> m_ids;
    DetailsPtr m_last;
};

/// Returns the number of the rank's calls that begin before an event.
[[nodiscard]] std::uint32_t callsBefore(const Timeline& timeline, RankId rank, EventIndex event);
/// Returns the same as `timeline.call(call).begin`, mostly without decoding.
[[nodiscard]] EventIndex beginEvent(const Timeline& timeline, CallRef call);

/// Returns the first number in [low, high) for which `before` is false, or `high`.
template <class Number, class Predicate>
[[nodiscard]] Number bisect(Number low, Number high, const Predicate& before) {
    while (low < high) {
        const Number middle = low + (high - low) / 2;
        if (before(middle)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

} // namespace stopline::replay
