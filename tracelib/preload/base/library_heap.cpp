#include "tracelib/preload/base/library_heap.h"

#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/spin_lock.h"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <cstring>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/resource.h>

/// Defined by the runtime of every sanitizer that replaces malloc.
extern "C" __attribute__((weak, visibility("default"))) void
sanitizerAllocator() asm("__sanitizer_get_allocated_size");

namespace stopline::preload {

constinit LibraryHeap libraryHeap{};

namespace {

constexpr std::size_t kGrowthBytes = std::size_t{1} << 20;
constexpr std::size_t kLargeBytes = std::size_t{128} << 10;
/// Collectives allocate their buffers in every call, so some free pages stay resident.
constexpr std::size_t kMostKeptBytes = std::size_t{64} << 20;

constexpr std::size_t kLimitPerBlock = 512;

/// Precedes the memory that the caller gets.
struct BlockHeader {
    std::uintptr_t begin;
    std::size_t bytes;
};
static_assert(sizeof(BlockHeader) == LibraryHeap::kAlignment);

constexpr std::size_t roundedUp(std::size_t value, std::size_t unit) {
    return (value + unit - 1) & ~(unit - 1);
}

/// There are four sizes between two powers of two.
std::size_t classBytes(std::size_t bytes) {
    return roundedUp(bytes, std::max(std::bit_floor(bytes) / 4, LibraryHeap::kAlignment));
}

std::size_t classNumber(std::size_t blockBytes) {
    const std::size_t power = std::bit_width(blockBytes) - 1;
    return 4 * power + (blockBytes >> (power - 2) & 3);
}

const BlockHeader& headerOf(const void* pointer) {
    return static_cast<const BlockHeader*>(pointer)[-1];
}

} // namespace

bool LibraryHeap::Range::mapUpTo(std::size_t bytes) {
    if (bytes <= mapped || bytes > kRangeBytes) {
        return bytes <= mapped;
    }
    const std::size_t more = roundedUp(bytes, kGrowthBytes) - mapped;
    const long address =
        kernel(SYS_mmap, begin + mapped, more, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (address != toWord(begin + mapped)) {
        kernel(SYS_munmap, address, more);
        return false;
    }
    mapped += more;
    return true;
}

void LibraryHeap::enable() {
    if (m_enabled || &sanitizerAllocator != nullptr) {
        return;
    }
    m_enabled = true;
    // Free blocks keep their addresses, which the program may need under `ulimit -v`. libc unmaps large ones.
    if (rlimit limit{}; kernel(SYS_prlimit64, 0, RLIMIT_AS, 0, &limit) == 0) {
        m_mostBytes = std::clamp<std::size_t>(limit.rlim_cur / kLimitPerBlock, kGrowthBytes, kRangeBytes);
    }
    const LibraryScope scope;
    // The compiler would assume that these two read no variable.
    void* (*const volatile take)(std::size_t) = std::malloc;
    void (*const volatile give)(void*) = std::free;
    void* sample = take(1);
    m_enabled = owns(sample);
    give(sample);
    // Another thread may hold the lock during a fork.
    pthread_atfork(nullptr, nullptr, [] {
        if (libraryHeap.m_locked.exchange(false)) {
            std::ranges::fill(libraryHeap.m_free, nullptr);
        }
    });
}

void* LibraryHeap::allocate(std::size_t bytes, std::size_t alignment, bool zeroed) {
    if (bytes >= m_mostBytes || alignment >= m_mostBytes) {
        return nullptr;
    }
    alignment = std::max(alignment, kAlignment);
    const std::size_t blockBytes = classBytes(std::max<std::size_t>(bytes, 1) + alignment);
    std::uintptr_t begin = 0;
    {
        const SpinGuard guard(m_locked);
        if (FreeBlock*& first = m_free[classNumber(blockBytes)]; first != nullptr) {
            begin = reinterpret_cast<std::uintptr_t>(first);
            if (first->keptBytes != 0) {
                m_keptBytes -= first->keptBytes;
            }
            first = first->next;
        } else if (range().mapUpTo(range().used + blockBytes)) {
            begin = range().begin + range().used;
            range().used += blockBytes;
            zeroed = false; // fresh pages
        } else {
            return nullptr;
        }
    }
    auto* memory = reinterpret_cast<BlockHeader*>(roundedUp(begin + sizeof(BlockHeader), alignment));
    memory[-1] = {begin, blockBytes};
    return zeroed ? std::memset(memory, 0, bytes) : memory;
}

void LibraryHeap::release(void* pointer) {
    if (reinterpret_cast<std::uintptr_t>(pointer) - range().begin >= kRangeBytes) {
        return; // a block of the live rank, whose address claim() may hand out again
    }
    const BlockHeader block = headerOf(pointer);
    std::size_t kept = block.bytes < kLargeBytes ? 0 : block.bytes;
    if (kept != 0 && m_keptBytes.fetch_add(kept) + kept > kMostKeptBytes) {
        m_keptBytes -= kept;
        kept = 0;
        const int savedErrno = errno;
        const std::uintptr_t page = roundedUp(block.begin, machine::pageBytes());
        // Through libc, where MPI's cache of registered memory sees it.
        madvise(reinterpret_cast<void*>(page),
                (block.begin + block.bytes - page) & ~(machine::pageBytes() - 1), MADV_DONTNEED);
        errno = savedErrno;
    }
    const SpinGuard guard(m_locked);
    FreeBlock*& first = m_free[classNumber(block.bytes)];
    auto* freed = reinterpret_cast<FreeBlock*>(block.begin);
    *freed = {first, kept};
    first = freed;
}

std::size_t LibraryHeap::usableSize(const void* pointer) {
    return headerOf(pointer).begin + headerOf(pointer).bytes - reinterpret_cast<std::uintptr_t>(pointer);
}

void* LibraryHeap::mappingHint(std::size_t bytes) {
    constexpr std::size_t kHugePage = std::size_t{2} << 20;
    const std::size_t offset =
        m_hinted.fetch_add(roundedUp(bytes + machine::pageBytes(), kHugePage)) % kRangeBytes;
    return reinterpret_cast<void*>(kMappingsBegin + (m_replays ? kRangeBytes : 0) + offset);
}

void LibraryHeap::startReplay() {
    if (!m_replays) {
        m_replays = true;
        m_locked = false; // a past process lacks MPI's threads
        m_keptBytes = 0;
        std::ranges::fill(m_free, nullptr);
    }
}

bool LibraryHeap::claim(std::uintptr_t address, std::size_t bytes) {
    const std::size_t offset = address - kLiveBegin;
    return m_enabled && offset < kRangeBytes && bytes < kRangeBytes && m_live.mapUpTo(offset + bytes);
}

} // namespace stopline::preload
