#include "tracelib/preload/rank/process/gpu_use.h"

#include "tracelib/format/control/library_notices.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/readable_memory.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <sys/mman.h>

namespace stopline::preload {

namespace {

enum class GpuSetting : std::uint8_t { Unread, Detect, Unused, Used };
enum class GpuDevice : std::uint8_t { None, Nvidia, Other };

/// Reads the environment only once, because later checkpoints can interrupt a setenv.
GpuSetting gpuSetting() {
    static constinit std::atomic<GpuSetting> setting{GpuSetting::Unread};
    if (setting.load() == GpuSetting::Unread) {
        const char* text = std::getenv("STOPLINE_USES_GPU");
        const std::string_view value = text != nullptr ? text : "";
        if (value == "0") {
            setting = GpuSetting::Unused;
        } else if (value == "1") {
            setting = GpuSetting::Used;
        } else {
            setting = GpuSetting::Detect;
        }
    }
    return setting.load();
}

GpuDevice gpuDeviceAt(std::string_view path) {
    constexpr std::string_view kNvidia[] = {"/dev/nvidia", "/dev/nvidiactl", "/dev/nvidia-uvm"};
    // Level Zero and ROCm use the render nodes. WSL has one device for all vendors.
    constexpr std::string_view kOthers[] = {"/dev/kfd", "/dev/dri/renderD", "/dev/dxg"};
    while (!path.empty() && path.back() >= '0' && path.back() <= '9') {
        path.remove_suffix(1);
    }
    const auto matches = [path](std::string_view device) { return path.ends_with(device); };
    if (std::ranges::any_of(kNvidia, matches)) {
        return GpuDevice::Nvidia;
    }
    return std::ranges::any_of(kOthers, matches) ? GpuDevice::Other : GpuDevice::None;
}

GpuDevice gpuDeviceOf(int descriptor) {
    char link[32];
    char target[256];
    std::snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    const long size = kernel(SYS_readlinkat, AT_FDCWD, link, target, sizeof target);
    return size > 0 ? gpuDeviceAt({target, static_cast<std::size_t>(size)}) : GpuDevice::None;
}

/// UCX calls cuInit in every process on a GPU node. That opens NVIDIA's devices and maps a few registers
/// write-only. A context adds the buffers of its channels, which are mapped for reading and writing.
bool hasGpuContext() {
    if (gpuSetting() != GpuSetting::Detect) {
        return gpuSetting() == GpuSetting::Used;
    }
    NumberedEntries descriptors("/proc/self/fd");
    for (int one = descriptors.next(); one >= 0; one = descriptors.next()) {
        if (gpuDeviceOf(one) == GpuDevice::Other) {
            return true;
        }
    }
    bool mapped = false;
    forEachMapping([&mapped](const MappedRange& mapping, std::string_view path) {
        const GpuDevice device = gpuDeviceAt(path);
        const bool isBuffer = mapping.writable && (mapping.protection & PROT_READ) != 0;
        mapped = device == GpuDevice::Other || (device == GpuDevice::Nvidia && isBuffer);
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
    const bool isGpu = gpuSetting() != GpuSetting::Unused && gpuDeviceOf(descriptor) != GpuDevice::None;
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
