// With Checks::Samples, each thread of a probe logs the operands of chosen instructions.
#pragma once

#include "replay/seeker/mechanisms/flow/location.h"

#include <cstdint>
#include <vector>

namespace stopline::translation {

/// The data that one instruction logs. Each part takes a multiple of 8 bytes.
struct Sampling {
    struct Part {
        /// In place of a register: the address of the memory operand, followed by its bytes.
        static constexpr flow::Location kMemory = 0;
        flow::Location at = kMemory;
        std::uint32_t bytes = 0;
        [[nodiscard]] std::uint32_t room() const { return (bytes + 7) / 8 * 8 + (at == kMemory ? 8 : 0); }
    };
    std::uint32_t site = 0;
    std::vector<Part> before = {};
    std::vector<Part> after = {};
};

/// Precedes the parts.
struct SampleHeader {
    std::uint32_t site;
    std::uint32_t epoch; ///< the word at kNextTicket, which counts the atomic instructions of all threads
};

/// The start of a thread's stream. Positions are offsets from there.
struct SampleStream {
    static constexpr std::uint64_t kFirst = 0xf00000;
    static constexpr std::uint64_t kFull = 0x1000000; ///< the third byte of the position becomes zero
    std::uint64_t position = kFirst;
    std::uint64_t threadPointer = 0;
};

} // namespace stopline::translation
