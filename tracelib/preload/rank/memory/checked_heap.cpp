#include "tracelib/preload/rank/memory/checked_heap.h"

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/base/stack_walker.h"
#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/rank/memory/memory_area.h"
#include "tracelib/preload/rank/memory/unset_fill.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <malloc.h>
#include <sys/mman.h>

namespace stopline::preload {

using trace::HeapHeader;
using trace::HeapSite;
using trace::kGranule;
using trace::MemoryEvent;
using trace::Shadow;

namespace {

constexpr std::size_t kMallocAlignment = 16;

__thread StackWalker* heapWalker __attribute__((tls_model("initial-exec")));

constexpr std::size_t roundedUp(std::size_t bytes, std::size_t unit) {
    return (bytes + unit - 1) & ~(unit - 1);
}

/// A wrong index into a larger array tends to land further away.
constexpr std::size_t redZoneFor(std::size_t bytes) {
    return roundedUp(std::clamp<std::size_t>(bytes / 4, sizeof(HeapHeader), 8192), kMallocAlignment);
}

/// From the start of the block to the end of the red zone behind it.
constexpr std::size_t extentOf(std::size_t bytes) {
    return roundedUp(bytes, kMallocAlignment) + redZoneFor(bytes);
}

Shadow* shadowAt(const void* address) {
    return fromWord<Shadow*>(toWord(trace::shadowOf(reinterpret_cast<std::uint64_t>(address))));
}

void markShadow(const void* begin, std::size_t bytes, Shadow value) {
    std::memset(shadowAt(begin), static_cast<int>(value), bytes / kGranule);
}

HeapHeader& headerOf(const void* block) {
    return fromWord<HeapHeader*>(toWord(block))[-1];
}

/// Reports a header that an overrun has changed. The seeker does not go on from there.
void checkSeal(const HeapHeader& header) {
    if (header.seal != header.expectedSeal()) {
        reportMemoryEvent(MemoryEvent::DamagedHeader, &header + 1);
    }
}

void releaseForeign(void* pointer) {
    memoryThread.foreignFree = reinterpret_cast<std::uint64_t>(pointer);
    // The allocator may join the chunk with its neighbours, and hand out the memory of their headers.
    if (Shadow* header = shadowAt(pointer) - 1; *header == Shadow::ChunkHeader) {
        *header = header[1 + STOPLINE_NEXT(malloc_usable_size)(pointer) / kGranule] = Shadow::Accessible;
    }
    STOPLINE_NEXT(free)(pointer);
    std::atomic_signal_fence(std::memory_order_seq_cst);
    memoryThread.foreignFree = 0;
}

} // namespace

class CheckedHeap::Lock {
  public:
    explicit Lock(CheckedHeap& heap) : m_locked(heap.m_locked) {
        while (m_locked.exchange(true, std::memory_order_acquire)) {
            kernel(SYS_sched_yield);
        }
    }
    ~Lock() { m_locked.store(false, std::memory_order_release); }
    Lock(const Lock&) = delete;
    Lock& operator=(const Lock&) = delete;

