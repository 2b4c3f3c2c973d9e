// Leads the instructions that read the cycle counter to a function. Making them fault instead would also
// affect the kernel's clocks, child processes, and programs that block or handle the signal.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace stopline::machine {

using Code = std::span<const std::uint8_t>;

/// 0 if `code` does not begin with a whole, known instruction.
[[nodiscard]] std::size_t instructionLength(Code code);
struct InstructionShape {
    std::size_t length = 0;
    std::size_t modRmOffset = 0; ///< of the byte that describes its operands; 0: it has none
};
[[nodiscard]] InstructionShape instructionShape(Code code);
/// The offset of the first bytes that look like a reading, or the size. They may lie in another instruction.
[[nodiscard]] std::size_t findCycleReading(Code code);

struct CycleReading {
    std::uint64_t cycles;
    std::uint64_t processor; ///< 0 if the instruction does not tell
};
/// The handler may change the reading. `resume` is the address after the instruction.
using CycleHandler = void (*)(CycleReading& reading, std::intptr_t resume);
/// Only the calling thread's readings reach the handler, and only while `paused` is false. Returns false if
/// this processor cannot take detours.
bool handleCycleReadings(CycleHandler handler, const bool& paused);

/// A jump replaces the reading, and leads to a *pad* of code. The jump is longer than the reading, and the
/// instructions behind it must stay, since they can be targets of branches and breakpoints. Their bytes
/// therefore serve as part of the jump's distance, and each combination of breakpoints has its own pad.
struct CycleDetour {
    static constexpr std::size_t kPadBytes = 48;
    static constexpr std::size_t kMostPads = 16;
    /// Adding kBypass to the byte at this offset of a pad makes it skip the handler.
    static constexpr std::size_t kSwitchOffset = 32;
    static constexpr std::uint8_t kBypass = 32;

    std::array<std::uint8_t, 3> patch{}; ///< for the place of the reading
    std::size_t patchBytes = 0;
    std::intptr_t resume = 0;
    std::array<std::intptr_t, kMostPads> padPlaces{};
    std::size_t padCount = 0;

    [[nodiscard]] std::array<std::uint8_t, kPadBytes> padAt(std::intptr_t place) const;
};
/// `code` lies in memory, begins with the reading, and goes on to the end of its function. `hasRoom` tells
/// whether a pad can be placed at an address.
[[nodiscard]] std::optional<CycleDetour> planCycleDetour(Code code, bool (*hasRoom)(std::intptr_t address));

} // namespace stopline::machine
