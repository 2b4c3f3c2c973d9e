#include "replay/seeker/questions/process_state/likely_causes.h"

#include "gdbmi/debuginfo/elf_file.h"
#include "replay/protocol/untyped_names.h"

#include <algorithm>
#include <array>

namespace stopline::verify {

namespace {

bool isInPythonPackage(const std::string& path) {
    return path.find("/site-packages/") != std::string::npos ||
           path.find("/dist-packages/") != std::string::npos;
}

/// Distributions put the libraries of a package into the interpreter's prefix, such as /usr/lib.
bool isBesideInterpreter(const std::string& path, const LoadedFiles& files) {
    return std::ranges::any_of(files.all(), [&path](const LoadedFile& file) {
        const std::size_t end = file.path.rfind("/bin/python");
        return end != std::string::npos && path.starts_with(file.path.substr(0, end) + "/lib");
    });
}

/// The first library, if only the globals of installed packages lead to the differences.
std::string installedOwnerOf(const MemoryDifferences& differences, const LoadedFiles& files) {
    std::string first;
    for (const MemoryDifferences::Entry* entry : differences.entries()) {
        const Root& root = differences.roots()[differences.objects()[entry->object].root];
        if (root.kind != Root::Kind::Data ||
            (!isInPythonPackage(root.name) && !isBesideInterpreter(root.name, files))) {
            return {};
        }
        first = first.empty() ? fileNameOf(root.name) : first;
    }
    return first;
}

bool isThreadStarter(const std::string& function) {
    constexpr std::array kPrefixes{"pthread_create", "thrd_create", "GOMP_parallel",
                                   "GOMP_teams",     "__kmpc_fork", "_ZNSt6thread15_M_start",
                                   "_ZN3tbb"};
    return std::ranges::any_of(kPrefixes, [&](const char* prefix) { return function.starts_with(prefix); });
}

} // namespace

std::string privateStateOf(const std::vector<Variable>& variables, const MemoryDifferences& differences,
                           const LoadedFiles& files, const std::vector<Variable>* ofScript) {
    if (variables.empty()) {
        return {};
    }
    if (const std::string collector = files.collector();
        !collector.empty() && std::ranges::all_of(variables, &std::string::empty, &Variable::live)) {
        return "the private state of " + collector;
    }
    const bool isPython = ofScript != nullptr;
    if (const std::string library = installedOwnerOf(differences, files);
        isPython && ofScript->empty() && !library.empty() &&
        std::ranges::all_of(variables, &std::string::empty, &Variable::live)) {
        return "the private state of " + library;
    }
    // Unset memory is filled after logged calls, but later code can leave other bytes on the stack.
    const auto mayBeNumber = [](const Variable& one) { return !one.live.empty() || isUntyped(one.name); };
    if (!std::ranges::all_of(variables, isUntyped, &Variable::name)) {
        return !isPython && std::ranges::all_of(variables, mayBeNumber) && differences.areRemainsOfAddresses()
                   ? "what an address has left in unset memory, such as the unused part of a union"
                   : "";
    }
    if (isPython) {
        return "the private state of Python";
    }
    if (differences.areCounters(false)) {
        return "counters of a library without debug information";
    }
    if (differences.areCounters(true)) {
        return "an unset value that code without debug information has copied";
    }
    return "";
}

bool startsOwnThreads(const LoadedFiles& files) {
    return std::ranges::any_of(files.all(), [](const LoadedFile& file) {
        return file.own && !isInPythonPackage(file.path) &&
               std::ranges::any_of(debuginfo::ElfFile(file.path).imports(),
                                   [](const auto& import) { return isThreadStarter(import.second); });
    });
}

} // namespace stopline::verify
