#include "replay/agent/live/agent_modules.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/debuginfo/build_identity.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/base/process/process_maps.h"

#include <iomanip>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::agent {
namespace {

/// The code that two looks in a row have seen; empty when the process is ending, or maps code all the time. The kernel
/// gives a map out in pieces: that of a process that ends meanwhile breaks off between them.
std::vector<process::Mapping> steadyCode(pid_t pid, std::vector<process::Mapping> before) {
    constexpr int kLooks = 4;
    for (int look = 0; look < kLooks; ++look) {
        std::vector<process::Mapping> code = process::mapsOf(pid);
        std::erase_if(code, [](const process::Mapping& mapping) { return !mapping.isCode(); });
        if ((look > 0 || !code.empty()) && code == before) {
            return code;
        }
        before = std::move(code);
    }
    return {};
}

} // namespace

std::optional<std::string> ModuleReader::buildIdAt(const std::string& path) {
    struct stat info {};
    if (::stat(path.c_str(), &info) != 0) {
        return std::nullopt;
    }
    std::string key;
    for (const auto number :
         {static_cast<long long>(info.st_dev), static_cast<long long>(info.st_ino),
          static_cast<long long>(info.st_size), static_cast<long long>(info.st_mtim.tv_sec),
          static_cast<long long>(info.st_mtim.tv_nsec)}) {
        key += '\n' + std::to_string(number);
    }
    if (const auto known = m_known.find(key); known != m_known.end()) {
        return known->second;
    }
    std::string build = debuginfo::buildOf(debuginfo::ElfFile(path));
    if (build.empty() && ::stat(path.c_str(), &info) != 0) {
        return std::nullopt; // gone in between
    }
    return m_known.emplace(key, build).first->second;
}

std::string ModuleReader::read(pid_t pid) {
    std::vector<process::Mapping> mappings = steadyCode(pid, m_lastCode);
    if (mappings == m_lastCode) {
        return m_lastText;
    }
    std::ostringstream text;
    text << std::hex << std::setfill('0');
    for (const process::Mapping& code : mappings) {
        const std::string held = code.deleted ? process::heldFileOf(::getpid(), code.path) : std::string(); // see OwnLibraries
        const auto build = code.deleted ? debuginfo::buildOf(debuginfo::ElfFile(held.empty() ? process::pathOfDeleted(pid, code) : held))
                                        : buildIdAt(process::pathSeenBy(pid, code.path));
        if (!build) {
            return {}; // the way through a process that is just ending leads nowhere: what was seen of it before stays
        }
        for (const std::uint64_t number : {code.begin, code.end, code.offset}) {
            text << std::setw(8) << number << ' ';
        }
        text << (build->empty() ? "-" : *build) << ' ' << code.path << '\n';
    }
    m_lastCode = std::move(mappings);
    m_lastText = text.str();
    return m_lastText;
}

} // namespace stopline::agent
