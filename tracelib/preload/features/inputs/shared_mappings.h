// The program's own shared mappings, which other processes change without a call. A replay has private memory
// in their place, and takes those changes from the log at the end of each MPI call.
#pragma once

#include "tracelib/format/types.h"
#include "tracelib/preload/base/pages.h"

#include <atomic>
#include <span>

namespace stopline::preload {

/// The process has one instance, `sharedMappings`. A page that the rank accesses between two calls may change
/// meanwhile. The log then has its hash, and a replay whose own stores do not explain that hash is marked.
class SharedMappings {
  public:
    /// In a larger mapping of a file, only the pages that the rank accesses are compared, and none is logged.
    static constexpr std::uint64_t kMostLoggedFileBytes = std::uint64_t{1} << 20;

    struct Mapping {
        AddressRange range;
        std::uint64_t liveAddress = 0;
        int protection = 0;
        bool isMemory = false; ///< It is not a file on a disk, which other processes seldom write.
    };

    /// `contents` are those that a replay starts with; zeros follow them. Any thread may call these two.
    void add(const Mapping& mapping, std::span<const std::byte> contents);
    void remove(AddressRange range);

    [[nodiscard]] bool empty() const { return m_count.load(std::memory_order_relaxed) == 0; }
    [[nodiscard]] bool contains(const void* address) const;
    /// These two surround a call that makes events.
    void beforeCall() { exchange(Moment::BeforeCall); }
    void afterCall() { exchange(Moment::AfterCall); }
    /// Call it when a checkpoint has seen changes that are not logged yet.
    void noteCheckpoint();
    /// An image may have other contents there than the log, so the next call logs these pages.
    void markChanged(AddressRange range);

  private:
    enum class Moment : std::uint8_t { BeforeCall, AfterCall, Checkpoint };
    enum class State : std::uint8_t { Free, Claimed, Used };
    struct Entry {
        std::atomic<State> state{State::Free};
        Mapping mapping;
        std::atomic<std::uint64_t> firstPage{0}; ///< The pages before it were unmapped.
        std::atomic<std::uint64_t> endPage{0};
        std::uint64_t* hashes = nullptr; ///< These are the hashes of the pages as a replay has them.
    };
    /// The data of a record. After a call, the contents follow.
    struct Piece {
        /// This is the address of the mapping. Zero means that there was no time to look for changes.
        std::uint64_t liveAddress;
        std::uint64_t page;
        std::uint64_t hash;
    };

    void exchange(Moment moment);
    void releaseUnmapped();
    void scanAll(Moment moment);
    void scan(Entry& entry, Moment moment, long pageMap);
    /// Reads a page into m_record.
    bool readPage(const Entry& entry, std::uint64_t page);
    void examinePage(Entry& entry, std::uint64_t page, Moment moment);
    void log(Moment moment, const Piece& piece);
    void replay(Moment moment);

    Entry m_entries[64];
    std::atomic<std::uint32_t> m_count{0};
    TimeNs m_paidUntil = 0; ///< From this time on, the scans are within their share.
    bool m_skipIsLogged = false;
    struct {
        Piece piece;
        std::byte contents[machine::kLargestPageBytes]; ///< It holds one page.
    } m_record = {};
};
extern SharedMappings sharedMappings;

} // namespace stopline::preload
