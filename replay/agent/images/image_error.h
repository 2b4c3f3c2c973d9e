#pragma once

#include <cerrno>
#include <cstring>
#include <stdexcept>

namespace stopline::agent {

/// Why an image cannot be saved or restored. The text follows "because".
struct ImageError : std::runtime_error {
    using std::runtime_error::runtime_error;

    [[nodiscard]] static ImageError ofSystem(const std::string& what, int error = errno) {
        return ImageError(what + " (" + std::strerror(error) + ")");
    }
};

} // namespace stopline::agent
