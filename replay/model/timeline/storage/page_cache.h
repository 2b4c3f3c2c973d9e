#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

namespace stopline::replay {

struct FreePage {
    void operator()(void* memory) const { ::operator delete(memory); }
};
/// Uninitialized memory for the rows of one page.
using PageMemory = std::unique_ptr<void, FreePage>;

/// The pages that one thread has decoded most recently. Each thread owns its cache, so readers need no lock.
class PageCache {
  public:
    /// Names one encoded page for the life of the process, so entries need no invalidation.
    using Key = std::uint64_t;
    [[nodiscard]] static Key newKey();

    /// Returns null if this thread does not have the page.
    [[nodiscard, gnu::always_inline]] static const void* find(Key key) {
        const Slot* table = threadSlots;
        return table != nullptr && table[key % kSlots].key == key ? table[key % kSlots].rows : nullptr;
    }
    /// Returns memory to decode the page into. Invalidates this thread's earlier results.
    [[nodiscard]] static void* insert(Key key, std::size_t bytes);
    /// Enlarges the caches for passes that follow this many ranks side by side.
    static void reserveForRanks(std::size_t ranks);

  private:
    static constexpr std::size_t kSlots = std::size_t{1} << 16;
    struct Slot {
        Key key = 0;
        const void* rows = nullptr;
    };
    struct Entry {
        Key key = 0;
        std::size_t bytes = 0;
        PageMemory rows;
    };

    static inline thread_local const Slot* threadSlots = nullptr;
    std::vector<Slot> m_slots{kSlots};
    std::deque<Entry> m_entries; ///< The oldest entry comes first.
    std::size_t m_bytes = 0;
};

} // namespace stopline::replay
