#pragma once

#include "tracelib/format/check_log.h"
#include "tracelib/preload/datalog/call.h"

#include <utility>

namespace stopline::preload {

using trace::CallMark;
using trace::CheckRecord;
using trace::RankProblem;

/// A call under examination.
struct CheckedCall : LoggedCall {
    CallMark mark;
    Word stackPointer; ///< of its entry point
};

/// Remembers one value for each of the recently used keys.
template <typename Value, std::size_t kSlots>
class RecentValues {
  public:
    /// A key that is new, or has been displaced, gets the default value.
    Value& operator[](std::uint64_t key) {
        const std::size_t home = (key * 0x9e3779b97f4a7c15ULL >> 32U) % kSlots;
        Slot* slot = &m_slots[home];
        for (int tries = 1; tries < kWays && slot->key != key && slot->key != 0; ++tries) {
            ++slot;
        }
        if (slot->key != key) {
            *slot = {key, {}};
        }
        return slot->value;
    }

  private:
    static constexpr int kWays = 4;
    struct Slot {
        std::uint64_t key;
        Value value;
    };
    Slot m_slots[kSlots + kWays] = {};
};

/// Writes the check log, and limits the repeats of each problem.
class Reporter {
  public:
    static void write(const CheckRecord& record);
    /// `other` is a second call that takes part, if any.
    __attribute__((format(printf, 5, 6))) void report(RankProblem problem, const CallMark& call,
                                                      const CallMark& other, const char* format, ...);

  private:
    RecentValues<std::uint32_t, 1024> m_repeats;
};

} // namespace stopline::preload
