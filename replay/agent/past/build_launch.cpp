#include "replay/agent/past/build_launch.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/debuginfo/link_facts.h"
#include "tracelib/format/control/other_build.h"
#include "tracelib/format/control/second_replay.h"

#include <algorithm>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

using debuginfo::ElfFile;
using debuginfo::LinkFacts;

std::vector<char*> listForExec(std::vector<std::string>& words) {
    std::vector<char*> list(words.size() + 1);
    std::ranges::transform(words, list.begin(), [](std::string& word) { return word.data(); });
    return list;
}

std::set<std::string> mpiLibrariesOf(const ElfFile& file) {
    std::set<std::string> names;
    std::ranges::copy_if(file.neededLibraries(), std::inserter(names, names.end()),
                         [](const std::string& name) { return name.starts_with("libmpi"); });
    return names;
}

bool excludeEachOther(const std::set<std::string>& one, const std::set<std::string>& other) {
    return !one.empty() && !other.empty() &&
           std::ranges::none_of(one, [&](const std::string& name) { return other.contains(name); });
}

/// The value of trace::kOtherBuildVariable.
std::string predefinedObjects(const LinkFacts& original, const LinkFacts& other) {
    std::map<std::string, std::uint64_t> offsets = original.variables;
    for (const auto& variable : other.variables) {
        offsets.emplace(variable.first, 0);
    }
    std::string text;
    for (const auto& [name, offset] : offsets) {
        text += name.starts_with("ompi_") ? name + '=' + std::to_string(offset) + ',' : "";
    }
    return text;
}

} // namespace

BuildLaunch::BuildLaunch(std::string path, pid_t rank)
    : m_path(std::move(path)), m_rank(rank), m_arguments(process::argumentsOf(rank)) {
    for (const std::string& entry : process::environmentOf(rank)) {
        if (const std::size_t equals = entry.find('='); equals != std::string::npos) {
            m_environment.emplace(entry.substr(0, equals), entry.substr(equals + 1));
        }
    }
}

std::string BuildLaunch::whyNot() const {
    if (::access(m_path.c_str(), R_OK | X_OK) != 0) {
        return std::string("it cannot be executed on the rank's host (") + std::strerror(errno) + ")";
    }
    const ElfFile original(process::programLink(m_rank));
    const ElfFile other(m_path);
    // Without the preloaded library, nothing would keep the program from the job and its files.
    if (other.interpreter().empty() || other.architecture() != original.architecture()) {
        return "it is not a dynamically linked program for this processor (name the program itself, not a "
               "script)";
    }
    const auto preload = m_environment.find("LD_PRELOAD");
    if (std::error_code ignored;
        !std::filesystem::equivalent(process::pathSeenBy(m_rank, "/"), "/", ignored) || m_arguments.empty() ||
        preload == m_environment.end() ||
        ::access(preload->second.substr(0, preload->second.find(':')).c_str(), R_OK) != 0) {
        return "the rank runs in a container, or Stopline's library has been removed";
    }
    if (excludeEachOther(LinkFacts(original).sources, LinkFacts(other).sources)) {
        return "it is another program, with none of the job's source files";
    }
    if (excludeEachOther(mpiLibrariesOf(original), mpiLibrariesOf(other))) {
        return "it is linked with another MPI than the job's program";
    }
    return {};
}

void BuildLaunch::prepend(const std::string& name, const std::string& value) {
    if (!value.empty()) {
        std::string& list = m_environment[name];
        list = list.empty() ? value : value + ':' + list;
    }
}

void BuildLaunch::prepareEnvironment() {
    const LinkFacts other{ElfFile(m_path)};
    set(trace::kOtherBuildVariable,
        predefinedObjects(LinkFacts(ElfFile(process::programLink(m_rank))), other));
    m_environment.erase(trace::kSecondReplayVariable);
    std::erase_if(m_environment, [](const auto& one) { return one.first.starts_with("PMIX_SERVER_URI"); });

    // The job's LD_LIBRARY_PATH would lead to the optimised libraries.
    std::error_code ignored;
    const auto own = std::filesystem::canonical(m_path, ignored).parent_path();
    const auto jobs = std::filesystem::path(process::programOf(m_rank)).parent_path();
    for (const char* place : {"../lib64", "../lib", "lib", "."}) {
        if (std::filesystem::is_directory(own / place, ignored) &&
            !std::filesystem::equivalent(own / place, jobs / place, ignored)) {
            prepend("LD_LIBRARY_PATH", (own / place).lexically_normal());
        }
    }
    prepend("LD_LIBRARY_PATH", other.runPath);

    // The first report ends the replay, so mostly harmless ones are off. Filled blocks would change messages.
    prepend("ASAN_OPTIONS",
            "detect_stack_use_after_return=1:alloc_dealloc_mismatch=0:new_delete_type_mismatch=0:"
            "detect_odr_violation=0:max_malloc_fill_size=0");
    const std::string reporting = ":symbolize=0:color=never:log_path=stderr:abort_on_error=1";
    m_environment["ASAN_OPTIONS"] += reporting + ":halt_on_error=1:detect_leaks=0:verify_asan_link_order=0";
    m_environment["UBSAN_OPTIONS"] += reporting + ":print_stacktrace=0";
    set("GFORTRAN_ERROR_BACKTRACE", "0");
}

pid_t BuildLaunch::start(int errors, const sigset_t& signalMask) {
    prepareEnvironment();
    std::vector<std::string> entries;
    std::ranges::transform(m_environment, std::back_inserter(entries),
                           [](const auto& one) { return one.first + '=' + one.second; });
    const std::vector<char*> arguments = listForExec(m_arguments);
    const std::vector<char*> variables = listForExec(entries);
    const std::string directory = process::directoryLink(m_rank);
    const pid_t pid = ::fork();
    if (pid == 0) {
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); // the loader of a setuid program would ignore LD_PRELOAD
        ::setpgid(0, 0);
        ::personality(ADDR_NO_RANDOMIZE);
        const int null = ::open("/dev/null", O_RDWR);
        if (null < 0) {
            ::_exit(127);
        }
        ::dup2(null, STDIN_FILENO);
        ::dup2(null, STDOUT_FILENO);
        ::dup2(errors, STDERR_FILENO);
        process::closeDescriptorsFrom(3);
        std::ignore = ::chdir(directory.c_str());
        ::sigprocmask(SIG_SETMASK, &signalMask, nullptr);
        ::execve(m_path.c_str(), arguments.data(), variables.data());
        ::_exit(127);
    }
    return pid;
}

} // namespace stopline::agent
