#include "tracelib/files/mapped_claims.h"

#include <algorithm>

namespace stopline::files {

namespace {

/// This folder of the store has a symbolic link to each listed file.
constexpr std::string_view kMappedFiles = "mapped";

} // namespace

std::uint64_t holesOf(const sys::Status& file) {
    constexpr off_t kStatBlockBytes = 512;
    const off_t holes = S_ISREG(file.st_mode) ? file.st_size - file.st_blocks * kStatBlockBytes : 0;
    return static_cast<std::uint64_t>(std::max<off_t>(holes, 0));
}

StorePath MappedClaims::entry(std::uint64_t key) const {
    return m_store.at(kMappedFiles).descend("").hex(key);
}

std::uint64_t MappedClaims::add(int fd) const {
    Path path;
    sys::readLink(sys::descriptorLink(fd).c_str(), path);
    const std::uint64_t key = hashOf(path);
    if (!sys::makeSymlink(path.c_str(), entry(key).c_str()) && errno == ENOENT) {
        sys::makeDirectory(m_store.at(kMappedFiles).c_str());
        sys::makeSymlink(path.c_str(), entry(key).c_str());
    }
    return key;
}

void MappedClaims::remove(std::uint64_t key) const {
    sys::erase(entry(key).c_str());
}

std::uint64_t MappedClaims::bytesOn(dev_t device, std::uint64_t capacity) const {
    std::uint64_t bytes = 0;
    const StorePath folder = m_store.at(kMappedFiles);
    sys::forEachName(folder.c_str(), [&](const char* name) {
        sys::Status file;
        if (syscall(SYS_newfstatat, AT_FDCWD, StorePath(folder).descend(name).c_str(), &file, 0) == 0 &&
            file.st_dev == device && holesOf(file) <= capacity) {
            bytes += holesOf(file);
        }
    });
    return bytes;
}

} // namespace stopline::files
