#include "tracelib/preload/features/sent/heap.h"

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/features/order/forced.h"
#include "tracelib/preload/features/order/ordering.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/features/sent/sent.h"
#include "tracelib/preload/logs/values/values.h"

#include <cerrno>
#include <cstring>
#include <ctime>
#include <dlfcn.h>
#include <gnu/libc-version.h>

namespace stopline::preload {

using trace::ValueKind;

namespace {

/// Processor time that it may take to ask: malloc goes through all that is free. Longer, and it is asked no
/// more.
constexpr TimeNs kLongest = 1'000'000;

TimeNs processorTime() {
    timespec time{};
    realClock(CLOCK_THREAD_CPUTIME_ID, &time);
    return time.tv_sec * 1'000'000'000 + time.tv_nsec;
}

/// The same for all that is in one file, null for what is in none.
const void* fileOf(const void* address) {
    Dl_info info{};
    return address != nullptr && dladdr(address, &info) != 0 ? info.dli_fbase : nullptr;
}

/// This library has a malloc of its own, which passes the program's requests on to the next one.
bool mallocIsLibcs() {
    const void* libc = fileOf(ownSymbol(RTLD_DEFAULT, "gnu_get_libc_version"));
    const void* allocator = fileOf(ownSymbol(RTLD_DEFAULT, "malloc"));
    if (allocator == fileOf(&sent)) {
        allocator = fileOf(ownSymbol(RTLD_NEXT, "malloc"));
    }
    return libc != nullptr && allocator == libc && fileOf(ownSymbol(RTLD_DEFAULT, "mallinfo")) == libc;
}

/// The layout of mallinfo2, and with int that of mallinfo, which is all that glibc has before version 2.33.
template <typename Count>
struct MallocInfo {
    Count arena, ordblks, smblks, hblks, hblkhd, usmblks, fsmblks, uordblks, fordblks, keepcost;
};

template <typename Count>
std::uint64_t hashOfHeap(void* mallocInfo) {
    const MallocInfo<Count> state = reinterpret_cast<MallocInfo<Count> (*)()>(mallocInfo)();
    const std::uint64_t words[] = {state.arena,   state.keepcost, state.uordblks, state.fordblks,
                                   state.ordblks, state.fsmblks,  state.hblkhd};
    return trace::hashBytes(reinterpret_cast<const std::byte*>(words), sizeof words);
}

std::uint64_t hashOfHeap() {
    return strverscmp(gnu_get_libc_version(), "2.33") >= 0 ? hashOfHeap<std::size_t>(STOPLINE_NEXT_CACHE("mallinfo2").get())
                                                           : hashOfHeap<unsigned>(STOPLINE_NEXT_CACHE("mallinfo").get());
}

/// Allocated, as far as can be told: stacks lie above what is mapped, and that above the heap.
bool isAllocated(const void* buffer) {
    constexpr std::uintptr_t kPage = machine::kSmallestPageBytes;
    const auto address = reinterpret_cast<std::uintptr_t>(buffer);
    return address >= kPage && address < reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0)) &&
           fileOf(buffer) == nullptr;
}

} // namespace

void Heap::look(std::uint64_t event) {
    if (thread.ordinal != 0) {
        return;
    }
    if (ordering.forced.severalThreads() || !valueLog.noting) {
        m_next.store(kNever, std::memory_order_relaxed);
        return;
    }
    const int savedErrno = errno;
    if (m_next.load(std::memory_order_relaxed) == kFirst) {
        noteFinding(ValueKind::Base,
                    static_cast<std::int64_t>(rank.header->libraryBase.load(std::memory_order_relaxed)));
    }
    m_next.store(event + (event < kShare ? 1 : event / kShare), std::memory_order_relaxed);
    if (valueLog.hashesSent) { // malloc follows its lists, and ends the program if that has damaged them: only whoever checks data wants that
        noteState();
    }
    errno = savedErrno;
    m_tries.store(kMostTries, std::memory_order_relaxed);
}

/// How large the heap and the free rest at its end are, and how much is in use and free in how many pieces:
/// where that is the same, malloc mostly gives the same, and where it is not, it mostly does not.
void Heap::noteState() {
    if (m_source == Source::Unknown) {
        m_source = mallocIsLibcs() ? Source::Libc : Source::Other;
    }
    if (m_source != Source::Libc) {
        return;
    }
    const TimeNs begin = processorTime();
    const std::uint64_t state = hashOfHeap();
    if (processorTime() - begin > kLongest) {
        m_source = Source::Other;
    }
    noteFinding(ValueKind::Heap, static_cast<std::int64_t>(state));
}

void Heap::seeNow(const void* buffer) {
    if (thread.ordinal != 0) {
        return;
    }
    const int savedErrno = errno;
    if (isAllocated(buffer)) {
        noteFinding(ValueKind::Buffer, static_cast<std::int64_t>(reinterpret_cast<std::uintptr_t>(buffer)));
        m_tries.store(0, std::memory_order_relaxed);
    } else {
        m_tries.store(m_tries.load(std::memory_order_relaxed) - 1, std::memory_order_relaxed);
    }
    errno = savedErrno;
}

} // namespace stopline::preload
