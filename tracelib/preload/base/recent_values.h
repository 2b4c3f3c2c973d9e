#pragma once

#include <cstddef>
#include <cstdint>

namespace stopline::preload {

/// Remembers one value for each of the recently used keys. It has no lock, so its owner must keep other
/// threads out.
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

} // namespace stopline::preload
