// The memory map of a process, from /proc/PID/maps.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stopline::process {

struct Mapping {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    std::uint64_t offset = 0; ///< This is the offset in the file.
    bool writable = false;
    bool executable = false;
    bool shared = false;
    bool deleted = false; ///< The file has been removed or replaced.
    std::string path;     ///< It is a file, a name such as [stack], or empty.

    [[nodiscard]] bool isFile() const { return path.starts_with('/'); }
    [[nodiscard]] bool isCode() const { return executable && isFile(); }
    friend bool operator==(const Mapping&, const Mapping&) = default;
};

/// Skips damaged lines.
[[nodiscard]] std::vector<Mapping> parseMaps(std::string_view text);
/// The mappings in ascending order. There are none if the process has ended, or may not be inspected.
[[nodiscard]] std::vector<Mapping> mapsOf(long pid);
/// The path without the " (deleted)" that the kernel adds once the file has been removed or replaced.
[[nodiscard]] std::string withoutDeleted(std::string_view path);
/// A path that still leads to a deleted file of the process. Only its program has one; otherwise it is empty.
[[nodiscard]] std::string pathOfDeleted(long pid, const Mapping& mapping);

} // namespace stopline::process
