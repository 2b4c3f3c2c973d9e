#pragma once

#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/features/checks/access_writer.h"
#include "tracelib/preload/features/checks/memory.h"

namespace stopline::preload {

/// The memory that a call reads or writes through one of its buffer arguments.
struct BufferUse {
    std::span<const Region> regions; ///< The regions are sorted by their begin, and there is at least one.
    bool output = false;
    std::uint8_t argument = 0; ///< This argument points to the buffer.
};

/// Keeps the buffers that belong to MPI until their requests complete. RankChecker owns it. MPI gives one
/// handle to all sends that complete at once, so completing a handle releases all its buffers. That can miss
/// an error but not invent one.
class OpenBuffers {
  public:
    OpenBuffers(Reporter& reporter, const ProcessMemory& memory) : m_reporter(reporter), m_memory(memory) {}

    /// Reports the first open buffer that a call must not use.
    void checkOverlap(const CheckedCall& call, std::span<const BufferUse> uses);
    /// Call it when the call has made this request. A one-sided call may have none.
    void add(const CheckedCall& call, MPI_Request request, std::span<const BufferUse> uses);
    void start(const CheckedCall& call, MPI_Request request);
    void complete(const CheckedCall& call, MPI_Request request);
    void forget(MPI_Request request);
    /// Call it when the call completes the one-sided transfers of its window, or those to its target.
    void completeTransfers(const CheckedCall& call);
    void forgetTransfers(MPI_Win window);
    /// Returns true if an incomplete request has a buffer in the block.
    [[nodiscard]] bool isInUse(HeapBlock block);
    void onRelease(HeapBlock block, const CallMark& caller);
    [[nodiscard]] bool empty() const { return m_count == 0; }

  private:
    struct Entry {
        MPI_Request request;
        Word begin; ///< These are the bounds of its regions.
        Word end;
        std::size_t first; ///< This is the index of its first region in m_regions.
        std::size_t regions;
        bool output;
        bool active;
        bool persistent;
        bool onStack;
        std::uint64_t hash; ///< This is the hash of the data being sent, or 0.
        const char* function;
        CallMark call;
        MPI_Win window; ///< `window` and `target` are set for a one-sided call.
        int target;
        std::uint8_t argument;
        Word pointer;            ///< This is the value of that argument.
        std::uint64_t madeEvent; ///< This is the event in the mark of the call with that argument.

        [[nodiscard]] const char* noun() const { return request == MPI_Request{} ? "transfer" : "request"; }
    };
    /// Every call searches the list. Beyond this length the older half is forgotten.
    static constexpr std::size_t kMostEntries = 512;
    static constexpr std::size_t kMostRegions = 1 << 20;

    [[nodiscard]] std::span<Entry> entries() { return {m_entries, m_count}; }
    template <typename Predicate>
    void completeIf(const CheckedCall& call, Predicate completes);
    void logLent(const Entry& entry, const CheckedCall& completion);
    void activate(Entry& entry, const CheckedCall& call);
    [[nodiscard]] BufferUse useOf(const Entry& entry);
    [[nodiscard]] std::uint64_t hashOf(const Entry& entry);
    /// Drops the regions of forgotten entries if need be. Returns false if there is still no room.
    bool makeRoom(std::size_t regions);

    Reporter& m_reporter;
    const ProcessMemory& m_memory;
    AccessWriter m_lent{AccessRecord::Kind::LentCut, 8};
    Entry m_entries[kMostEntries] = {};
    std::size_t m_count = 0;
    Pool<Region, 1024> m_regions; ///< They are in the order of the entries.
    std::size_t m_regionCount = 0;
};

} // namespace stopline::preload
