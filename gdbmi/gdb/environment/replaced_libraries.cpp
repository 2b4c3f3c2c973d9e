#include "gdbmi/gdb/environment/replaced_libraries.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_maps.h"

#include <map>
#include <set>
#include <unistd.h>

namespace stopline::agent {

namespace {

/// The keys are the paths from which they were loaded.
std::map<std::string, int>& heldLibraries() {
    static std::map<std::string, int> all;
    return all;
}

} // namespace

void noteHeldLibrary(const std::string& path, int descriptor) {
    heldLibraries().try_emplace(path, descriptor);
}

std::string replacedLibrariesEntry(pid_t process) {
    const std::string program = process::withoutDeleted(process::linkTarget(process::programLink(process)));
    std::map<std::string, std::string> loadedBuilds;
    std::set<std::string> mapped;
    for (const process::Mapping& code : process::mapsOf(process)) {
        if (code.isCode() && code.path != program && mapped.insert(code.path).second && code.deleted) {
            loadedBuilds[code.path] = process::pathOfDeleted(process, code);
        }
    }
    for (const auto& [path, descriptor] : heldLibraries()) {
        const std::string now = process::withoutDeleted(process::descriptorTarget(::getpid(), descriptor));
        if (!mapped.contains(path) && mapped.contains(now)) {
            loadedBuilds[path] = process::descriptorLink(::getpid(), descriptor);
        }
    }
    std::string entry = "STOPLINE_REPLACED_LIBRARIES=";
    for (const auto& [path, loaded] : loadedBuilds) {
        if (!loaded.empty()) {
            entry.append(path).append(1, '\n').append(loaded).append(1, '\n');
        }
    }
    return entry;
}

} // namespace stopline::agent
