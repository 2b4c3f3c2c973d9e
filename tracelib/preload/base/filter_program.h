#pragma once

#include "tracelib/preload/base/kernel.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

// Older kernel headers lack these, but the kernel that runs the program may have them.
#ifndef SYS_clone3
#define SYS_clone3 435
#endif
#ifndef SYS_faccessat2
#define SYS_faccessat2 439
#endif

namespace stopline::preload {

/// Assembles a seccomp filter and installs it. The caller must stay within kMostInstructions, because add()
/// does not check that.
class FilterProgram {
  public:
    static constexpr std::size_t kMostInstructions = 320;
    static constexpr std::uint8_t kAllowFromLength = 5;

    void load(std::size_t offset) {
        add({BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)});
    }
    void skipUnless(std::uint32_t value, std::uint8_t count) {
        add({BPF_JMP | BPF_JEQ | BPF_K, 0, count, value});
    }
    void answer(std::uint32_t action) { add({BPF_RET | BPF_K, 0, 0, action}); }
    void answerIf(std::uint32_t value, std::uint32_t action) {
        skipUnless(value, 1);
        answer(action);
    }
    /// Allows the calls of the system call instruction that ends at this address.
    void allowFrom(const void* returnAddress) {
        const auto address = reinterpret_cast<std::uint64_t>(returnAddress);
        load(offsetof(seccomp_data, instruction_pointer));
        skipUnless(static_cast<std::uint32_t>(address), 3);
        load(offsetof(seccomp_data, instruction_pointer) + sizeof(std::uint32_t));
        answerIf(static_cast<std::uint32_t>(address >> 32), SECCOMP_RET_ALLOW);
    }
    void decideByFlags(std::uint32_t call, std::size_t argument, std::uint32_t flags, bool allowIfSet) {
        skipUnless(call, 4);
        load(offsetof(seccomp_data, args) + argument * sizeof(std::uint64_t));
        add({BPF_JMP | BPF_JSET | BPF_K, 0, 1, flags});
        answer(allowIfSet ? SECCOMP_RET_ALLOW : SECCOMP_RET_TRAP);
        answer(allowIfSet ? SECCOMP_RET_TRAP : SECCOMP_RET_ALLOW);
    }
    bool install(unsigned long flags = 0) {
        const sock_fprog program{m_count, m_instructions};
        return kernel(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1) == 0 &&
               kernel(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW | flags,
                      &program) == 0;
    }

  private:
    void add(const sock_filter& instruction) { m_instructions[m_count++] = instruction; }

    sock_filter m_instructions[kMostInstructions] = {};
    std::uint16_t m_count = 0;
};

} // namespace stopline::preload
