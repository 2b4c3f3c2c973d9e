// The library's support for the translated code of a memory search. See resources/docs/internals/memory.md.
#pragma once

#include <cstdint>

extern "C" {
/// Translated code calls these with an address and a size on the stack. They return if all those bytes may be
/// accessed, and otherwise return behind the jump that follows the call. The second one keeps the flags. A
/// size of kWholeString stands for a terminated string.
void stoplineCheckRange();
void stoplineCheckRangeKeepingFlags();
}

namespace stopline::machine {

inline constexpr std::uint64_t kWholeString = UINT64_MAX;

// Only the seeker has the library map these, so they must suit only the processors that it supports.
/// One byte for each 8 bytes of the address space. The kernel maps nothing here by itself.
inline constexpr std::uintptr_t kShadowBegin = 0x4000'0000'0000;
inline constexpr std::uintptr_t kShadowBytes = 0x1000'0000'0000;
inline constexpr std::uintptr_t kMemoryAreaBegin = 0x3ffe'0000'0000;
inline constexpr std::uintptr_t kCodeCacheBegin = 0x3fff'0000'0000;
inline constexpr std::uintptr_t kCodeCacheBytes = std::uintptr_t{1} << 30;

} // namespace stopline::machine
