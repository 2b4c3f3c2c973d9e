// The constants and inline functions of machine.h, which includes this file. See also those of x86-64.
#pragma once

#include <bit>
#include <csignal>
#include <cstdint>
#include <sys/syscall.h>
#include <unistd.h>

// The kernel has only the successors of these calls, such as openat. It fails these numbers with ENOSYS.
#define SYS_access 65536
#define SYS_alarm 65537
#define SYS_arch_prctl 65538
#define SYS_chmod 65539
#define SYS_chown 65540
#define SYS_creat 65541
#define SYS_dup2 65542
#define SYS_epoll_create 65543
#define SYS_epoll_wait 65544
#define SYS_eventfd 65545
#define SYS_fork 65546
#define SYS_futimesat 65547
#define SYS_getdents 65548
#define SYS_getpgrp 65549
#define SYS_inotify_init 65550
#define SYS_lchown 65551
#define SYS_link 65552
#define SYS_lstat 65553
#define SYS_mkdir 65554
#define SYS_mknod 65555
#define SYS_open 65556
#define SYS_pause 65557
#define SYS_pipe 65558
#define SYS_poll 65559
#define SYS_readlink 65560
#define SYS_rename 65561
#define SYS_rmdir 65562
#define SYS_select 65563
#define SYS_signalfd 65564
#define SYS_stat 65565
#define SYS_symlink 65566
#define SYS_time 65567
#define SYS_unlink 65568
#define SYS_utime 65569
#define SYS_utimes 65570
#define SYS_vfork 65571

// The frame address lies below the function's variables.
#define STOPLINE_FRAME_TOP() __builtin_dwarf_cfa()

namespace stopline::machine {

inline constexpr const char* kProcessorName = "AArch64";
inline constexpr std::uint64_t kLargestPageBytes = 65536;
inline constexpr unsigned kAddressBits = 48;

inline constexpr bool kCallsPushReturnAddress = false;
inline constexpr bool kStepsInHandlers = false;
inline constexpr bool kHasDetours = false;
/// These are the thread pointer and the number of the system call.
inline constexpr unsigned kRegistersApart = 2;

// Fixed addresses. The kernel places the program's mappings above a quarter of the address space, which has
// 47 or 48 bits.
inline constexpr std::uintptr_t kHeapBytes = std::uintptr_t{1} << 41;
inline constexpr std::uintptr_t kAsideBegin = 0x0800'0000'0000;
inline constexpr std::uintptr_t kAsideBytes = 0x0800'0000'0000;
inline constexpr std::uintptr_t kLiveHeapBegin = 0x1000'0000'0000;
inline constexpr std::uintptr_t kReplayHeapBegin = 0x1800'0000'0000; ///< two ranges for MPI's mappings follow
inline constexpr std::uintptr_t kPythonBlock = 0x1fff'0000'0000;
inline constexpr std::uintptr_t kWindowBlock = 0x1fff'8000'0000;

using Opcode = std::uint32_t;
inline constexpr Opcode kBreakpointOpcode = 0xd4200000; ///< brk 0, as gdb writes it
inline constexpr Opcode kReturnOpcode = 0xd65f03c0;
/// The DWARF numbers of the registers that calls preserve, the frame pointer first.
inline constexpr int kSavedRegisters[] = {29, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28};

inline constexpr unsigned long kHasRestorer = 0;               ///< handlers return through the vDSO
inline constexpr std::uint32_t kAuditArch = 0xc00000b7;        ///< AUDIT_ARCH_AARCH64
inline constexpr std::uint32_t kForeignAuditArch = 0x40000028; ///< AUDIT_ARCH_ARM

inline constexpr int kStatVersion = 0; ///< This is the version argument of __xstat.
inline constexpr const char* kFirstGlibcVersion = "GLIBC_2.17";
inline constexpr const char* kCurrentGlibcVersions[][2] = {{"glob", "GLIBC_2.27"}};

/// libc only reads a variable for it. The shift spares the callers their divisions.
inline std::uint64_t pageBytes() {
    return std::uint64_t{1} << std::countr_zero(static_cast<unsigned>(getpagesize()));
}

/// A brk instruction would trap again on resuming.
inline void trap() {
    stoplineSystemCall(SYS_tgkill, stoplineSystemCall(SYS_getpid), stoplineSystemCall(SYS_gettid), SIGTRAP);
}

inline std::uint64_t readCycleCounter() {
    std::uint64_t ticks = 0;
    asm volatile("isb; mrs %0, cntvct_el0" : "=r"(ticks));
    return ticks;
}

inline std::intptr_t returnSlotOf(std::intptr_t, std::intptr_t framePointer) {
    return framePointer + 8;
}

inline std::intptr_t returnAddressAt(std::intptr_t slot) {
    std::intptr_t address = *reinterpret_cast<const std::intptr_t*>(slot);
    // xpaclri, which does nothing on a processor without pointer authentication.
    asm("mov x30, %0; hint 7; mov %0, x30" : "+r"(address) : : "x30");
    return address;
}

inline bool hasWideHash() {
    return false;
}

} // namespace stopline::machine
