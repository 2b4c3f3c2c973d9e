// Replaces one instruction of the program by a jump, and leaves all others in place.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace stopline::machine {

using Code = std::span<const std::uint8_t>;

/// Returns 0 if `code` does not begin with a whole, known instruction.
[[nodiscard]] std::size_t instructionLength(Code code);
struct InstructionShape {
    std::size_t length = 0;
    /// This is the offset of the byte that describes its operands, or 0 if it has none.
    std::size_t modRmOffset = 0;
};
[[nodiscard]] InstructionShape instructionShape(Code code);

/// The target of the jump. The seeker and stops/detours.py read it, also in stored images.
struct DetourPad {
    static constexpr std::array<char, 7> kName{"detour"};

    std::array<std::uint8_t, 17> code{}; ///< It goes on at `entry`.
    std::array<char, 7> name = kName;
    std::intptr_t resume = 0; ///< This is the address after the instruction.
    std::intptr_t entry = 0;
    std::intptr_t self = 0; ///< The pad's own address serves an indirect jump.
};
static_assert(sizeof(DetourPad) == 48, "stored images have this size");

/// A planned detour: the patch for the instruction, and the places of its pads. The jump can be longer than
/// the instruction. Those behind it must stay, since they can be targets of branches and breakpoints. Their
/// bytes therefore serve as part of the jump's distance, and each combination of breakpoints has its own pad.
struct Detour {
    static constexpr std::size_t kPadBytes = sizeof(DetourPad);
    static constexpr std::size_t kMostPads = 16;
    /// The entries with and without the handler differ in this bit.
    static constexpr std::uint8_t kBypass = 32;

    std::array<std::uint8_t, 15> patch{}; ///< These bytes take the place of the instruction.
    std::size_t patchBytes = 0;
    DetourPad pad;
    std::array<std::intptr_t, kMostPads> padPlaces{};
    std::size_t padCount = 0;
};

/// Tells whether a pad can be placed at an address.
using HasRoom = bool (*)(std::intptr_t address);
/// Plans the detour of an instruction that is shorter than a jump. `original` begins with it, and has neither
/// breakpoints nor detours. The pad gets no code and no entry. `sparesHeap` prefers low addresses to those
/// above the code.
[[nodiscard]] std::optional<Detour> planShortDetour(std::intptr_t site, Code original, HasRoom hasRoom,
                                                    bool sparesHeap);

struct DetourJump {
    std::intptr_t pad = 0;
    std::size_t length = 0;
};
/// Returns nothing unless `code`, which is from the address `site`, begins like the jump of a detour.
[[nodiscard]] std::optional<DetourJump> decodeDetourJump(std::intptr_t site, Code code);

} // namespace stopline::machine
