#include "replay/protocol/host/preload_plan.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "tracelib/format/control/mpi_family.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <spawn.h>
#include <sstream>
#include <sys/wait.h>
#include <tuple>
#include <unistd.h>

#include <stopline_version.h>

namespace stopline::agent {
namespace {

/// Empty if the loader cannot be started.
std::string loaderListing(const std::string& program, std::string loader) {
    std::error_code error;
    std::string path = std::filesystem::canonical(program, error); // $ORIGIN is the real directory
    std::array<int, 2> ends{};
    // Only glibc's loader knows the variable below. Another one would run the program.
    if (loader.find("/ld-linux") == std::string::npos || error || ::pipe2(ends.data(), O_CLOEXEC) != 0) {
        return {};
    }
    std::string listOnly = "LD_TRACE_LOADED_OBJECTS=1";
    std::vector<char*> environment{listOnly.data()};
    for (char** entry = environ; *entry != nullptr; ++entry) {
        environment.push_back(*entry);
    }
    environment.push_back(nullptr);
    const std::array<char*, 3> arguments{loader.data(), path.data(), nullptr};
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDERR_FILENO);
    pid_t pid = 0;
    const int failed =
        ::posix_spawn(&pid, loader.c_str(), &actions, nullptr, arguments.data(), environment.data());
    ::posix_spawn_file_actions_destroy(&actions);
    ::close(ends[1]);
    std::string listing;
    std::array<char, 4096> buffer{};
    for (ssize_t got = 0; (got = ::read(ends[0], buffer.data(), buffer.size())) > 0;) {
        listing.append(buffer.data(), static_cast<std::size_t>(got));
    }
    ::close(ends[0]);
    if (failed == 0) {
        ::waitpid(pid, nullptr, 0);
    }
    return listing;
}

/// Open MPI 4 and 5 share an ABI. The module for 4 hides the MPI 4 functions, since programs such as mpi4py
/// test at run time whether they exist.
bool usesOpenMpi5(const std::vector<SharedLibrary>& libraries) {
    constexpr std::string_view kPortability = "libopen-pal.so."; // version 40 in Open MPI 4, 80 in 5
    for (const SharedLibrary& library : libraries) {
        if (library.name.starts_with(kPortability)) {
            return std::strtol(library.name.c_str() + kPortability.size(), nullptr, 10) >= 80;
        }
    }
    const char* launcherVersion = std::getenv("OMPI_VERSION");
    return launcherVersion != nullptr && std::strtol(launcherVersion, nullptr, 10) >= 5;
}

/// The first MPI among the libraries, and its path.
std::pair<LinkedMpi, std::string> findMpi(const std::vector<SharedLibrary>& libraries) {
    for (const SharedLibrary& library : libraries) {
        if (std::optional<LinkedMpi> mpi = mpiOfLibrary(library.path)) {
            return {std::move(*mpi), library.path};
        }
    }
    return {};
}

/// Where environment modules and Python environments put their MPI.
std::vector<std::filesystem::path> libraryFolders(const ProgramInfo& program) {
    std::vector<std::filesystem::path> folders;
    const auto addList = [&folders](const char* variable) {
        const char* list = std::getenv(variable);
        std::istringstream entries(list != nullptr ? list : "");
        for (std::string folder; std::getline(entries, folder, ':');) {
            folders.emplace_back(folder);
        }
    };
    addList("LD_LIBRARY_PATH");
    const std::filesystem::path prefix = std::filesystem::path(program.path).parent_path().parent_path();
    if (prefix.is_absolute() && prefix != "/usr" && prefix != "/") { // the system may have several MPIs
        folders.push_back(prefix / "lib");
    }
    addList("CRAY_LD_LIBRARY_PATH"); // Cray's modules leave the search to the loader's cache
    return folders;
}

/// Empty if the folder has none. Cray's names tell the compiler, as in libmpi_gnu_123.so.12.
std::string mpiLibraryIn(const std::filesystem::path& folder) {
    std::vector<std::string> paths;
    std::error_code error;
    for (std::filesystem::directory_iterator it(folder, error), end; !error && it != end;
         it.increment(error)) {
        if (it->path().filename().string().starts_with("libmpi")) {
            paths.push_back(it->path());
        }
    }
    // An MPI that also has the standard ABI is usually loaded with its own.
    const auto order = [](const std::string& path) {
        return std::pair(path.find("/libmpi_abi") != std::string::npos, path);
    };
    std::ranges::sort(paths, {}, order);
    const auto found =
        std::ranges::find_if(paths, [](const std::string& path) { return mpiOfLibrary(path).has_value(); });
    return found != paths.end() ? *found : std::string();
}

/// The libraries that a wrapper or an interpreter will probably load: those of an MPI program among its
/// arguments, or else the first MPI library in libraryFolders().
std::vector<SharedLibrary> expectedLibraries(const ProgramInfo& program) {
    const std::string loader = debuginfo::ElfFile(process::kOwnProgramLink).interpreter();
    for (const std::string& argument : program.arguments) {
        const std::string path = findExecutable(argument);
        if (debuginfo::ElfFile(path).interpreter().empty()) {
            continue;
        }
        std::vector<SharedLibrary> libraries = parseLoaderListing(loaderListing(path, loader));
        if (!findMpi(libraries).second.empty()) {
            return libraries;
        }
    }
    for (const std::filesystem::path& folder :
         launcherImpliesMpi() ? std::vector<std::filesystem::path>() : libraryFolders(program)) {
        if (const std::string path = mpiLibraryIn(folder); !path.empty()) {
            std::vector<SharedLibrary> libraries = parseLoaderListing(loaderListing(path, loader));
            libraries.insert(libraries.begin(), {std::filesystem::path(path).filename(), path});
            return libraries;
        }
    }
    return {};
}

constexpr std::array<std::string_view, 4> kModuleNames{"openmpi", "openmpi5", "mpich", "abi"};

std::string moduleFile(std::string_view name) {
    return "/libstopline-mpi-" + std::string(name) + ".so";
}

std::string addedModulesDirectory() {
    const char* data = std::getenv("XDG_DATA_HOME");
    if (data != nullptr && *data != '\0') {
        return std::string(data) + "/stopline/" STOPLINE_VERSION;
    }
    const char* home = std::getenv("HOME");
    return std::string(home != nullptr ? home : "") + "/.local/share/stopline/" STOPLINE_VERSION;
}

} // namespace

