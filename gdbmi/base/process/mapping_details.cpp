#include "gdbmi/base/process/mapping_details.h"

#include "gdbmi/base/process/file_descriptor.h"
#include "gdbmi/base/process/proc_files.h"

#include <fstream>
#include <optional>
#include <sstream>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

namespace stopline::process {

namespace {

/// Reads "MAJOR:MINOR".
dev_t readDeviceNumber(std::istream& text) {
    unsigned majorNumber = 0;
    unsigned minorNumber = 0;
    char colon = 0;
    text >> majorNumber >> colon >> minorNumber;
    return makedev(majorNumber, minorNumber);
}

std::optional<DetailedMapping> parseMappingLine(const std::string& line) {
    const std::vector<Mapping> parsed = parseMaps(line + '\n');
    if (parsed.empty()) {
        return std::nullopt;
    }
    DetailedMapping mapping{parsed.front()};
    std::istringstream fields(line);
    std::string range;
    std::string permissions;
    std::string offset;
    fields >> range >> permissions >> offset >> std::hex;
    mapping.device = readDeviceNumber(fields);
    fields >> std::dec >> mapping.inode;
    mapping.readable = permissions.starts_with('r');
    return mapping;
}

} // namespace

DetailedMaps detailedMapsOf(pid_t pid) {
    std::vector<DetailedMapping> mappings;
    std::ifstream file(folderOf(pid) + "/smaps");
    for (std::string line; std::getline(file, line);) {
        const std::string_view name = std::string_view(line).substr(0, line.find(' '));
        if (!name.ends_with(':')) {
            std::optional<DetailedMapping> next = parseMappingLine(line);
            if (!next) {
                return {.mappings = std::move(mappings), .unknownLine = line};
            }
            mappings.push_back(*std::move(next));
            continue;
        }
        if (mappings.empty()) {
            continue;
        }
        DetailedMapping& mapping = mappings.back();
        const std::uint64_t bytes = std::strtoull(line.c_str() + name.size(), nullptr, 10) * 1024;
        const bool isHuge = name.ends_with("_Hugetlb:");
        if (name == "VmFlags:") {
            mapping.flags = line + ' ';
        }
        if (name == "Anonymous:" || name == "Swap:" || isHuge) {
            mapping.hasOwnPages = mapping.hasOwnPages || bytes != 0;
        }
        mapping.mappedBytes += name == "Rss:" || isHuge ? bytes : 0;
        mapping.swappedBytes += name == "Swap:" ? bytes : 0;
    }
    return {.mappings = std::move(mappings), .unknownLine = {}};
}

std::set<dev_t> memoryDevicesOf(pid_t pid) {
    std::set<dev_t> devices;
    // The kernel's own tmpfs is mounted nowhere.
    const FileDescriptor unnamed(::memfd_create("stopline-device", MFD_CLOEXEC));
    if (struct stat status{}; ::fstat(unnamed.get(), &status) == 0) {
        devices.insert(status.st_dev);
    }
    std::ifstream mounts(folderOf(pid) + "/mountinfo");
    for (std::string line; std::getline(mounts, line);) {
        if (line.find(" - tmpfs ") != std::string::npos || line.find(" - devtmpfs ") != std::string::npos) {
            std::istringstream fields(line);
            std::string id;
            fields >> id >> id;
            devices.insert(readDeviceNumber(fields));
        }
    }
    return devices;
}

} // namespace stopline::process
