#include "gdbmi/base/process/process_facts.h"

#include "gdbmi/base/process/proc_files.h"

#include <cstring>
#include <elf.h>
#include <filesystem>
#include <sstream>
#include <sys/stat.h>

namespace stopline::process {

namespace {

std::vector<std::string> nullSeparatedWords(const std::string& text) {
    std::vector<std::string> words;
    std::istringstream stream(text);
    for (std::string word; std::getline(stream, word, '\0');) {
        words.push_back(word);
    }
    return words;
}

} // namespace

std::string programOf(pid_t pid) {
    return linkTarget(programLink(pid));
}

std::string ownProgram() {
    return linkTarget(kOwnProgramLink);
}

std::string besideOwnProgram(const std::string& name) {
    return std::filesystem::path(ownProgram()).replace_filename(name);
}

std::vector<std::string> argumentsOf(pid_t pid) {
    return nullSeparatedWords(readWholeFile(folderOf(pid) + "/cmdline"));
}

std::vector<std::string> environmentOf(pid_t pid) {
    return nullSeparatedWords(environmentBlockOf(pid));
}

std::string environmentBlockOf(pid_t pid) {
    return readWholeFile(folderOf(pid) + "/environ");
}

std::string auxiliaryVectorOf(pid_t pid) {
    return readWholeFile(folderOf(pid) + "/auxv");
}

std::uint64_t auxiliaryValue(std::string_view auxiliaryVector, std::uint64_t type) {
    for (std::size_t at = 0; at + sizeof(Elf64_auxv_t) <= auxiliaryVector.size();
         at += sizeof(Elf64_auxv_t)) {
        Elf64_auxv_t entry{};
        std::memcpy(&entry, auxiliaryVector.data() + at, sizeof entry);
        if (entry.a_type == type) {
            return entry.a_un.a_val;
        }
    }
    return 0;
}

std::string namespaceOf(pid_t pid, const std::string& kind) {
    return linkTarget(folderOf(pid) + "/ns/" + kind);
}

std::string ownNamespace(const std::string& kind) {
    return linkTarget("/proc/self/ns/" + kind);
}

std::uint64_t ownPidNamespaceNumber() {
    struct stat status {};
    return ::stat("/proc/self/ns/pid", &status) == 0 ? status.st_ino : 0;
}

} // namespace stopline::process
