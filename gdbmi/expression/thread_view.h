#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>

namespace stopline::expression {

/// The expression has no value at this moment. The text says why, in a few words.
struct NoValue : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// A stopped thread.
struct ThreadView {
    std::array<std::uint64_t, 17> registers; ///< rax to r15 in DWARF's order, and rip
    std::function<std::string(unsigned number)> vectorRegister;
    /// Shorter where the memory ends.
    std::function<std::string(std::uint64_t address, std::uint64_t size)> read;
};

} // namespace stopline::expression
