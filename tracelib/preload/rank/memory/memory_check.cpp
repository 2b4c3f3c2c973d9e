#include "tracelib/preload/rank/memory/memory_check.h"

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/rank/memory/memory_area.h"

#include <algorithm>
#include <cstdio>
#include <sys/mman.h>

namespace stopline::preload {

constinit MemoryCheck memoryCheck{};

namespace {

/// Returns 0 or an errno.
int reserveAt(std::uintptr_t address, std::size_t bytes, int protection) {
    const long mapped =
        kernel(SYS_mmap, address, bytes, protection, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    kernel(SYS_madvise, mapped, bytes, MADV_NOHUGEPAGE);
    if (mapped == toWord(address)) {
        return 0;
    }
    return mapped < 0 ? static_cast<int>(-mapped) : EEXIST;
}

std::uint64_t addressOf(const auto* pointer) {
    return reinterpret_cast<std::uint64_t>(pointer);
}

} // namespace

void MemoryCheck::describe() {
    constexpr std::uint8_t kString = trace::CheckedFunction::kString;
    constexpr std::uint8_t kOneByte = trace::CheckedFunction::kOneByte;
    const auto libc = [](const char* name) { return addressOf(lookUpNext(name)); };
    // libc's functions read whole vectors around their data, so only their arguments can be judged.
    const trace::CheckedFunction functions[] = {
        {libc("memcpy"), {2}, 1, 3},          {libc("memmove"), {2}, 1, 3},
        {libc("mempcpy"), {2}, 1, 3},         {libc("memset"), {}, 1, 3},
        {libc("memcmp"), {1, 2}, 0, 3},       {libc("strlen"), {1}, 0, kString},
        {libc("strcpy"), {2}, 0, kString},    {libc("stpcpy"), {2}, 0, kString},
        {libc("strcat"), {1, 2}, 0, kString}, {libc("strcmp"), {1, 2}, 0, kOneByte},
        {libc("strchr"), {1}, 0, kOneByte},   {reinterpret_cast<std::uint64_t>(&readsRange), {1}, 0, 2},
    };
    static_assert(sizeof functions <= sizeof m_control.functions);
    std::ranges::copy(functions, m_control.functions);
    const Word threadPointer = toWord(__builtin_thread_pointer());
    m_control.threadOffset = toWord(&memoryThread) - threadPointer;
    m_control.slotOffset = toWord(&thread.slot) - threadPointer;
    m_control.checkRange[0] = reinterpret_cast<std::uint64_t>(&stoplineCheckRange);
    m_control.checkRange[1] = reinterpret_cast<std::uint64_t>(&stoplineCheckRangeKeepingFlags);
    m_control.exemptCalls[0] = addressOf(stoplineSystemCallReturn);
    m_control.exemptCalls[1] = addressOf(stoplineUnfilteredReturn);
    m_control.loadLibrary = libc("dlopen");
    m_control.unloadLibrary = libc("dlclose");
}

void MemoryCheck::startIfWanted(trace::ProbeControl& probe) {
    if (m_control.wanted == 0) {
        return;
    }
    const LibraryScope scope;
    describe();
    constexpr int kData = PROT_READ | PROT_WRITE;
    m_control.error =
        std::max({reserveAt(machine::kShadowBegin, machine::kShadowBytes, kData),
                  reserveAt(machine::kMemoryAreaBegin, sizeof(trace::MemoryArea), kData),
                  reserveAt(machine::kCodeCacheBegin, machine::kCodeCacheBytes, PROT_READ | PROT_EXEC)});
    m_control.sites = 1;
    probe.trap = trace::ProbeTrap::Memory;
    machine::trap();
    m_on.store(*static_cast<volatile std::uint32_t*>(&m_control.wanted) != 0, std::memory_order_release);
}

void MemoryCheck::checkNotFreed(const void* buffer) {
    const std::uint64_t address = addressOf(buffer);
    if (address >> machine::kAddressBits == 0 &&
        *fromWord<const trace::Shadow*>(toWord(trace::shadowOf(address))) == trace::Shadow::Freed) {
        checkRead({static_cast<const std::byte*>(buffer), 1});
    }
}

void MemoryCheck::flushFiles() const {
    if (!isOn()) {
        return;
    }
    std::fflush(nullptr);
    if (void* flushUnits = ownSymbol(RTLD_DEFAULT, "_gfortran_flush_i4")) {
        reinterpret_cast<void (*)(const int*)>(flushUnits)(nullptr);
    }
}

} // namespace stopline::preload