  private:
    std::atomic<bool>& m_locked;
};

bool CheckedHeap::owns(const void* pointer) {
    const Shadow* shadow = shadowAt(pointer);
    return toWord(pointer) % toWord(kMallocAlignment) == 0 && pointer != nullptr &&
           shadow[-1] == Shadow::BeforeBlock && shadow[0] != Shadow::BeforeBlock;
}

std::size_t CheckedHeap::sizeOf(const void* pointer) {
    return headerOf(pointer).bytes;
}

std::uint32_t CheckedHeap::siteOf(const void* frame) {
    const LibraryScope scope;
    if (heapWalker == nullptr) {
        heapWalker = static_cast<StackWalker*>(mapAside(-1, sizeof(StackWalker), PROT_READ | PROT_WRITE));
    }
    Word stack[HeapSite::kDepth];
    const std::size_t depth = heapWalker != nullptr ? heapWalker->walk(frame, stack) : 0;
    std::uint64_t key = 1;
    for (std::size_t i = 0; i < depth; ++i) {
        key = mixKey(key, stack[i]);
    }
    trace::MemoryArea& area = memoryArea();
    const Lock lock(*this);
    std::size_t slot = key % std::size(area.siteIndex);
    while (area.siteIndex[slot] != 0 && area.sites[area.siteIndex[slot]].key != key) {
        slot = (slot + 1) % std::size(area.siteIndex);
    }
    if (area.siteIndex[slot] == 0 && m_control.sites < std::size(area.sites)) {
        const trace::MemoryOrder& order = m_control.order;
        HeapSite& site = area.sites[m_control.sites];
        site.key = key;
        site.selected = std::binary_search(area.selection, area.selection + order.selectionSize, key) ? 1 : 0;
        std::copy_n(stack, depth, site.stack);
        area.siteIndex[slot] = static_cast<std::uint32_t>(m_control.sites++);
    }
    return area.siteIndex[slot];
}

void CheckedHeap::fill(std::byte* block, std::size_t bytes, HeapSite& site) {

    const trace::MemoryOrder& order = m_control.order;
    site.largest = std::max<std::uint64_t>(site.largest, bytes);
    if (const std::size_t to = std::min(bytes, order.to); site.selected != 0 && order.from < to) {
        fillUnset(block + order.from, to - order.from);
        m_control.lastSelected = reinterpret_cast<std::uint64_t>(block);
    }
}

void* CheckedHeap::allocate(std::size_t bytes, std::size_t alignment, bool zeroed, const void* frame) {
    const std::size_t slack = std::max(alignment, kMallocAlignment) - kMallocAlignment;
    if (bytes >> machine::kAddressBits != 0 || slack > UINT32_MAX / 2) {
        return nullptr;
    }
    // With zeros everywhere, no replay depends on what earlier blocks have left.
    auto* const begin =
        static_cast<std::byte*>(STOPLINE_NEXT(calloc)(1, slack + redZoneFor(bytes) + extentOf(bytes)));
    if (begin == nullptr) {
        return nullptr;
    }
    const auto address = reinterpret_cast<std::uintptr_t>(begin);
    const std::size_t before = roundedUp(address + redZoneFor(bytes), alignment) - address;
    std::byte* const block = begin + before;
    HeapHeader& header = headerOf(block);
    header = {0, bytes, static_cast<std::uint32_t>(before), siteOf(frame), 0, 0};
    header.seal = header.expectedSeal();
    HeapSite& site = memoryArea().sites[header.allocation];
    std::atomic_ref(site.bytes) += bytes;
    ++std::atomic_ref(site.blocks);
    if (m_control.order.hasOldBlocks != 0) { // some free chunks look as if they were in use
        markShadow(block, extentOf(bytes), Shadow::Accessible);
    }
    if (!zeroed) {
        fill(block, bytes, site);
    }
    const std::size_t whole = roundedUp(bytes, kGranule);
    markShadow(begin, before, Shadow::BeforeBlock);
    markShadow(block + whole, extentOf(bytes) - whole, Shadow::AfterBlock);
    if (whole != bytes) {
        *shadowAt(block + bytes) = static_cast<Shadow>(bytes % kGranule);
    }
    return block;
}

HeapHeader* CheckedHeap::evict() {
    const Lock lock(*this);
    HeapHeader* const oldest = m_oldestFreed;
    if (m_freedBytes <= m_control.order.quarantineBytes || oldest == m_newestFreed) {
        return nullptr;
    }
    checkSeal(*oldest);
    m_oldestFreed = fromWord<HeapHeader*>(toWord(oldest->nextFreed));
    m_freedBytes -= oldest->before + extentOf(oldest->bytes);
    return oldest;
}

void CheckedHeap::release(void* pointer, const void* frame) {
    const KeepErrno keep;
    if (!owns(pointer)) {
        return pointer != nullptr ? releaseForeign(pointer) : void();
    }
    HeapHeader& header = headerOf(pointer);
    checkSeal(header);
    if (header.release != 0) {
        return reportMemoryEvent(MemoryEvent::DoubleFree, pointer);
    }
    const std::uint32_t released = siteOf(frame);
    header.release = released != 0 ? released : UINT32_MAX;
    header.seal = header.expectedSeal();
    HeapSite& site = memoryArea().sites[header.allocation];
    std::atomic_ref(site.bytes) -= header.bytes;
    --std::atomic_ref(site.blocks);
    markShadow(pointer, roundedUp(header.bytes, kGranule), Shadow::Freed);
    {
        const Lock lock(*this);
        if (m_newestFreed == nullptr) {
            m_oldestFreed = &header;
        } else {
            m_newestFreed->nextFreed = reinterpret_cast<std::uint64_t>(&header);
        }
        m_newestFreed = &header;
        m_freedBytes += header.before + extentOf(header.bytes);
    }
    while (HeapHeader* oldest = evict()) {
        std::byte* const begin = reinterpret_cast<std::byte*>(oldest + 1) - oldest->before;
        markShadow(begin, oldest->before + extentOf(oldest->bytes), Shadow::Accessible);
        dropUnsetFill(begin + oldest->before, oldest->bytes);
        STOPLINE_NEXT(free)(begin);
    }
}

/// The block always moves, so that old pointers into it are noticed.
void* CheckedHeap::resize(void* pointer, std::size_t bytes, const void* frame) {
    const bool isOwn = owns(pointer);
    void* const moved = bytes != 0 ? allocate(bytes, kMallocAlignment, false, frame) : nullptr;
    if (moved != nullptr && (!isOwn || headerOf(pointer).release == 0)) {
        std::memcpy(moved, pointer,
                    std::min(bytes, isOwn ? sizeOf(pointer) : STOPLINE_NEXT(malloc_usable_size)(pointer)));
    }
    if (moved != nullptr || bytes == 0) {
        release(pointer, frame);
    }
    return moved;
}

} // namespace stopline::preload