std::vector<SharedLibrary> parseLoaderListing(std::string_view listing) {
    constexpr std::string_view kArrow = " => ";
    std::vector<SharedLibrary> libraries;
    std::istringstream lines{std::string(listing)};
    for (std::string line; std::getline(lines, line);) {
        const std::size_t arrow = line.find(kArrow);
        if (line.starts_with('\t') && arrow != std::string::npos) {
            const std::string target = line.substr(arrow + kArrow.size());
            libraries.push_back({line.substr(1, arrow - 1),
                                 target == "not found" ? "" : target.substr(0, target.rfind(" (0x"))});
        }
    }
    return libraries;
}

std::optional<FaultText> planPreload(const ProgramInfo& program, const std::string& directory,
                                     PreloadPlan& plan) {
    plan = {};
    std::vector<SharedLibrary> libraries =
        parseLoaderListing(loaderListing(program.path, debuginfo::ElfFile(program.path).interpreter()));
    for (const SharedLibrary& library : libraries) {
        if (library.path.empty()) {
            return FaultText{
                "program-library",
                "\"" + program.path + "\" cannot be loaded: the shared library " + library.name +
                    " was not found.",
                "Load the module or environment that provides it, or add its directory to LD_LIBRARY_PATH."};
        }
    }
    std::tie(plan.mpi, plan.mpiPath) = findMpi(libraries);
    plan.mpi.isStatic = plan.mpiPath.empty() && program.containsMpi;
    LinkedMpi expected = plan.mpi;
    if (plan.mpiPath.empty()) {
        if (auto later = expectedLibraries(program); !later.empty() || !launcherImpliesMpi()) {
            libraries = std::move(later);
            expected = findMpi(libraries).first;
        }
    }
    std::string name = recordedMpi(expected);
    if (name == "openmpi" && usesOpenMpi5(libraries)) {
        name = "openmpi5";
    }
    if (const char* chosen = std::getenv(trace::kMpiVariable);
        chosen != nullptr && *chosen != '\0' && plan.mpiPath.empty()) {
        name = chosen;
        if (std::ranges::count(kModuleNames, name) == 0) {
            return FaultText{"mpi-choice",
                             std::string(trace::kMpiVariable) + " is \"" + name +
                                 "\", which names no MPI module.",
                             "Set it to openmpi, openmpi5, mpich or abi."};
        }
    }
    std::vector<std::string_view> names{name};
    if (plan.mpi.dialect.empty() && !plan.mpiPath.empty()) {
        // Any module serves an unknown MPI: it wraps none of its functions, and only holds the rank for gdb.
        names.insert(names.end(), kModuleNames.begin(), kModuleNames.end());
    }
    for (const std::string_view one : names) {
        for (const std::string& candidate : {directory, addedModulesDirectory()}) {
            plan.module = candidate + moduleFile(one);
            if (::access(plan.module.c_str(), R_OK) == 0) {
                return std::nullopt;
            }
        }
    }
    return FaultText{"library-missing",
                     "The recording library \"" + directory + moduleFile(name) +
                         "\" is missing: Stopline has no module for this MPI on this host.",
                     std::string("Build it with `stopline-add-mpi MPICC`, where MPICC is the ") +
                         (name == "abi" ? "mpicc_abi" : "mpicc") + " of the program's MPI."};
}

std::string preloadName(const std::string& module) {
    if (module.find_first_of(" :$") == std::string::npos) {
        return module;
    }
    const std::filesystem::path path(module);
    const int directory = ::open(path.parent_path().c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
    return process::descriptorPath(directory) + "/" + path.filename().string();
}

} // namespace stopline::agent
