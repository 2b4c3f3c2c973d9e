#include "tracelib/preload/rank/process/mapped_files.h"

#include <algorithm>
#include <sys/mman.h>
#include <sys/uio.h>

namespace stopline::preload {

void MappedFiles::add(AddressRange range, int protection) {
    range = range.wholePages();
    remove(range);
    if (bytes() + range.bytes > kMostBytes) {
        return;
    }
    for (Mapping& mapping : m_mappings) {
        if (std::uint64_t unused = 0; mapping.begin.compare_exchange_strong(unused, range.begin)) {
            mapping.protection = protection;
            m_bytes += range.bytes;
            mapping.bytes = range.bytes;
            return;
        }
    }
}

void MappedFiles::remove(AddressRange range) {
    if (bytes() == 0) {
        return;
    }
    for (Mapping& mapping : m_mappings) {
        const AddressRange own{mapping.begin, mapping.bytes};
        if (own.bytes != 0 && own.begin < range.end() && range.begin < own.end()) {
            m_bytes -= mapping.bytes.exchange(0);
            mapping.begin = 0;
        }
    }
}

bool MappedFiles::copy() {
    for (Mapping& mapping : m_mappings) {
        const std::uint64_t size = mapping.bytes;
        if (size == 0) {
            continue;
        }
        const iovec to{mapAside(-1, size, PROT_READ | PROT_WRITE), size};
        if (to.iov_base == nullptr) {
            return false;
        }
        // The kernel stops at the end of the file, where memcpy would raise SIGBUS.
        const iovec from{fromWord<void*>(toWord(mapping.begin.load())), size};
        const long copied = kernel(SYS_process_vm_readv, kernel(SYS_getpid), &to, 1, &from, 1, 0);
        mapping.copy = {reinterpret_cast<std::uint64_t>(to.iov_base),
                        static_cast<std::uint64_t>(std::max(copied, 0L))};
        kernel(SYS_munmap, mapping.copy.end(), size - mapping.copy.bytes);
    }
    return true;
}

bool MappedFiles::install() {
    bool done = true;
    for (Mapping& mapping : m_mappings) {
        if (const AddressRange copy = mapping.copy; copy.bytes != 0) {
            done = done && kernel(SYS_mprotect, copy.begin, copy.bytes, mapping.protection) == 0 &&
                   kernel(SYS_mremap, copy.begin, copy.bytes, copy.bytes, MREMAP_MAYMOVE | MREMAP_FIXED,
                          mapping.begin.load()) > 0;
        }
        mapping.copy = {};
    }
    remove({0, UINT64_MAX});
    return done;
}

void MappedFiles::discardCopies() {
    for (Mapping& mapping : m_mappings) {
        if (mapping.copy.bytes != 0) {
            kernel(SYS_munmap, mapping.copy.begin, mapping.copy.bytes);
        }
        mapping.copy = {};
    }
}

} // namespace stopline::preload
