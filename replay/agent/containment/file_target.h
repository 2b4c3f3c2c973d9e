#pragma once

#include "replay/agent/containment/system_call.h"

#include <filesystem>

namespace stopline::containment {

enum class Follow : bool { No, Yes };

/// The file that a path leads to in a traced thread.
struct FileTarget {
    enum class State : std::uint8_t {
        Exists,
        Absent,      ///< its directory exists
        Unreachable, ///< a directory on the way is missing, so the call fails
        Unknown,
    };
    State state = State::Unknown;
    /// Without symbolic links. A file that has no name, such as a pipe, keeps its link in /proc.
    std::filesystem::path path = {};
    mode_t mode = 0;

    /// An empty path names the descriptor `directory` itself.
    [[nodiscard]] static FileTarget find(const SystemCall& call, int directory, const std::string& path,
                                         Follow follow);
    [[nodiscard]] bool isWithin(const std::filesystem::path& folder) const;
};

} // namespace stopline::containment
