#include "replay/protocol/host/trace_buffer_size.h"

#include "gdbmi/base/process/host_limits.h"
#include "replay/protocol/host/agent_program.h"
#include "tracelib/format/mapping.h"

#include <algorithm>
#include <sys/resource.h>

namespace stopline::agent {

std::uint64_t traceBufferBytesFor(std::uint64_t addressSpace, std::uint64_t memory,
                                  std::uint64_t localRanks) {
    constexpr std::uint64_t kPartOfAddressSpace = 256;
    constexpr std::uint64_t kPartOfMemory = 32;
    const std::uint64_t bytes = std::min(addressSpace / kPartOfAddressSpace,
                                         memory / kPartOfMemory / std::max<std::uint64_t>(localRanks, 1));
    return std::clamp<std::uint64_t>(bytes, trace::kLeastBlockBytes, trace::kDefaultBlockBytes);
}

std::uint64_t defaultTraceBufferBytes() {
    rlimit addressSpace{.rlim_cur = RLIM_INFINITY, .rlim_max = RLIM_INFINITY};
    ::getrlimit(RLIMIT_AS, &addressSpace);
    const std::uint64_t memory =
        std::min(process::HostMemory::read().total, process::slurmMemoryLimit().value_or(UINT64_MAX));
    return traceBufferBytesFor(addressSpace.rlim_cur, memory, std::uint64_t(launcherPlace().localSize));
}

} // namespace stopline::agent
