#include "replay/protocol/host/agent_program.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/protocol/launcher_variables.h"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <span>
#include <string_view>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::agent {
namespace {

/// The first of the variables that holds a whole number.
int firstNumber(std::span<const char* const> names, int fallback) {
    for (const char* name : names) {
        if (const char* text = std::getenv(name)) {
            int value = 0;
            const char* end = text + std::strlen(text);
            if (const auto result = std::from_chars(text, end, value);
                result.ec == std::errc{} && result.ptr == end) {
                return value;
            }
        }
    }
    return fallback;
}

int ranksOnHost(int size) {
    if (const int told = firstNumber(kLocalSizeVariables, 0); told > 0) {
        return told;
    }
    if (const int hosts = firstNumber(std::array{"FLUX_JOB_NNODES"}, 0); hosts > 0) {
        return (size - 1) / hosts + 1; // Flux spreads the ranks evenly by default
    }
    const char* counts = std::getenv("SLURM_STEP_TASKS_PER_NODE"); // such as "4(x2),3"
    return counts != nullptr ? static_cast<int>(std::strtol(counts, nullptr, 10)) : size;
}

bool isExecutableFile(const std::string& path) {
    struct stat info {};
    return ::stat(path.c_str(), &info) == 0 && S_ISREG(info.st_mode) && ::access(path.c_str(), X_OK) == 0;
}

} // namespace

LauncherPlace launcherPlace() {
    LauncherPlace place;
    place.rank = firstNumber(kRankVariables, -1);
    place.size = firstNumber(kSizeVariables, 0);
    place.local = firstNumber(kLocalRankVariables, -1);
    place.localSize = std::max(ranksOnHost(place.size), 1);
    return place;
}

std::string findExecutable(const std::string& name) {
    if (name.empty()) {
        return {};
    }
    if (name.find('/') != std::string::npos) {
        return isExecutableFile(name) ? name : std::string();
    }
    const char* path = std::getenv("PATH");
    std::string_view rest = path != nullptr ? path : "/bin:/usr/bin";
    while (true) {
        const std::size_t colon = rest.find(':');
        std::string candidate(rest.substr(0, colon));
        candidate = candidate.empty() ? "./" + name : candidate + "/" + name;
        if (isExecutableFile(candidate)) {
            return candidate;
        }
        if (colon == std::string_view::npos) {
            return {};
        }
        rest.remove_prefix(colon + 1);
    }
}

std::optional<FaultText> checkProgram(const std::string& name, ProgramInfo& info) {
    info = {};
    info.path = findExecutable(name);
    if (info.path.empty() && name.find('/') == std::string::npos) {
        info.path = findExecutable("./" + name); // as mpirun and srun do
    }
    if (info.path.empty()) {
        struct stat found {};
        if (::stat(name.c_str(), &found) != 0) {
            const bool inPath = name.find('/') == std::string::npos;
            return FaultText{
                "program-missing",
                "The program \"" + name + "\" does not exist" + (inPath ? " in any directory of PATH. It is not in the working directory either." : "."),
                "Check the path and the working directory."};
        }
        if (S_ISDIR(found.st_mode)) {
            return FaultText{"program-not-executable", "\"" + name + "\" is a directory, not a program.",
                             "Give the path of the program in it."};
        }
        return FaultText{"program-not-executable", "\"" + name + "\" is not executable.",
                         "Make it executable (chmod +x), or give the program that runs it."};
    }
    const debuginfo::ElfFile file(info.path);
    if (!file.valid()) {
        // Unreadable but executable, or a script: whether it runs is for exec to say.
        return std::nullopt;
    }
    info.elf = true;
    const debuginfo::ElfFile self(process::kOwnProgramLink);
    if (self.valid() && file.architecture() != self.architecture()) {
        return FaultText{"program-architecture",
                         "\"" + info.path + "\" is built for " + file.architecture().name() + ", this host is " +
                             self.architecture().name() + ".",
                         "Build it for this machine."};
    }
    info.containsMpi = file.definesFunction("PMPI_Init");
    return std::nullopt;
}

} // namespace stopline::agent
