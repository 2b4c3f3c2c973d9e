#pragma once

#include "tracelib/preload/checks/memory.h"

namespace stopline::preload {

/// A part of a call's buffer.
struct BufferUse {
    Region region;
    bool output = false;
};

/// The buffers that belong to MPI until their requests complete. MPI gives one handle to all sends that
/// complete at once, so completing a handle releases all its buffers. That can miss an error but not invent
/// one.
class OpenBuffers {
  public:
    OpenBuffers(Reporter& reporter, const ProcessMemory& memory) : m_reporter(reporter), m_memory(memory) {}

    /// Reports the first open buffer that a call must not use.
    void checkOverlap(const CheckedCall& call, std::span<const BufferUse> uses);
    /// The call has made this request.
    void add(const CheckedCall& call, MPI_Request request, std::span<const BufferUse> uses);
    void start(const CheckedCall& call, MPI_Request request);
    void complete(const CheckedCall& call, MPI_Request request);
    void forget(MPI_Request request);
    void onRelease(HeapBlock block, const CallMark& caller);
    [[nodiscard]] bool empty() const { return m_count == 0; }

  private:
    struct Entry {
        MPI_Request request;
        BufferUse use;
        bool active;
        bool persistent;
        bool onStack;
        std::uint64_t hash; ///< of data being sent; 0: none
        const char* function;
        CallMark call;
    };
    /// Every call searches the list. Beyond this length the older half is forgotten.
    static constexpr std::size_t kMostEntries = 512;

    [[nodiscard]] std::span<Entry> entries() { return {m_entries, m_count}; }
    void activate(Entry& entry, const CheckedCall& call);
    [[nodiscard]] std::uint64_t hashOf(const Region& region) const;

    Reporter& m_reporter;
    const ProcessMemory& m_memory;
    Entry m_entries[kMostEntries] = {};
    std::size_t m_count = 0;
};

} // namespace stopline::preload
