#include "replay/protocol/host/container.h"

#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/protocol/host/agent_program.h"
#include "replay/protocol/host/descriptor_service.h"

#include <algorithm>
#include <filesystem>

namespace stopline::agent {
namespace {

std::string toolOf(const std::vector<std::string>& command) {
    return command.empty() ? std::string() : std::filesystem::path(command.front()).filename().string();
}

bool isApptainer(const std::vector<std::string>& command) {
    return toolOf(command) == "apptainer" || toolOf(command) == "singularity";
}

bool sharesNamespace(const std::string& output, const char* kind) {
    return output.find(process::ownNamespace(kind)) != std::string::npos;
}

} // namespace

std::vector<std::string> containerPrefix(const std::vector<std::string>& command) {
    if (toolOf(command) != "unshare" && !(isApptainer(command) && std::ranges::count(command, "exec") != 0)) {
        return {};
    }
    const auto program = std::find_if(command.begin() + 1, command.end(), [](const std::string& word) {
        return debuginfo::ElfFile(findExecutable(word)).valid();
    });
    return {command.begin(), program != command.end() ? program : command.begin()};
}

std::vector<std::string> containerVariables(const std::vector<std::string>& command,
                                            const std::vector<std::string>& directories) {
    if (!isApptainer(command)) {
        return {};
    }
    // Apptainer reads Singularity's variable unless its own is set. It also installs itself under both names.
    const char* name = toolOf(command) == "singularity" || std::getenv("SINGULARITY_BIND") != nullptr
                           ? "SINGULARITY_BIND"
                           : "APPTAINER_BIND";
    name = std::getenv("APPTAINER_BIND") != nullptr ? "APPTAINER_BIND" : name;
    const char* own = std::getenv(name);
    std::string list = own != nullptr ? own : "";
    for (const std::string& directory : directories) {
        if (directory.starts_with('/') &&
            directory.find_first_of(",:") == std::string::npos && // it has no quoting
            (',' + list + ',').find(',' + directory + ',') == std::string::npos) {
            list += (list.empty() ? "" : ",") + directory;
        }
    }
    return {name + ('=' + list)};
}

std::vector<std::string> containerProbe() {
    return {"/bin/sh", "-c",
            "readlink /proc/self/ns/pid /proc/self/ns/net /proc/self/ns/user; echo \"preload=$LD_PRELOAD\"; "
            "while read -r line; do case $line in */libstopline-mpi-*) echo module=loaded;; esac; done "
            "</proc/self/maps"};
}

std::optional<FaultText> containerFault(const std::string& output, const std::string& module) {
    const auto has = [&output](const std::string& text) { return output.find(text) != std::string::npos; };
    if (!has("pid:[")) {
        return FaultText{"container", "The container does not run a shell with Stopline's module: " + output,
                         "Try the same command without Stopline. The image needs glibc 2.28 or later."};
    }
    if (!sharesNamespace(output, "pid")) {
        return pidNamespaceFault();
    }
    if (!sharesNamespace(output, "net") && !sharesNamespace(output, "user")) {
        return FaultText{"container", "The container has its own network, so a rank cannot reach its agent.",
                         "Let it share the host's network: omit --net."};
    }
    if (!has("preload=/")) {
        return FaultText{"container", "The container does not pass LD_PRELOAD on, so nothing is recorded.",
                         "Let it inherit the environment: omit --cleanenv and --containall."};
    }
    if (!has("module=loaded")) {
        return FaultText{"container", "The container cannot load " + module + ".",
                         "Show that directory in it at the same path. The path must not contain a space, a "
                         "comma or a colon."};
    }
    return std::nullopt;
}

} // namespace stopline::agent
