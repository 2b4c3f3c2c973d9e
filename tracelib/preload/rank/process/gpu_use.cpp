#include "tracelib/preload/rank/process/gpu_use.h"

#include "tracelib/format/control/library_notices.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/readable_memory.h"

#include <algorithm>
#include <cstdio>
#include <fcntl.h>

namespace stopline::preload {

namespace {

bool isGpuDevice(std::string_view path) {
    // Level Zero and ROCm use the render nodes. WSL has one device for all vendors.
    constexpr std::string_view kDevices[] = {"/dev/nvidia", "/dev/nvidiactl",   "/dev/nvidia-uvm",
                                             "/dev/kfd",    "/dev/dri/renderD", "/dev/dxg"};
    while (!path.empty() && path.back() >= '0' && path.back() <= '9') {
        path.remove_suffix(1);
    }
    return std::ranges::any_of(kDevices, [path](std::string_view device) { return path.ends_with(device); });
}

bool isGpuDescriptor(int descriptor) {
    char link[32];
    char target[256];
    std::snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    const long size = kernel(SYS_readlinkat, AT_FDCWD, link, target, sizeof target);
    return size > 0 && isGpuDevice({target, static_cast<std::size_t>(size)});
}

bool hasGpuContext() {
    NumberedEntries descriptors("/proc/self/fd");
    for (int one = descriptors.next(); one >= 0; one = descriptors.next()) {
        if (isGpuDescriptor(one)) {
            return true;
        }
    }
    bool mapped = false;
    forEachMapping([&mapped](const MappedRange&, std::string_view path) {
        mapped = isGpuDevice(path);
        return mapped ? -1 : 0;
    });
    return mapped;
}

} // namespace

bool GpuUse::forbidsFork() {
    if (!m_used.load() && hasGpuContext()) {
        m_used = true;
    }
    return m_used.load();
}

bool GpuUse::examineDescriptor(int descriptor) {
    const bool isGpu = isGpuDescriptor(descriptor);
    if (isGpu) {
        m_used = true;
    }
    return isGpu;
}

/// CUDA and ROCm reserve the addresses of device memory in the process. Level Zero's lie outside it.
bool GpuUse::examineBuffer(Word begin) {
    constexpr std::uint64_t kNullPages = 64 << 10;
    const auto address = static_cast<std::uint64_t>(begin);
    const bool onDevice = address >= kNullPages && !ReadableMemory::hasNow(begin) &&
                          (m_used.load() || isMapped({address, 1}) || forbidsFork());
    if (onDevice) {
        noteDeviceMemory();
    }
    return onDevice;
}

void GpuUse::noteDeviceMemory() {
    m_used = true;
    trace::LibraryNotices::of(*rank.header).deviceMemory = trace::LibraryNotices::kRaised;
}

} // namespace stopline::preload
