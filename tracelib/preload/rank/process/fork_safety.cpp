#include "tracelib/preload/rank/process/fork_safety.h"

#include "tracelib/format/control/verbs_fork.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/own_lookup.h"

#include <cstdio>
#include <cstring>
#include <sys/mman.h>
#include <sys/utsname.h>

namespace stopline::preload {

using trace::ForkHazard;

namespace {

bool hasVerbsDeviceOpen() {
    NumberedEntries list("/proc/self/fd");
    for (int number = list.next(); number >= 0; number = list.next()) {
        char name[16];
        char target[256] = {};
        std::snprintf(name, sizeof name, "%d", number);
        kernel(SYS_readlinkat, list.descriptor(), name, target, sizeof target - 1);
        if (std::strstr(target, "/infiniband/uverbs") != nullptr) {
            return true;
        }
    }
    return false;
}

bool hasPinnedPages() {
    char status[4096];
    readText("/proc/self/status", status, sizeof status);
    const char* line = std::strstr(status, "VmPin:");
    return line != nullptr && std::strtoull(line + std::strlen("VmPin:"), nullptr, 10) != 0;
}

} // namespace

bool kernelCopiesPinnedPages() {
    utsname system{};
    kernel(SYS_uname, &system);
    return strverscmp(system.release, "5.13") >= 0;
}

void ForkSafety::afterMpiInit() {
    if (trace::shadowCheckpointsRequested()) {
        note(ForkHazard::Requested);
    } else if (!hasVerbsDeviceOpen()) {
        m_pinningIsUnsafe = !kernelCopiesPinnedPages(); // another driver, or a device that is opened later
    } else if (const KeepLoaderError keep; !trace::verbsCopyOnFork(RTLD_NOLOAD)) {
        note(ForkHazard::PinnedMemory);
    }
}

void ForkSafety::noteExcluded(std::uintptr_t address) {
    if (LibraryHeap::isMappingOfMpi(address)) {
        m_excludesMpiMapping = true;
    } else {
        note(ForkHazard::ExcludedMemory);
    }
}

void ForkSafety::noteLent(std::uintptr_t address) {
    if (LibraryHeap::isMappingOfMpi(address)) {
        m_usesMpiMapping = true;
    }
}

ForkHazard ForkSafety::hazard() {
    if (m_hazard.load() == ForkHazard::None && m_excludesMpiMapping && m_usesMpiMapping) {
        note(ForkHazard::ExcludedMemory);
    }
    if (m_hazard.load() == ForkHazard::None && m_pinningIsUnsafe && hasPinnedPages()) {
        note(ForkHazard::PinnedMemory);
    }
    return m_hazard.load();
}

} // namespace stopline::preload
