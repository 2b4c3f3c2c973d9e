#pragma once

#include <cerrno>
#include <cstring>
#include <stdexcept>

namespace stopline::history {

/// Why a history cannot be written or read. The text follows "because".
struct HistoryError : std::runtime_error {
    explicit HistoryError(const std::string& why, int error = 0)
        : std::runtime_error(why), systemError(error) {}

    [[nodiscard]] static HistoryError ofSystem(const std::string& what, int error = errno) {
        return HistoryError(what + " (" + std::strerror(error) + ")", error);
    }
    [[nodiscard]] bool isLackOfRoom() const { return systemError == ENOSPC || systemError == EDQUOT; }

    int systemError;
};

} // namespace stopline::history
