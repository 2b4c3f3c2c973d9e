// The constants and inline functions of machine.h, which includes this file.
#pragma once

#include <cstdint>

#define STOPLINE_FRAME_TOP() __builtin_frame_address(0)

namespace stopline::machine {

inline constexpr const char* kProcessorName = "x86-64";
inline constexpr std::uint64_t kLargestPageBytes = 4096;
inline constexpr unsigned kAddressBits = 47;

inline constexpr bool kCallsPushReturnAddress = true;
/// A signal handler can make its thread execute a single instruction.
inline constexpr bool kStepsInHandlers = true;
/// See detour.h.
inline constexpr bool kHasDetours = true;
/// Words of a thread's state that ptrace does not transfer with the general registers.
inline constexpr unsigned kRegistersApart = 0;

// Fixed addresses. The kernel places the program's mappings below 0x1556'0000'0000 if the stack is unlimited,
// and above 0x2aaa'0000'0000 otherwise. Stored data logs have addresses of the live heap.
inline constexpr std::uintptr_t kHeapBytes = std::uintptr_t{1} << 41;
inline constexpr std::uintptr_t kReplayHeapBegin = 0x1800'0000'0000; ///< two ranges for MPI's mappings follow
inline constexpr std::uintptr_t kPythonBlock = 0x1fff'0000'0000;
inline constexpr std::uintptr_t kWindowBlock = 0x1fff'8000'0000;
inline constexpr std::uintptr_t kAsideBegin = 0x2000'0000'0000;
inline constexpr std::uintptr_t kAsideBytes = 0x0800'0000'0000;
inline constexpr std::uintptr_t kLiveHeapBegin = 0x2800'0000'0000;

using Opcode = unsigned char;
inline constexpr Opcode kBreakpointOpcode = 0xcc;
inline constexpr Opcode kReturnOpcode = 0xc3;
/// The DWARF numbers of the registers that calls preserve, the frame pointer first: rbp, rbx, r12 to r15.
inline constexpr int kSavedRegisters[] = {6, 3, 12, 13, 14, 15};

inline constexpr unsigned long kHasRestorer = 0x04000000; ///< SA_RESTORER
inline constexpr std::uint32_t kAuditArch = 0xc000003e;   ///< AUDIT_ARCH_X86_64
/// AUDIT_ARCH_I386: system calls with other numbers, which a process can make too.
inline constexpr std::uint32_t kForeignAuditArch = 0x40000003;

inline constexpr int kStatVersion = 1; ///< This is the version argument of __xstat.
inline constexpr const char* kFirstGlibcVersion = "GLIBC_2.2.5";
/// The interposed functions whose first version differs from the current one. The first realpath cannot
/// allocate, and the first condition variables have another layout.
inline constexpr const char* kCurrentGlibcVersions[][2] = {{"glob", "GLIBC_2.27"},
                                                           {"posix_spawn", "GLIBC_2.15"},
                                                           {"posix_spawnp", "GLIBC_2.15"},
                                                           {"pthread_cond_broadcast", "GLIBC_2.3.2"},
                                                           {"pthread_cond_signal", "GLIBC_2.3.2"},
                                                           {"pthread_cond_timedwait", "GLIBC_2.3.2"},
                                                           {"pthread_cond_wait", "GLIBC_2.3.2"},
                                                           {"realpath", "GLIBC_2.3"},
                                                           {"timer_create", "GLIBC_2.3.3"},
                                                           {"timer_delete", "GLIBC_2.3.3"},
                                                           {"timer_settime", "GLIBC_2.3.3"}};

inline std::uint64_t pageBytes() {
    return kLargestPageBytes;
}

inline void trap() {
    asm volatile("int3" ::: "memory");
}

inline std::uint64_t readCycleCounter() {
    return __builtin_ia32_rdtsc();
}

inline std::intptr_t returnSlotOf(std::intptr_t callerStackPointer, std::intptr_t) {
    return callerStackPointer - 8;
}

inline std::intptr_t returnAddressAt(std::intptr_t slot) {
    return *reinterpret_cast<const std::intptr_t*>(slot);
}

inline bool hasWideHash() {
    return __builtin_cpu_supports("avx2");
}

} // namespace stopline::machine
