#include "gdbmi/base/process/process_memory.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_maps.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

namespace stopline::process {

ProcessMemory::ProcessMemory(pid_t pid, Access access)
    : m_pid(pid), m_file(::open((folderOf(pid) + "/mem").c_str(),
                                (access == Access::ReadOnly ? O_RDONLY : O_RDWR) | O_CLOEXEC)) {}

std::string ProcessMemory::read(std::uint64_t address, std::uint64_t size) const {
    std::string bytes(size, '\0');
    bytes.resize(readInto(address, bytes));
    return bytes;
}

std::size_t ProcessMemory::readInto(std::uint64_t address, std::span<char> bytes) const {
    const ssize_t got = ::pread(m_file.get(), bytes.data(), bytes.size(), static_cast<off_t>(address));
    return static_cast<std::size_t>(std::max<ssize_t>(got, 0));
}

std::size_t ProcessMemory::readQuickly(std::uint64_t address, std::span<char> bytes) const {
    return readDirectly(m_pid, address, bytes.data(), bytes.size()) ? bytes.size() : readInto(address, bytes);
}

std::uint64_t ProcessMemory::word(std::uint64_t address, std::uint64_t size) const {
    std::uint64_t value = 0;
    return ::pread(m_file.get(), &value, std::min(size, sizeof value), static_cast<off_t>(address)) > 0
               ? value
               : 0;
}

bool ProcessMemory::write(std::uint64_t address, std::string_view bytes) const {
    return ::pwrite(m_file.get(), bytes.data(), bytes.size(), static_cast<off_t>(address)) ==
           std::ssize(bytes);
}

std::vector<ProcessMemory::Region> ProcessMemory::regions() const {
    std::vector<Region> all;
    for (const Mapping& mapping : mapsOf(m_pid)) {
        // The kernel can merge .bss with a neighbour that malloc has mapped, so it counts as heap.
        if (mapping.writable && !mapping.shared) {
            Region::Kind kind = Region::Kind::Heap;
            if (mapping.path == "[stack]") {
                kind = Region::Kind::Stack;
            } else if (mapping.isFile()) {
                kind = Region::Kind::Static;
            }
            all.push_back({mapping.begin, mapping.end, kind});
        }
    }
    return all;
}

bool readDirectly(pid_t pid, std::uint64_t address, void* to, std::size_t size) {
    const iovec local{to, size};
    const iovec remote{reinterpret_cast<void*>(address), size};
    return ::process_vm_readv(pid, &local, 1, &remote, 1, 0) == static_cast<ssize_t>(size);
}

bool writeDirectly(pid_t pid, std::uint64_t address, std::string_view bytes) {
    const iovec local{const_cast<char*>(bytes.data()), bytes.size()};
    const iovec remote{reinterpret_cast<void*>(address), bytes.size()};
    return ::process_vm_writev(pid, &local, 1, &remote, 1, 0) == std::ssize(bytes);
}

PageMap::PageMap(pid_t pid) : m_file(::open((folderOf(pid) + "/pagemap").c_str(), O_RDONLY | O_CLOEXEC)) {}

bool PageMap::read(std::uint64_t address, std::span<PageState> pages) const {
    const auto offset = static_cast<off_t>(address / machine::pageBytes() * sizeof(PageState));
    return ::pread(m_file.get(), pages.data(), pages.size_bytes(), offset) ==
           static_cast<ssize_t>(pages.size_bytes());
}

} // namespace stopline::process
