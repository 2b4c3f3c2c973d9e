#include "tracelib/preload/rank/memory/unset_fill.h"

#include "tracelib/format/control/memory_control.h"
#include "tracelib/preload/base/kernel.h"

#include <algorithm>
#include <cstring>
#include <span>
#include <sys/mman.h>

namespace stopline::preload {

namespace {

constexpr std::size_t kFillUnit = std::size_t{2} << 20;

/// Empty for a small range.
std::span<std::byte> mappedPartOf(std::byte* begin, std::size_t bytes) {
    constexpr std::size_t kLeastMapped = std::size_t{64} << 20;
    const std::size_t head = -reinterpret_cast<std::uintptr_t>(begin) % kFillUnit;
    return bytes < kLeastMapped ? std::span(begin, begin)
                                : std::span(begin + head, (bytes - head) / kFillUnit * kFillUnit);
}

bool mapOver(std::span<std::byte> range, int flags, long file) {
    return kernel(SYS_mmap, range.data(), range.size(), PROT_READ | PROT_WRITE,
                  flags | MAP_FIXED | MAP_NORESERVE, file, 0) == reinterpret_cast<long>(range.data());
}

/// Returns the number of bytes that have got the pattern.
std::size_t mapPattern(std::span<std::byte> range) {
    constexpr std::size_t kMostMappings = 256;
    const std::size_t piece = (range.size() / kMostMappings / kFillUnit + 1) * kFillUnit;
    const long file = range.empty() ? -1 : kernel(SYS_memfd_create, "stopline-unset", MFD_CLOEXEC);
    if (file < 0) {
        return 0;
    }
    std::size_t done = 0;
    std::memset(range.data(), trace::kUnsetByte, piece);
    if (kernel(SYS_write, file, range.data(), piece) == long(piece)) {
        while (done < range.size() &&
               mapOver(range.subspan(done, std::min(piece, range.size() - done)), MAP_PRIVATE, file)) {
            done = std::min(done + piece, range.size());
        }
    }
    kernel(SYS_close, file);
    return done;
}

} // namespace

void fillUnset(std::byte* begin, std::size_t bytes) {
    const std::span<std::byte> mapped = mappedPartOf(begin, bytes);
    std::fill(begin, mapped.data(), std::byte{trace::kUnsetByte});
    std::fill(mapped.data() + mapPattern(mapped), begin + bytes, std::byte{trace::kUnsetByte});
}

/// An allocator may expect zeros in pages that it has discarded.
void dropUnsetFill(std::byte* begin, std::size_t bytes) {
    if (const std::span<std::byte> mapped = mappedPartOf(begin, bytes); !mapped.empty()) {
        mapOver(mapped, MAP_PRIVATE | MAP_ANONYMOUS, -1);
    }
}

} // namespace stopline::preload
