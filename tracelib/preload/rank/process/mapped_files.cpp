#include "tracelib/preload/rank/process/mapped_files.h"

#include "tracelib/preload/base/guarded_access.h"

#include <algorithm>
#include <sys/mman.h>
#include <sys/uio.h>
#include <utility>

namespace stopline::preload {

namespace {

/// The pages after the end of a mapped file cannot be read.
std::uint64_t readableBytesOf(AddressRange range) {
    const long self = kernel(SYS_getpid);
    std::uint64_t readable = 0;
    for (std::uint64_t end = range.bytes / machine::pageBytes(); readable < end;) {
        const std::uint64_t page = (readable + end) / 2;
        if (char byte = 0; peekMemory(self, toWord(range.begin + page * machine::pageBytes()), &byte, 1)) {
            readable = page + 1;
        } else {
            end = page;
        }
    }
    return readable * machine::pageBytes();
}

} // namespace

void MappedFiles::add(AddressRange range, Kind kind) {
    range = range.wholePages();
    remove(range);
    if (range.bytes == 0 || bytes() + range.bytes > kMostBytes) {
        return;
    }
    for (Mapping& mapping : m_mappings) {
        if (std::uint64_t unused = 0; mapping.begin.compare_exchange_strong(unused, range.begin)) {
            mapping.kind = kind;
            m_hasLibraries = m_hasLibraries || kind == Kind::Library;
            m_bytes += range.bytes;
            mapping.bytes = range.bytes;
            return;
        }
    }
}

/// A hole in the middle stays, because only mappings of files are copied.
void MappedFiles::remove(AddressRange range) {
    if (bytes() == 0) {
        return;
    }
    range = range.wholePages();
    for (Mapping& mapping : m_mappings) {
        const AddressRange own{mapping.begin, mapping.bytes};
        if (own.bytes == 0 || range.end() <= own.begin || own.end() <= range.begin) {
            continue;
        }
        const std::uint64_t begin = range.begin <= own.begin ? std::min(range.end(), own.end()) : own.begin;
        const std::uint64_t end =
            range.begin > own.begin && range.end() >= own.end() ? range.begin : own.end();
        m_bytes -= mapping.bytes.exchange(end - begin) - (end - begin);
        mapping.begin = end > begin ? begin : 0;
    }
}

bool MappedFiles::copyAll(bool libraries, LentPages* lent) {
    if (bytes() == 0 || (libraries && !hasLibraries())) {
        return true;
    }
    bool done = true;
    const auto copyOverlaps = [&](const MappedRange& found, std::string_view path) {
        for (const Mapping& mapping : std::span(m_mappings, path.empty() ? 0 : std::size(m_mappings))) {
            const AddressRange own{mapping.begin, mapping.bytes};
            const std::uint64_t begin = std::max(own.begin, found.range.begin);
            const std::uint64_t end = std::min(own.end(), found.range.end());
            if (begin < end && (mapping.kind == Kind::Library) == libraries) {
                done = done && copyPart({begin, end - begin}, found.protection, mapping.kind, lent);
            }
        }
        return done ? 0 : -1;
    };
    return forEachMapping(copyOverlaps) && done;
}

bool MappedFiles::copyPart(AddressRange range, int protection, Kind kind, LentPages* lent) {
    if (kind != Kind::Memory) {
        range.bytes = readableBytesOf(range);
    } else if ((protection & PROT_READ) == 0) {
        range.bytes = 0;
    }
    if (range.bytes == 0) {
        return true;
    }
    auto* const copy = static_cast<std::byte*>(
        m_copies.reserve(m_copyCount + 1) ? mapAside(-1, range.bytes, PROT_READ | PROT_WRITE) : nullptr);
    if (copy == nullptr) {
        return false;
    }
    m_copies[m_copyCount++] = {range, std::uint64_t(toWord(copy)), protection};
    const auto take = [&](AddressRange pages) {
        if (lent != nullptr) {
            return lent->add(pages, range.begin) ? 0 : -1;
        }
        // Another process can shorten the file, and memcpy would then raise SIGBUS.
        const iovec to{copy + (pages.begin - range.begin), pages.bytes};
        const iovec from{fromWord<void*>(toWord(pages.begin)), pages.bytes};
        kernel(SYS_process_vm_readv, kernel(SYS_getpid), &to, 1, &from, 1, 0);
        return 0;
    };
    return kind == Kind::Memory ? forEachTouchedRun(range, take) : take(range) == 0;
}

bool MappedFiles::moveBack(Copy& copy) {
    const std::uint64_t bytes = std::exchange(copy.original.bytes, 0);
    return kernel(SYS_mprotect, copy.address, bytes, copy.protection) == 0 &&
           kernel(SYS_mremap, copy.address, bytes, bytes, MREMAP_MAYMOVE | MREMAP_FIXED,
                  copy.original.begin) > 0;
}

bool MappedFiles::install() {
    const bool done = std::ranges::all_of(copies(), moveBack);
    m_copyCount = 0;
    for (const Mapping& mapping : m_mappings) {
        if (mapping.bytes != 0 && mapping.kind != Kind::Library) {
            remove({mapping.begin, mapping.bytes});
        }
    }
    return done;
}

bool MappedFiles::restoreLibraries() {
    const long self = kernel(SYS_getpid);
    const auto isIntact = [self](const Copy& copy) {
        char page[machine::kSmallestPageBytes];
        for (std::uint64_t done = 0; done < copy.original.bytes; done += sizeof page) {
            if (!peekMemory(self, toWord(copy.original.begin + done), page, sizeof page) ||
                std::memcmp(page, fromWord<const void*>(toWord(copy.address + done)), sizeof page) != 0) {
                return false;
            }
        }
        return true;
    };
    const bool done =
        std::ranges::all_of(copies(), [&](Copy& copy) { return isIntact(copy) || moveBack(copy); });
    discardCopies();
    return done;
}

void MappedFiles::discardCopies() {
    for (const Copy& copy : copies()) {
        kernel(SYS_munmap, copy.address, copy.original.bytes);
    }
    m_copyCount = 0;
}

} // namespace stopline::preload
