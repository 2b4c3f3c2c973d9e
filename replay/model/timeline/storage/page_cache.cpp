#include "replay/model/timeline/storage/page_cache.h"

#include <atomic>

namespace stopline::replay {

namespace {

constexpr std::size_t kBaseCacheBytes = std::size_t{8} << 20;
constexpr std::size_t kCacheBytesPerRank = std::size_t{256} << 10;

std::atomic<std::size_t>& cacheLimit() {
    static std::atomic<std::size_t> bytes{kBaseCacheBytes};
    return bytes;
}

} // namespace

PageCache::Key PageCache::newKey() {
    static std::atomic<Key> last{0};
    return ++last;
}

void PageCache::reserveForRanks(std::size_t ranks) {
    const std::size_t wanted = kBaseCacheBytes + ranks * kCacheBytesPerRank;
    std::size_t limit = cacheLimit();
    while (limit < wanted && !cacheLimit().compare_exchange_weak(limit, wanted)) {
    }
}

void* PageCache::insert(Key key, std::size_t bytes) {
    thread_local PageCache cache;
    threadSlots = cache.m_slots.data();
    while (cache.m_bytes > cacheLimit()) {
        const Entry& oldest = cache.m_entries.front();
        if (Slot& slot = cache.m_slots[oldest.key % kSlots]; slot.rows == oldest.rows.get()) {
            slot = {};
        }
        cache.m_bytes -= oldest.bytes;
        cache.m_entries.pop_front();
    }
    cache.m_entries.push_back({key, bytes, PageMemory(::operator new(bytes))});
    cache.m_bytes += bytes;
    void* rows = cache.m_entries.back().rows.get();
    cache.m_slots[key % kSlots] = {key, rows};
    return rows;
}

} // namespace stopline::replay
