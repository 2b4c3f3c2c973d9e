#include "replay/agent/images/own_libraries.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/gdb/environment/replaced_libraries.h"
#include "replay/agent/images/image_error.h"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

namespace stopline::agent {

void OwnLibraries::hold(const std::string& path) {
    std::error_code ignored;
    const std::string real = std::filesystem::canonical(path, ignored);
    if (FileDescriptor file(::open(real.c_str(), O_RDONLY | O_CLOEXEC)); file.valid()) {
        m_files[real] = std::move(file);
    }
}

std::string OwnLibraries::sourceOf(const std::string& mapped) const {
    for (const auto* files : {&m_files, &m_usersFiles}) {
        if (const auto found = files->find(mapped); found != files->end()) {
            return process::descriptorPath(found->second.get());
        }
    }
    return {};
}

void OwnLibraries::holdUsersCode(pid_t process) {
    constexpr std::size_t kMostFiles = 384; // each takes a descriptor
    for (const process::Mapping& code : process::mapsOf(process)) {
        if (!code.isCode() || code.deleted || m_usersFiles.size() >= kMostFiles ||
            !sourceOf(code.path).empty()) {
            continue;
        }
        const std::string path = process::pathSeenBy(process, code.path);
        if (debuginfo::ElfFile(path).valid()) {
            m_usersFiles[code.path] = FileDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
            noteHeldLibrary(code.path, m_usersFiles[code.path].get());
        }
    }
}

std::vector<CarriedFile> OwnLibraries::save(pid_t process,
                                            const std::function<void(std::string_view)>& sink) const {
    const std::vector<process::Mapping> mappings = process::mapsOf(process);
    std::vector<CarriedFile> carried;
    std::string block(std::size_t{1} << 20, '\0');
    for (const auto& [path, file] : m_files) {
        if (std::ranges::find(mappings, path, &process::Mapping::path) == mappings.end()) {
            continue;
        }
        std::uint64_t bytes = 0;
        while (const ssize_t got = ::pread(file.get(), block.data(), block.size(), off_t(bytes))) {
            if (got < 0) {
                throw ImageError::ofSystem(path + " cannot be read");
            }
            sink({block.data(), std::size_t(got)});
            bytes += std::uint64_t(got);
        }
        carried.push_back({path, bytes});
    }
    return carried;
}

} // namespace stopline::agent
