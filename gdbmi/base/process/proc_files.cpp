#include "gdbmi/base/process/proc_files.h"

#include "gdbmi/base/process/file_descriptor.h"

#include <array>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <cstring>
#include <dirent.h>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

namespace stopline::process {

namespace {

constexpr std::string_view kProcPrefix = "/proc/";

} // namespace

bool isInProc(std::string_view path) {
    return path.starts_with(kProcPrefix);
}

pid_t processOfPath(const std::string& path) {
    return isInProc(path) ? static_cast<pid_t>(std::strtol(path.c_str() + kProcPrefix.size(), nullptr, 10))
                          : 0;
}

std::string folderOf(pid_t pid) {
    return std::string(kProcPrefix) + std::to_string(pid);
}

std::string programLink(pid_t pid) {
    return folderOf(pid) + "/exe";
}

std::string directoryLink(pid_t pid) {
    return folderOf(pid) + "/cwd";
}

std::string pathSeenBy(pid_t pid, const std::string& path) {
    return folderOf(pid) + "/root" + path;
}

std::string readWholeFile(const std::string& path) {
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    std::string text;
    std::array<char, 8192> buffer;
    while (file.valid()) {
        const ssize_t got = ::read(file.get(), buffer.data(), buffer.size());
        if (got > 0) {
            text.append(buffer.data(), static_cast<std::size_t>(got));
        } else if (got == 0 || errno != EINTR) {
            break;
        }
    }
    return text;
}

std::string linkTarget(const std::string& link) {
    std::error_code ignored;
    return std::filesystem::read_symlink(link, ignored);
}

std::vector<int> numberedEntries(const std::string& folder) {
    std::vector<int> numbers;
    DIR* listing = ::opendir(folder.c_str());
    if (listing == nullptr) {
        return numbers;
    }
    while (const dirent* entry = ::readdir(listing)) {
        int number = 0;
        const char* end = entry->d_name + std::strlen(entry->d_name);
        const auto result = std::from_chars(entry->d_name, end, number);
        if (result.ec == std::errc() && result.ptr == end) {
            numbers.push_back(number);
        }
    }
    ::closedir(listing);
    return numbers;
}

} // namespace stopline::process
