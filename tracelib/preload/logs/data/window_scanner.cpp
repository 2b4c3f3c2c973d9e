#include "tracelib/preload/logs/data/window_scanner.h"

#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>
#include <bit>
#include <ctime>

namespace stopline::preload {

using trace::WindowRegion;

namespace {

/// Regions up to this size are scanned at every occasion.
constexpr std::uint64_t kSmallRegion = 64 << 10;
/// Scans of large regions may take this long before they are limited to a share of the time.
constexpr TimeNs kScanAllowance = 1'000'000'000;
constexpr TimeNs kRunPerScan[] = {2, 8};
constexpr std::uint64_t kScansOfConstant = 8;
constexpr std::uint64_t kMarkedHash = 2;

/// Odd, or 0.
std::uint64_t blockHash(const std::byte* bytes, std::uint64_t size) {
    const bool zeros = bytes[0] == std::byte{0} && std::memcmp(bytes, bytes + 1, size - 1) == 0;
    return zeros ? 0 : trace::contentHash(bytes, size) | 1;
}

} // namespace

bool WindowScanner::watch(const WindowRegion& region, bool zeroed) {
    const std::uint32_t slot = dataLog.windows.slotOf(region);
    if (region.bytes == 0) {
        return true;
    }
    const auto size =
        std::clamp<std::uint64_t>(std::bit_ceil(region.bytes / 64), 128, machine::kSmallestPageBytes);
    const std::uint64_t count = (region.bytes + size - 1) / size;
    auto* hashes =
        static_cast<std::uint64_t*>(mapAside(-1, count * sizeof(std::uint64_t), PROT_READ | PROT_WRITE));
    if (hashes == nullptr || !m_blocks.reserve(slot + 1)) {
        return false;
    }
    std::fill_n(hashes, zeroed ? 0 : count, kMarkedHash);
    m_blocks[slot] = {hashes, count, size};
    m_bytes += region.bytes;
    return true;
}

void WindowScanner::forget(const WindowRegion& region) {
    if (const std::uint32_t slot = dataLog.windows.slotOf(region);
        slot < m_blocks.capacity() && m_blocks[slot].hashes != nullptr) {
        kernel(SYS_munmap, m_blocks[slot].hashes, m_blocks[slot].count * sizeof(std::uint64_t));
        m_blocks[slot] = {};
        m_bytes -= region.bytes;
    }
}

std::uint64_t WindowScanner::scanAll(bool large, WindowOutput* output) {
    std::uint64_t bytes = 0;
    for (const WindowRegion& region : dataLog.windows.slots()) {
        const std::uint32_t slot = dataLog.windows.slotOf(region);
        if ((region.bytes > kSmallRegion) == large && slot < m_blocks.capacity() &&
            m_blocks[slot].count > 0) {
            scanRegion(region, output);
            bytes += region.bytes;
        }
    }
    return bytes;
}

void WindowScanner::markChanged(AddressRange pages) {
    for (const WindowRegion& region : dataLog.windows.slots()) {
        const std::uint32_t slot = dataLog.windows.slotOf(region);
        const Blocks blocks = slot < m_blocks.capacity() ? m_blocks[slot] : Blocks{};
        const std::uint64_t begin = std::max(pages.begin, region.address);
        const std::uint64_t end = std::min(pages.end(), region.address + region.bytes);
        if (blocks.count == 0 || begin >= end) {
            continue;
        }
        forEachTouchedRun({begin, end - begin}, [&](AddressRange run) {
            const std::uint64_t first = (std::max(run.begin, begin) - region.address) / blocks.size;
            const std::uint64_t last = (std::min(run.end(), end) - 1 - region.address) / blocks.size;
            std::fill(blocks.hashes + first, blocks.hashes + last + 1, kMarkedHash);
            return 0;
        });
    }
}

void WindowScanner::log(Urgency urgency, WindowOutput& output) {
    if (idle() || scanAll(false, &output) == m_bytes || urgency == Urgency::FailedPoll) {
        return;
    }
    EffectList& record = output.record();
    const auto kind = static_cast<std::size_t>(urgency);
    const TimeNs begin = kernelTime(CLOCK_THREAD_CPUTIME_ID);
    if (m_paidUntil[kind] > begin + kScanAllowance * kRunPerScan[kind]) {
        const bool isConstant = m_equalScans >= kScansOfConstant;
        m_hasDeferred = m_hasDeferred || isConstant;
        record.add(isConstant ? EffectKind::ScanDeferred : EffectKind::ScanSkipped, 0, 0,
                   urgency == Urgency::Barrier ? 1 : 0);
        return;
    }
    const std::size_t before = record.bytes().size();
    scanAll(true, &output);
    m_equalScans = record.bytes().size() == before ? m_equalScans + 1 : 0;
    if (std::exchange(m_hasDeferred, false)) {
        record.add(EffectKind::ScanResumed, 0, 0, m_equalScans == 0 ? 1 : 0);
    }
    m_paidUntil[kind] = std::max(m_paidUntil[kind], begin) +
                        (kernelTime(CLOCK_THREAD_CPUTIME_ID) - begin) * kRunPerScan[kind];
}

void WindowScanner::scanRegion(const WindowRegion& region, WindowOutput* output) {
    const std::uint32_t slot = dataLog.windows.slotOf(region);
    const Blocks blocks = slot < m_blocks.capacity() ? m_blocks[slot] : Blocks{};
    if (blocks.count == 0 || !canRead(region)) {
        return;
    }
    UntouchedPages untouched({region.address, region.bytes});
    const bool mayBeSparse = region.ownedByMpi() && region.bytes > kSmallRegion;
    const auto sizeOf = [&](std::uint64_t i) {
        return std::min(blocks.size, region.bytes - i * blocks.size);
    };
    const auto changed = [&](std::uint64_t i) {
        const std::uint64_t address = region.address + i * blocks.size;
        if (mayBeSparse && blocks.hashes[i] == 0 && untouched.contains(address) &&
            untouched.contains(address + sizeOf(i) - 1)) {
            return false;
        }
        return blocks.hashes[i] == kMarkedHash ||
               blocks.hashes[i] != blockHash(fromWord<const std::byte*>(toWord(address)), sizeOf(i));
    };
    for (std::uint64_t next = 0; next < blocks.count;) {
        const std::uint64_t first = next++;
        if (!changed(first)) {
            continue;
        }
        if (output == nullptr) {
            blocks.hashes[first] = kMarkedHash;
            continue;
        }
        while (next < blocks.count && toWord((next - first) * blocks.size) < WindowOutput::kMostBytes &&
               changed(next)) {
            ++next;
        }
        const std::uint64_t offset = first * blocks.size;
        const auto copy = output->copy(
            region, {toWord(offset), toWord(std::min(next * blocks.size, region.bytes) - offset), 1, 0});
        for (std::uint64_t i = first; i < next; ++i) {
            blocks.hashes[i] = blockHash(&copy[(i - first) * blocks.size], sizeOf(i));
        }
        output->log(EffectKind::WindowChanged);
    }
}

} // namespace stopline::preload
