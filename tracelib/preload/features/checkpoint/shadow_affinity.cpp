#include "tracelib/preload/features/checkpoint/shadow_affinity.h"

#include "tracelib/preload/base/kernel.h"

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <sched.h>

namespace stopline::preload {

namespace {

constinit cpu_set_t ranksProcessors{};
constinit cpu_set_t shadowsProcessors{};
constinit long processorMaskBytes = 0; ///< 0: the binding is the rank's

long parentOfProcess(long pid) {
    char path[64];
    char status[1024];
    std::snprintf(path, sizeof path, "/proc/%ld/status", pid);
    readText(path, status, sizeof status);
    const char* line = std::strstr(status, "\nPPid:");
    return line != nullptr ? std::strtol(line + std::strlen("\nPPid:"), nullptr, 10) : -1;
}

} // namespace

bool allowLaunchersProcessors(long pid, long agent) {
    cpu_set_t own{};
    cpu_set_t wider{};
    if (kernel(SYS_sched_getaffinity, pid, sizeof own, &own) < 0 ||
        kernel(SYS_sched_getaffinity, parentOfProcess(agent), sizeof wider, &wider) < 0) {
        return false;
    }
    CPU_OR(&wider, &wider, &own);
    return kernel(SYS_sched_setaffinity, pid, sizeof wider, &wider) == 0;
}

void leaveRanksProcessors(long agent) {
    if (processorMaskBytes == 0 &&
        kernel(SYS_sched_getaffinity, 0, sizeof(cpu_set_t), &ranksProcessors) >= 0 &&
        allowLaunchersProcessors(0, agent)) {
        processorMaskBytes =
            kernel(SYS_sched_getaffinity, 0, sizeof(cpu_set_t), &shadowsProcessors); // within the cpuset
    }
}

void showRanksProcessors(void* mask, std::size_t bytes) {
    if (toWord(bytes) <= processorMaskBytes && std::memcmp(mask, &shadowsProcessors, bytes) == 0) {
        std::memcpy(mask, &ranksProcessors, bytes);
    }
}

} // namespace stopline::preload
