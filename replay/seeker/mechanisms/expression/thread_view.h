#pragma once

#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

namespace stopline::expression {

/// The expression has no value at this moment. The text says why, in a few words.
struct NoValue : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// A stopped thread.
struct ThreadView {
    std::vector<std::uint64_t> registers; ///< the general ones in DWARF's order, and the pc
    std::function<std::string(unsigned number)> vectorRegister;
    /// Reads memory. The result is shorter where the memory ends.
    std::function<std::string(std::uint64_t address, std::uint64_t size)> read;
    const ThreadView* entry = nullptr; ///< the registers when its function was entered, if they are known
    std::vector<std::int64_t> counters = {}; ///< of the array section that is being read
};

} // namespace stopline::expression
