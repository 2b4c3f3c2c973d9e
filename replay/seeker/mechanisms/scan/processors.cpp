#include "replay/seeker/mechanisms/scan/processors.h"

#include "gdbmi/base/process/host_facts.h"
#include "gdbmi/base/process/process_tree.h"

#include <sched.h>
#include <unistd.h>

namespace stopline::scan {

namespace {

/// Empty if the host has too many for the set. The kernel then refuses it, and bindings stay.
const cpu_set_t& launchersProcessors() {
    static const cpu_set_t processors = [] {
        cpu_set_t own{};
        cpu_set_t launchers{};
        const pid_t agent = ::getppid();
        ::sched_getaffinity(agent, sizeof own, &own);
        ::sched_getaffinity(process::parentOf(agent), sizeof launchers, &launchers);
        CPU_OR(&own, &own, &launchers);
        return own;
    }();
    return processors;
}

} // namespace

int useLaunchersProcessors() {
    cpu_set_t granted{}; // within the cpuset
    ::sched_setaffinity(0, sizeof granted, &launchersProcessors());
    ::sched_getaffinity(0, sizeof granted, &granted);
    return std::max(CPU_COUNT(&granted), 1);
}

bool hasFreeProcessor() {
    return process::HostTasks::count().runnable - 1 < ::sysconf(_SC_NPROCESSORS_ONLN);
}

std::unique_ptr<seek::Probe> reachOnAnyProcessor(seek::Replays& replays, const seek::Mark& moment) {
    std::unique_ptr<seek::Probe> probe = replays.reach(moment);
    for (const int thread : probe->tracee().allThreads()) {
        ::sched_setaffinity(thread, sizeof(cpu_set_t), &launchersProcessors());
    }
    return probe;
}

} // namespace stopline::scan
