// The events of one rank, compressed.
#pragma once

#include "replay/model/timeline/timeline.h"
#include "replay/model/timeline/storage/packed_array.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

namespace stopline::replay {

inline constexpr std::uint32_t kNone = 0xffffffffU;

/// Events numbered from 1, or, when the first ones are missing, from firstEvent() on. A rank whose calls do not overlap needs no table from events to calls (call c is
/// events 2c+1 and 2c+2); overlapping calls of several threads, and contradictory traces, build the tables
/// when first met. An end closes the open call of its own thread; an end without one belongs to no call.
class RankEvents {
  public:
    struct Row {
        std::uint32_t details;
        std::uint32_t padding;
        TimeNs time;
    };
    struct Added {
        std::uint32_t call = kNone; ///< kNone: an end without a begin
        bool begin = false;
    };
    [[gnu::always_inline]] Added add(bool begin, std::uint16_t thread, DetailsId id, TimeNs time, std::uint64_t pollFailures) {
        const std::uint64_t known = m_rows.size();
        const bool open = known % 2 == 1;
        if (m_regular && (begin == open || (open && thread != m_openThread))) {
            becomeIrregular();
        }
        m_lastTime = std::max(m_lastTime, time);
        m_rows.push_back({id.value(), 0, m_lastTime});
        if (known % PackedPages::kPageRows == 0) {
            m_pageTimes.push_back(m_lastTime);
        }
        Added added{static_cast<std::uint32_t>(known / 2), begin};
        if (m_regular) {
            m_openThread = thread;
        } else {
            added = addIrregular(begin, thread);
        }
        if (pollFailures != 0) {
            notePollFailures(added, pollFailures);
        }
        return added;
    }

    /// Begins and ends alternate: calls do not overlap.
    [[nodiscard]] bool isRegular() const { return m_regular; }
    /// The first `missing` events are not known. To be called while there are none.
    void startBehind(std::uint64_t missing) { m_missing = missing; }
    [[nodiscard]] std::uint64_t missing() const { return m_missing; }
    [[nodiscard]] std::uint64_t firstEvent() const { return m_missing + 1; }
    [[nodiscard]] bool empty() const { return m_rows.empty(); }
    [[nodiscard]] std::uint64_t lastEvent() const { return m_missing + m_rows.size(); }
    [[nodiscard]] bool has(std::uint64_t event) const { return event > m_missing && event <= lastEvent(); }
    [[nodiscard]] std::uint32_t callCount() const {
        return m_regular ? static_cast<std::uint32_t>((m_rows.size() + 1) / 2)
                         : static_cast<std::uint32_t>(m_calls.size());
    }
    /// Event numbers of a call; the end is 0 while it is unfinished.
    [[nodiscard]] std::uint64_t beginOf(std::uint32_t call) const {
        return m_regular ? m_missing + std::uint64_t{call} * 2 + 1 : m_calls[call].begin;
    }
    [[nodiscard]] std::uint64_t endOf(std::uint32_t call) const {
        if (m_regular) {
            const std::uint64_t end = m_missing + std::uint64_t{call} * 2 + 2;
            return end <= lastEvent() ? end : 0;
        }
        return m_calls[call].end;
    }
    /// The call of an event up to lastEvent(), or kNone.
    [[nodiscard]] std::uint32_t callOf(std::uint64_t event) const {
        if (event <= m_missing) [[unlikely]] {
            return kNone;
        }
        const std::uint64_t index = event - m_missing - 1;
        return m_regular ? static_cast<std::uint32_t>(index / 2) : m_eventCall[index];
    }
    [[nodiscard]] bool isBegin(std::uint64_t event) const {
        if (event <= m_missing) [[unlikely]] {
            return false;
        }
        if (m_regular) {
            return (event - m_missing) % 2 == 1;
        }
        const std::uint32_t call = m_eventCall[event - m_missing - 1];
        return call != kNone && m_calls[call].begin == event;
    }
    /// Both only for events that has() knows.
    [[nodiscard, gnu::always_inline]] std::uint32_t detailsOf(std::uint64_t event) const { return m_rows[event - m_missing - 1].details; }
    [[nodiscard]] TimeNs timeOf(std::uint64_t event) const { return m_rows[event - m_missing - 1].time; }
    /// The time of the first event of each page: an index that needs no decoding.
    [[nodiscard]] std::span<const TimeNs> pageTimes() const { return m_pageTimes; }
    /// This event and some that follow; see PackedArray::run().
    [[nodiscard]] std::span<const Row> run(std::uint64_t event) const { return m_rows.run(event - m_missing - 1); }
    [[nodiscard]] std::array<PackedPages*, 4> tables() { return {&m_rows, &m_pollFailures, &m_eventCall, &m_calls}; }
    [[nodiscard]] std::uint64_t pollFailuresOf(std::uint32_t call) const;
    [[nodiscard]] std::size_t bytes() const;

  private:
    Added addIrregular(bool begin, std::uint16_t thread);
    void becomeIrregular();
    void notePollFailures(Added added, std::uint64_t pollFailures);

    bool m_regular = true;
    std::uint64_t m_missing = 0;
    std::uint16_t m_openThread = 0;
    TimeNs m_lastTime = std::numeric_limits<TimeNs>::min();
    PackedArray<Row> m_rows;
    std::vector<TimeNs> m_pageTimes;
    PackedArray<std::uint64_t> m_pollFailures; ///< by call, up to the last that is not 0
    // Irregular ranks only.
    struct CallEvents {
        std::uint64_t begin;
        std::uint64_t end;
    };
    PackedArray<std::uint32_t> m_eventCall;
    PackedArray<CallEvents> m_calls;
    std::vector<std::pair<std::uint16_t, std::uint32_t>> m_open;  ///< thread and call
};

} // namespace stopline::replay
