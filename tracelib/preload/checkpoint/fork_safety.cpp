#include "tracelib/preload/checkpoint/fork_safety.h"

#include "tracelib/format/control/verbs_fork.h"
#include "tracelib/preload/checkpoint/replay_layer.h"
#include "tracelib/preload/interpose.h"

#include <cstdio>
#include <cstring>
#include <sys/mman.h>
#include <sys/utsname.h>

namespace stopline::preload {

using trace::ForkHazard;

constinit ForkSafety forkSafety{};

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

bool kernelCopiesPinnedPages() {
    utsname system{};
    kernel(SYS_uname, &system);
    return strverscmp(system.release, "5.13") >= 0;
}

bool hasPinnedPages() {
    char status[4096];
    readText("/proc/self/status", status, sizeof status);
    const char* line = std::strstr(status, "VmPin:");
    return line != nullptr && std::strtoull(line + std::strlen("VmPin:"), nullptr, 10) != 0;
}

} // namespace

void ForkSafety::afterMpiInit() {
    if (trace::shadowCheckpointsRequested()) {
        note(ForkHazard::Requested);
    } else if (!hasVerbsDeviceOpen()) {
        m_pinningIsUnsafe = !kernelCopiesPinnedPages(); // another driver, or a device that is opened later
    } else if (!trace::verbsCopyOnFork(RTLD_NOLOAD)) {
        note(ForkHazard::PinnedMemory);
    }
}

ForkHazard ForkSafety::hazard() {
    if (m_hazard.load() == ForkHazard::None && m_pinningIsUnsafe && hasPinnedPages()) {
        note(ForkHazard::PinnedMemory);
    }
    return m_hazard.load();
}

} // namespace stopline::preload

STOPLINE_EXPORT int madvise(void* address, std::size_t bytes, int advice) noexcept {
    using namespace stopline::preload;
    if (advice == MADV_DONTFORK && replayLayer.replays()) {
        return 0; // no adapter uses this memory, and the checkpoints of the replay need it
    }
    if (advice == MADV_DONTFORK) {
        forkSafety.note(ForkHazard::ExcludedMemory);
    }
    return STOPLINE_NEXT(madvise)(address, bytes, advice);
}
