#include "replay/agent/live/leftover_breakpoints.h"

#include "gdbmi/base/process/file_descriptor.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/processor/processor.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <cstring>
#include <fcntl.h>
#include <unistd.h>
#include <vector>

namespace stopline::agent {
namespace {

using CodePage = std::vector<std::uint8_t>;

FileDescriptor openForRescue(const std::string& path, int flags) {
    return FileDescriptor(::open(path.c_str(), flags | O_CLOEXEC));
}

/// The pages that are private copies, and so have been written to. All pages if the kernel does not tell.
std::vector<std::uint64_t> writtenPages(int pagemap, const debuginfo::Mapping& code) {
    constexpr std::uint64_t kPresentOrSwapped = 3ULL << 62;
    constexpr std::uint64_t kOfFile = 1ULL << 61;
    std::vector<std::uint64_t> entries((code.end - code.begin) / machine::pageBytes());
    const std::size_t bytes = entries.size() * sizeof(std::uint64_t);
    const auto first = static_cast<off_t>(code.begin / machine::pageBytes() * sizeof(std::uint64_t));
    const bool known = ::pread(pagemap, entries.data(), bytes, first) == static_cast<ssize_t>(bytes);
    std::vector<std::uint64_t> pages;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        if (!known || ((entries[i] & kPresentOrSwapped) != 0 && (entries[i] & kOfFile) == 0)) {
            pages.push_back(code.begin + i * machine::pageBytes());
        }
    }
    return pages;
}

/// Libraries such as UCX patch code too, so only a run of changes that are all traps counts as gdb's.
void findBreakpoints(const CodePage& memory, const CodePage& file, std::uint64_t page,
                     RemovedBreakpoints& found) {
    const std::size_t unit = processor::kBreakpoint.size();
    for (std::size_t begin = 0; begin < memory.size(); begin += unit) {
        std::size_t end = begin;
        bool onlyTraps = true;
        for (; end < memory.size() && std::memcmp(&memory[end], &file[end], unit) != 0; end += unit) {
            onlyTraps = onlyTraps && std::memcmp(&memory[end], processor::kBreakpoint.data(), unit) == 0;
        }
        for (; begin < end; ++begin) {
            if (onlyTraps) {
                found.originals[page + begin] = file[begin];
            }
        }
    }
}

} // namespace

RemovedBreakpoints removeLeftoverBreakpoints(pid_t pid) {
    const std::string process = "/proc/" + std::to_string(pid);
    const FileDescriptor memory = openForRescue(process + "/mem", O_RDWR);
    const FileDescriptor pagemap = openForRescue(process + "/pagemap", O_RDONLY);
    RemovedBreakpoints found;
    for (const debuginfo::Mapping& code : debuginfo::mapsOf(pid)) {
        if (!code.isCode() || code.shared || code.writable) {
            continue;
        }
        const FileDescriptor file = openForRescue(
            code.deleted ? debuginfo::pathOfDeleted(pid, code) : process + "/root" + code.path, O_RDONLY);
        for (const std::uint64_t page : writtenPages(pagemap.get(), code)) {
            CodePage now(machine::pageBytes());
            CodePage original(machine::pageBytes());
            const auto offset = static_cast<off_t>(code.offset + page - code.begin);
            if (::pread(memory.get(), now.data(), now.size(), static_cast<off_t>(page)) > 0 &&
                ::pread(file.get(), original.data(), original.size(), offset) > 0) {
                findBreakpoints(now, original, page, found);
            } else {
                found.uncheckedFile = code.path;
            }
        }
    }
    for (const auto& [address, byte] : found.originals) {
        if (::pwrite(memory.get(), &byte, 1, static_cast<off_t>(address)) != 1) {
            found.uncheckedFile = process + "/mem";
        }
    }
    return found;
}

} // namespace stopline::agent
