#include "gdbmi/base/process/process_maps.h"

#include "gdbmi/base/process/proc_files.h"

#include <algorithm>
#include <charconv>
#include <optional>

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
    const std::string program = programLink(pid_t(pid));
    return linkTarget(program) == mapping.path + std::string(kDeleted) ? program : "";
}

} // namespace stopline::process
