#include "replay/agent/live/leftover_breakpoints.h"

#include "gdbmi/base/process/file_descriptor.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/process_memory.h"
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

/// The pages that are private copies, and so have been written to. All pages if the kernel does not tell.
std::vector<std::uint64_t> writtenPages(const process::PageMap& pageMap, const process::Mapping& code) {
    std::vector<process::PageState> states((code.end - code.begin) / machine::pageBytes());
    const bool known = pageMap.read(code.begin, states);
    std::vector<std::uint64_t> pages;
    for (std::size_t i = 0; i < states.size(); ++i) {
        if (!known || (states[i].isPresentOrSwapped() && !states[i].isOfFile())) {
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
    const process::ProcessMemory memory(pid);
    const process::PageMap pageMap(pid);
    RemovedBreakpoints found;
    for (const process::Mapping& code : process::mapsOf(pid)) {
        if (!code.isCode() || code.shared || code.writable) {
            continue;
        }
        const std::string path =
            code.deleted ? process::pathOfDeleted(pid, code) : process::pathSeenBy(pid, code.path);
        const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
        for (const std::uint64_t page : writtenPages(pageMap, code)) {
            CodePage now(machine::pageBytes());
            CodePage original(machine::pageBytes());
            const auto offset = static_cast<off_t>(code.offset + page - code.begin);
            if (memory.readInto(page, {reinterpret_cast<char*>(now.data()), now.size()}) > 0 &&
                ::pread(file.get(), original.data(), original.size(), offset) > 0) {
                findBreakpoints(now, original, page, found);
            } else {
                found.uncheckedFile = code.path;
            }
        }
    }
    for (const auto& [address, byte] : found.originals) {
        if (!memory.write(address, std::string(1, char(byte)))) {
            found.uncheckedFile = process::folderOf(pid) + "/mem";
        }
    }
    return found;
}

} // namespace stopline::agent
