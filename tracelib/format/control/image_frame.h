// Lets a reader unwind the stack of an image without restoring it.
#pragma once

#include <cstdint>

namespace stopline::trace {

/// The frame in which a checkpoint waits to be saved. It lies at the address ImageEntry::stack. That frame
/// has saved all other registers that its callers need.
struct ImageFrame {
    static constexpr std::uint64_t kMagic = 0x31'45'4d'41'52'46'4c'53; ///< "SLFRAME1"

    std::uint64_t magic = 0; ///< The image of an older library has other data here.
    std::uint64_t pc = 0;
    std::uint64_t stackPointer = 0;
    std::uint64_t framePointer = 0;
};

} // namespace stopline::trace
