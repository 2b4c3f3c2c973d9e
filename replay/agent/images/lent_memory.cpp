#include "replay/agent/images/lent_memory.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/file_descriptor.h"
#include "gdbmi/base/process/mapping_details.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/agent/images/existing_pages.h"
#include "replay/agent/images/image_error.h"
#include "tracelib/format/logs/data_log.h"

#include <algorithm>
#include <cstring>
#include <fcntl.h>
#include <map>

namespace stopline::agent {

namespace {

/// A smaller mapping is not worth the wait for another rank's writer.
constexpr std::uint64_t kFewestSharedBytes = 4 * LentMemory::kBlockBytes;

/// Odd, or 0 for zeros, which an image leaves out.
std::uint64_t hashOfLentPage(const char* page) {
    const std::size_t bytes = machine::pageBytes();
    const bool isZero = page[0] == 0 && std::memcmp(page, page + 1, bytes - 1) == 0;
    return isZero ? 0 : trace::contentHash(page, bytes) | 1;
}

std::vector<trace::LentRange> readLentRanges(pid_t rank, const trace::PauseControl& control) {
    constexpr std::uint64_t kMostRanges = std::uint64_t{1} << 18;
    if (control.lentCount > kMostRanges) {
        throw ImageError("its shared memory is too fragmented");
    }
    std::vector<trace::LentRange> ranges(control.lentCount);
    const process::ProcessMemory memory(rank, process::ProcessMemory::Access::ReadOnly);
    const std::size_t bytes = std::span(ranges).size_bytes();
    if (memory.readInto(control.lentAddress, {reinterpret_cast<char*>(ranges.data()), bytes}) != bytes) {
        throw ImageError::ofSystem("its memory cannot be opened");
    }
    std::ranges::sort(ranges, {}, &trace::LentRange::begin);
    return ranges;
}

/// When the list is full, its last range grows.
void addChangedPage(std::uint64_t page, trace::PauseControl& control) {
    const std::uint32_t count = control.changedCount;
    if (count == 0 ||
        (control.changed[count - 1].end != page && count < trace::PauseControl::kChangedRanges)) {
        control.changed[control.changedCount++].begin = page;
    }
    control.changed[control.changedCount - 1].end = page + machine::pageBytes();
}

} // namespace

LentMemory::LentMemory(pid_t rank, const trace::PauseControl& control) {
    // The windows of neighbours in one mapping share a page.
    for (const trace::LentRange& lent : readLentRanges(rank, control)) {
        if (!m_parts.empty() && m_parts.back().mapping == lent.mapping &&
            lent.begin <= m_parts.back().range.end) {
            m_parts.back().range.end = std::max(m_parts.back().range.end, lent.end);
        } else {
            m_parts.push_back({.range = {lent.begin, lent.end}, .mapping = lent.mapping});
        }
    }
    for (Part& part : m_parts) {
        part.hashes.resize(part.range.bytes() / machine::pageBytes());
    }
    nameSources(rank);
}

void LentMemory::nameSources(pid_t rank) {
    std::map<std::uint64_t, std::uint64_t> bytesOfMapping;
    for (const Part& part : m_parts) {
        bytesOfMapping[part.mapping] += part.range.bytes();
    }
    std::erase_if(bytesOfMapping, [](const auto& one) { return one.second < kFewestSharedBytes; });
    if (bytesOfMapping.empty()) {
        return;
    }
    const std::vector<process::DetailedMapping> mappings = readDetailedMaps(rank);
    std::map<std::uint64_t, std::string> sources; // the first part names its whole mapping
    for (Part& part : m_parts) {
        const auto found =
            std::ranges::upper_bound(mappings, part.range.begin, {}, &process::DetailedMapping::end);
        if (bytesOfMapping.contains(part.mapping) && found != mappings.end()) {
            const std::uint64_t offset = found->offset + (part.range.begin - found->begin);
            const std::string name = std::to_string(found->device) + '-' + std::to_string(found->inode) +
                                     '-' + std::to_string(offset);
            part.source = sources.try_emplace(part.mapping, name).first->second;
        }
    }
}

const LentMemory::Part* LentMemory::partAt(std::uint64_t address) const {
    const auto found =
        std::ranges::upper_bound(m_parts, address, {}, [](const Part& part) { return part.range.end; });
    return found != m_parts.end() && found->range.begin <= address ? &*found : nullptr;
}

void LentMemory::noteStored(std::uint64_t address, std::string_view pages) {
    const std::uint64_t page = machine::pageBytes();
    const Part* found = partAt(address);
    STOPLINE_ASSERT(found != nullptr && address % page == 0 && pages.size() % page == 0 &&
                        address + pages.size() <= found->range.end,
                    "lent memory is copied in whole pages of one part");
    Part& part = m_parts[std::size_t(found - m_parts.data())];
    for (std::size_t done = 0; done < pages.size(); done += page) {
        part.hashes[(address + done - part.range.begin) / page] = hashOfLentPage(&pages[done]);
    }
}

void LentMemory::publishChanges(const Reader& read, trace::PauseControl& control) const {
    const std::uint64_t page = machine::pageBytes();
    std::string block(kBlockBytes, '\0');
    control.changedCount = 0;
    for (const Part& part : m_parts) {
        for (std::uint64_t address = part.range.begin; address < part.range.end; address += kBlockBytes) {
            const std::size_t wanted = std::min(part.range.end - address, kBlockBytes);
            const std::size_t got = read(address, std::span(block).first(wanted));
            for (std::size_t done = 0; done + page <= got; done += page) {
                if (hashOfLentPage(&block[done]) != part.hashes[(address + done - part.range.begin) / page]) {
                    addChangedPage(address + done, control);
                }
            }
        }
    }
}

} // namespace stopline::agent
