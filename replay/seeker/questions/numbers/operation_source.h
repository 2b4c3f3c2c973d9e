#pragma once

#include <cstdint>

namespace stopline::numbers {

/// The execution of an instruction that an operation belongs to.
struct Source {
    std::uint32_t site = 0;
    std::uint8_t lane = 0;
    bool isProduct = false;   ///< the first half of a fused operation
    std::uint16_t thread = 0; ///< in the order of their first operations
    int line = 0;
    std::uint32_t segment = 0; ///< among those of the replay
    std::uint64_t visit = 0;   ///< of the site by that thread in that segment, from 1
    std::uint64_t memory = 0;  ///< the address of its operand
    double result = 0;         ///< of the instruction
    bool isInMathLibrary = false;
};

} // namespace stopline::numbers
