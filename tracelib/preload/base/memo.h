#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace stopline::preload {

/// Remembers a number for each recently used hash. Threads need no lock: a torn entry matches no hash.
template <std::size_t Size>
class Memo {
  public:
    template <typename Compute>
    std::uint64_t get(std::uint64_t hash, const Compute& compute) {
        Entry& entry = m_entries[hash % Size];
        std::uint64_t value = entry.value.load(std::memory_order_relaxed);
        if ((entry.check.load(std::memory_order_relaxed) ^ value) != hash) [[unlikely]] {
            value = compute();
            entry.value.store(value, std::memory_order_relaxed);
            entry.check.store(hash ^ value, std::memory_order_relaxed);
        }
        return value;
    }

  private:
    struct Entry {
        std::atomic<std::uint64_t> check;
        std::atomic<std::uint64_t> value;
    };
    Entry m_entries[Size];
};

/// Extends a hash that serves as a key.
inline std::uint64_t mixKey(std::uint64_t hash, std::intptr_t word) {
    hash = (hash ^ std::uint64_t(word)) * 0x9e3779b97f4a7c15ULL;
    return hash ^ hash >> 29U;
}

} // namespace stopline::preload
