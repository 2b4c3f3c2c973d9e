#include "gdbmi/gdb/environment/gdb_environment.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/quantities/quantities.h"

#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <sstream>
#include <string_view>
#include <unistd.h>

namespace stopline::agent {
namespace {

std::string locate(const std::string& gdb, const std::vector<std::string>& variables) {
    for (const std::string& entry : variables) {
        std::istringstream folders(
            entry.starts_with("PATH=") && gdb.find('/') == std::string::npos ? entry.substr(5) : "");
        for (std::string folder; std::getline(folders, folder, ':');) {
            if (const std::filesystem::path path = std::filesystem::path(folder) / gdb;
                ::access(path.c_str(), X_OK) == 0) {
                return path;
            }
        }
    }
    return gdb;
}

bool liesBelow(const std::string& file, std::string_view directory) {
    std::error_code error;
    const std::string real = std::filesystem::canonical(file, error);
    const std::string parent = std::filesystem::canonical(directory, error);
    return !parent.empty() && real.starts_with(parent + '/');
}

/// gdb's own Python modules are compiled at every start where their directory cannot be written, which takes
/// a third of the time. This is where Python may keep them; empty without a home.
std::string pythonCache() {
    if (const char* cache = std::getenv("XDG_CACHE_HOME"); cache != nullptr && *cache == '/') {
        return std::string(cache) + "/stopline/gdb-python";
    }
    if (const char* home = std::getenv("HOME"); home != nullptr && *home == '/') {
        return std::string(home) + "/.cache/stopline/gdb-python";
    }
    return {};
}

/// The library of gdbmi/gdb/preload, as LD_PRELOAD can name it. Empty if it is missing.
std::string libraryForGdb() {
    const auto here = std::filesystem::path(process::ownProgram()).parent_path();
    for (const auto& folder : {here, here.parent_path() / "lib/stopline"}) {
        std::string path = folder / "libstopline-gdb.so";
        if (::access(path.c_str(), R_OK) != 0) {
            continue;
        }
        if (path.find_first_of(" :$") == std::string::npos) {
            return path;
        }
        static const int held = ::open(path.c_str(), O_PATH | O_CLOEXEC);
        return process::descriptorLink(::getpid(), held);
    }
    return {};
}

} // namespace

GdbEnvironment gdbEnvironment(const std::string& gdb, const std::vector<std::string>& inherited) {
    const std::string path = locate(gdb, inherited);
    GdbEnvironment result;
    for (const std::string_view entry : inherited) {
        const std::string_view name = entry.substr(0, entry.find('='));
        const std::string_view value = entry.substr(std::min(name.size() + 1, entry.size()));
        if (name == "LD_LIBRARY_PATH" && (liesBelow(path, "/usr/bin") || liesBelow(path, "/usr/libexec"))) {
            // The system's gdb must load the system's libpython. It still looks there for a core file's
            // libraries.
            if (!value.empty() && value.find('\n') == std::string_view::npos) {
                result.options.insert(result.options.end(),
                                      {"-iex", "set environment " + std::string(entry)});
            }
        } else if (name.starts_with("PYTHON") || name.starts_with("_PYTHON")) {
            if (name == "PYTHONHOME" && liesBelow(path, value)) { // gdb was installed with that Python
                result.variables.emplace_back(entry);
            }
        } else if (name == "STOPLINE_READ_SECONDS") { // The helpers in gdb take only a plain number.
            if (const auto seconds = quantity::wholeSecondsOf(value)) {
                result.variables.push_back(std::string(name) + '=' + std::to_string(seconds->count()));
            }
        } else if (name != "LD_PRELOAD") {
            result.variables.emplace_back(entry);
        }
    }
    if (const std::string cache = pythonCache(); !cache.empty()) {
        result.variables.push_back("PYTHONPYCACHEPREFIX=" + cache);
    }
    if (const std::string library = libraryForGdb(); !library.empty()) {
        result.variables.push_back("LD_PRELOAD=" + library);
    }
    return result;
}

GdbEnvironment gdbEnvironment(const std::string& gdb) {
    std::vector<std::string> inherited;
    for (char** entry = environ; *entry != nullptr; ++entry) {
        inherited.emplace_back(*entry);
    }
    return gdbEnvironment(gdb, inherited);
}

} // namespace stopline::agent
