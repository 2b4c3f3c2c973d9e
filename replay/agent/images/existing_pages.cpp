#include "replay/agent/images/existing_pages.h"

#include "gdbmi/base/process/file_descriptor.h"
#include "gdbmi/base/process/mapping_details.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/processor/restoration.h"
#include "replay/agent/images/image_error.h"

#include <cstring>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

namespace stopline::agent {

namespace {

/// Nothing if the mapping's path no longer leads to its file.
std::optional<std::vector<ImageRange>> askFileForData(const process::DetailedMapping& mapping) {
    struct stat status {};
    if (::stat(mapping.path.c_str(), &status) != 0 || !S_ISREG(status.st_mode) ||
        status.st_dev != mapping.device || status.st_ino != mapping.inode) {
        return std::nullopt;
    }
    const FileDescriptor file(::open(mapping.path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.valid()) {
        return std::nullopt;
    }
    const std::uint64_t page = machine::pageBytes();
    const std::uint64_t end = mapping.offset + (mapping.end - mapping.begin);
    std::vector<ImageRange> runs;
    for (std::uint64_t next = mapping.offset; next < end;) {
        const off_t data = ::lseek(file.get(), off_t(next), SEEK_DATA);
        const off_t hole = ::lseek(file.get(), data, SEEK_HOLE);
        if (data < 0 || hole < 0 || std::uint64_t(data) >= end) {
            break;
        }
        const std::uint64_t first = std::uint64_t(data) / page * page;
        next = std::clamp((std::uint64_t(hole) + page - 1) / page * page, first + page, end);
        runs.push_back({mapping.begin + (first - mapping.offset), mapping.begin + (next - mapping.offset)});
    }
    return runs;
}

} // namespace

std::vector<process::DetailedMapping> readDetailedMaps(pid_t process) {
    process::DetailedMaps maps = process::detailedMapsOf(process);
    if (!maps.unknownLine.empty()) {
        throw ImageError("its memory map has an unknown form: " + maps.unknownLine);
    }
    return std::move(maps.mappings);
}

ExistingPages::ExistingPages(pid_t process, StoppedRank* stopped, const CheckpointImage& image)
    : m_process(process), m_stopped(stopped), m_memoryDevices(process::memoryDevicesOf(process)) {
    constexpr std::uint64_t kOffset = offsetof(trace::DataControl, residency);
    if (image.controlBytes >= kOffset + sizeof(trace::ResidencyControl)) {
        m_residencyAddress = image.entry.control + kOffset;
    }
}

bool ExistingPages::isInMemory(const process::DetailedMapping& mapping) const {
    return mapping.isFile() && (mapping.hasFlag("ht") || m_memoryDevices.contains(mapping.device));
}

std::optional<std::vector<ImageRange>> ExistingPages::of(const process::DetailedMapping& mapping) {
    if (mapping.mappedBytes == mapping.end - mapping.begin) {
        return std::vector<ImageRange>{{mapping.begin, mapping.end}};
    }
    if (mapping.hasFlag("ht")) {
        return std::nullopt; // hugetlbfs shows no holes, and mincore only this process's pages
    }
    if (std::optional<std::vector<ImageRange>> runs = askFileForData(mapping)) {
        return runs;
    }
    // mincore takes a page in swap space for a hole.
    return mapping.swappedBytes == 0 ? askProcess(mapping) : std::nullopt;
}

/// Another process could open an unnamed file through /proc only with privileges.
std::optional<std::vector<ImageRange>> ExistingPages::askProcess(const process::DetailedMapping& mapping) {
    using trace::ResidencyControl;
    const process::ProcessMemory memory(m_process);
    const std::uint64_t callEnd = memory.word(m_residencyAddress + offsetof(ResidencyControl, systemCallEnd));
    const std::uint64_t call = callEnd - processor::kSystemCall.size();
    if (m_residencyAddress == 0 ||
        memory.read(call, processor::kSystemCall.size()) != processor::kSystemCall) {
        return std::nullopt; // the program can overwrite the address
    }
    std::vector<pid_t> late;
    std::optional<StoppedRank> own;
    StoppedRank& stopped = m_stopped != nullptr ? *m_stopped : own.emplace(m_process, late);
    const std::uint64_t page = machine::pageBytes();
    const std::uint64_t answer = m_residencyAddress + offsetof(ResidencyControl, pages);
    std::vector<ImageRange> runs;
    for (std::uint64_t address = mapping.begin; address < mapping.end;) {
        const std::uint64_t pages = std::min((mapping.end - address) / page, ResidencyControl::kPages);
        const long error = stopped.systemCall(call, SYS_mincore, {address, pages * page, answer});
        const std::string resident = memory.read(answer, pages);
        if (error != 0 || resident.size() != pages) {
            return std::nullopt;
        }
        for (const char flags : resident) {
            if ((flags & 1) != 0 && !runs.empty() && runs.back().end == address) {
                runs.back().end += page;
            } else if ((flags & 1) != 0) {
                runs.push_back({address, address + page});
            }
            address += page;
        }
    }
    return runs;
}

} // namespace stopline::agent
