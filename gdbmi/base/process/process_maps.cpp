#include "gdbmi/base/process/process_maps.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_tree.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <sys/stat.h>

namespace stopline::process {

namespace {

constexpr std::string_view kDeleted = " (deleted)";

std::string_view takeField(std::string_view& line, char separator) {
    const std::string_view field = line.substr(0, line.find(separator));
    line.remove_prefix(std::min(line.size(), line.find_first_not_of(separator, field.size())));
    return field;
}

bool takeHex(std::string_view& line, char separator, std::uint64_t& value) {
    const std::string_view field = takeField(line, separator);
    const auto [end, error] = std::from_chars(field.data(), field.data() + field.size(), value, 16);
    return error == std::errc() && end == field.data() + field.size();
}

/// "begin-end permissions offset device inode   path"
std::optional<Mapping> parseMapping(std::string_view line) {
    Mapping mapping;
    const bool hasRange = takeHex(line, '-', mapping.begin) && takeHex(line, ' ', mapping.end);
    const std::string_view permissions = takeField(line, ' ');
    if (!hasRange || mapping.begin >= mapping.end || permissions.size() != 4 ||
        !takeHex(line, ' ', mapping.offset) || takeField(line, ' ').empty() || takeField(line, ' ').empty()) {
        return std::nullopt;
    }
    mapping.writable = permissions[1] == 'w';
    mapping.executable = permissions[2] == 'x';
    mapping.shared = permissions[3] == 's';
    mapping.deleted = line.ends_with(kDeleted);
    mapping.path = withoutDeleted(line);
    return mapping;
}

/// It is 0 unless the process has code of a deleted file of that name.
std::uint64_t inodeOfDeletedCode(long pid, const std::string& name) {
    const std::string maps = readWholeFile(folderOf(pid_t(pid)) + "/maps");
    for (std::string_view text = maps; !text.empty();) {
        std::string_view line = takeField(text, '\n');
        const std::optional<Mapping> mapping = line.ends_with(name) ? parseMapping(line) : std::nullopt;
        if (mapping && mapping->executable && mapping->path.size() + kDeleted.size() == name.size()) {
            constexpr int kFieldsBeforeInode = 4;
            for (int field = 0; field < kFieldsBeforeInode; ++field) {
                takeField(line, ' ');
            }
            std::uint64_t inode = 0;
            std::from_chars(line.data(), line.data() + line.size(), inode);
            return inode;
        }
    }
    return 0;
}

/// A holder can have several earlier builds of one name.
std::string heldBuild(pid_t holder, const std::string& name, std::uint64_t inode) {
    for (const int descriptor : descriptorsOf(holder)) {
        std::string link = descriptorLink(holder, descriptor);
        struct stat status {};
        if (linkTarget(link) == name && ::stat(link.c_str(), &status) == 0 && status.st_ino == inode) {
            return link;
        }
    }
    return {};
}

} // namespace

std::string withoutDeleted(std::string_view path) {
    return std::string(path.substr(0, path.size() - (path.ends_with(kDeleted) ? kDeleted.size() : 0)));
}

std::vector<Mapping> parseMaps(std::string_view text) {
    std::vector<Mapping> mappings;
    while (!text.empty()) {
        if (auto mapping = parseMapping(takeField(text, '\n'))) {
            mappings.push_back(*std::move(mapping));
        }
    }
    return mappings;
}

std::vector<Mapping> mapsOf(long pid) {
    return parseMaps(readWholeFile(folderOf(pid_t(pid)) + "/maps"));
}

std::string pathOfDeleted(long pid, const Mapping& mapping) {
    const std::string name = mapping.path + std::string(kDeleted);
    if (std::string program = programLink(pid_t(pid)); linkTarget(program) == name) {
        return program;
    }
    const bool isMemory = mapping.path.starts_with("/memfd:") || mapping.path.starts_with("/dev/zero");
    const std::uint64_t inode = isMemory || mapping.shared ? 0 : inodeOfDeletedCode(pid, name);
    // The agent of a rank holds the rank's libraries open, and is an ancestor of all its processes.
    for (pid_t holder = inode != 0 ? parentOf(pid_t(pid)) : 0; holder > 1; holder = parentOf(holder)) {
        if (std::string held = heldBuild(holder, name, inode); !held.empty()) {
            return held;
        }
    }
    return {};
}

} // namespace stopline::process
