#include "replay/seeker/mechanisms/probe/process_memory.h"

#include "gdbmi/base/process/process_maps.h"

#include <fcntl.h>
#include <fstream>
#include <iterator>
#include <unistd.h>

namespace stopline::seek {

ProcessMemory::ProcessMemory(int pid)
    : m_pid(pid), m_file(::open(("/proc/" + std::to_string(pid) + "/mem").c_str(), O_RDWR | O_CLOEXEC)) {}

ProcessMemory::~ProcessMemory() {
    ::close(m_file);
}

std::string ProcessMemory::read(Address address, std::uint64_t size) const {
    std::string bytes(size, '\0');
    const ssize_t got = ::pread(m_file, bytes.data(), size, static_cast<off_t>(address));
    bytes.resize(got > 0 ? static_cast<std::size_t>(got) : 0);
    return bytes;
}

std::uint64_t ProcessMemory::word(Address address, std::uint64_t size) const {
    std::uint64_t value = 0;
    return ::pread(m_file, &value, std::min(size, sizeof value), static_cast<off_t>(address)) > 0 ? value : 0;
}

bool ProcessMemory::write(Address address, std::string_view bytes) const {
    return ::pwrite(m_file, bytes.data(), bytes.size(), static_cast<off_t>(address)) == std::ssize(bytes);
}

Address ProcessMemory::stackPointer() const {
    std::ifstream file("/proc/" + std::to_string(m_pid) + "/syscall"); // it ends with sp and pc
    const std::vector<std::string> words{std::istream_iterator<std::string>(file), {}};
    return words.size() < 3 ? 0 : std::strtoull(words[words.size() - 2].c_str(), nullptr, 16);
}

std::vector<ProcessMemory::Region> ProcessMemory::regions() const {
    std::vector<Region> all;
    for (const debuginfo::Mapping& mapping : debuginfo::mapsOf(m_pid)) {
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

} // namespace stopline::seek
