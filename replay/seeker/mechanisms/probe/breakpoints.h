// The three ways in which a probe notices a trigger: patched code, debug registers and kernel counters.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/mark.h"

#include <span>

namespace stopline::seek {

/// Breakpoint instructions at any number of addresses. All threads hit them. The Tracee owns them.
class CodePatches {
  public:
    explicit CodePatches(const process::ProcessMemory& memory) : m_memory(memory) {}

    /// Call it once. The addresses must ascend. Those that are not mapped are left out.
    void insert(std::span<const Address> addresses);
    void removeAll();
    /// Does nothing for an address that was not inserted.
    void setActive(Address address, bool active);
    /// Returns the memory as it is without the breakpoints.
    [[nodiscard]] std::string read(Address address, std::uint64_t size) const;
    [[nodiscard]] bool has(Address address) const { return indexOf(address) < m_patches.size(); }
    [[nodiscard]] bool isActive(Address address) const {
        return has(address) && m_patches[indexOf(address)].active;
    }

  private:
    struct Patch {
        Address address;
        std::string original;
        bool active;
    };
    [[nodiscard]] std::size_t indexOf(Address address) const;

    const process::ProcessMemory& m_memory;
    std::vector<Patch> m_patches;
    std::vector<std::pair<Address, std::string>> m_originals; ///< of the chunks with patches
};

/// Covers memory with the aligned pieces that debug registers can watch.
[[nodiscard]] std::vector<Trigger> writeTriggers(Address address, std::uint64_t size);

/// Counts a trigger in the kernel, several times as fast as stops do. Sends SIGSTOP at the limit. The Tracee
/// owns it for one resumption.
class KernelCounter {
  public:
    KernelCounter(int thread, const Trigger& trigger, std::uint64_t limit);
    ~KernelCounter();
    KernelCounter(const KernelCounter&) = delete;
    KernelCounter& operator=(const KernelCounter&) = delete;

    /// False if perf events are denied, or no debug register is free.
    [[nodiscard]] bool valid() const { return m_file >= 0; }
    [[nodiscard]] std::uint64_t count() const;

  private:
    int m_file = -1;
};

} // namespace stopline::seek
