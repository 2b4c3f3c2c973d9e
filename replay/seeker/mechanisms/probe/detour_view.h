#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/processor/registers.h"
#include "replay/protocol/mark.h"
#include "tracelib/machine/atomic_detour.h"

#include <functional>

namespace stopline::seek {

/// Shows a process as if the library had not given detours to its atomic instructions. It keeps nothing but
/// its reader, whose memory must outlive it.
class DetourView {
  public:
    /// The result is shorter where the memory ends.
    using Reader = std::function<std::string(Address address, std::uint64_t size)>;

    struct Patch {
        Address site = 0;
        Address resume = 0;
        Address jumpEnd = 0; ///< the jump can include bytes of the next instructions
        Address pad = 0;
        Address lockedCopy = 0; ///< a thread comes here at its turn
        std::string original;
    };
    /// A place in the body of a detour.
    struct Place {
        machine::DetourBody::Stage stage;
        Address stageEnd = 0;
        Address pc = 0; ///< in the program
        Address lock = 0;
    };

    explicit DetourView(Reader read) : m_read(std::move(read)) {}
    explicit DetourView(const process::ProcessMemory& memory)
        : m_read([&memory](Address address, std::uint64_t size) { return memory.read(address, size); }) {}

    /// Returns the patches that begin in this range.
    [[nodiscard]] std::vector<Patch> patchesIn(Address address, std::uint64_t size) const;
    /// The memory without the patches that begin in it.
    [[nodiscard]] std::string code(Address address, std::uint64_t size) const;
    [[nodiscard]] std::optional<Place> placeAt(Address pc) const;
    /// The program's address for an instruction that may be in a body.
    [[nodiscard]] Address siteOf(Address pc) const;
    /// Returns the registers with the program's address and stack pointer.
    [[nodiscard]] processor::Registers inProgram(processor::Registers registers) const;

  private:
    [[nodiscard]] std::optional<machine::DetourBody> bodyAround(Address pc) const;

    Reader m_read;
};

/// Takes the stopped threads of a probe out of bodies. Such a thread keeps the lock of the atomic
/// instructions until it goes on, so the next one cannot overwrite the value that it has stored. The Tracee
/// owns it.
class DetourExits {
  public:
    explicit DetourExits(const process::ProcessMemory& memory) : m_memory(memory) {}

    /// Acts if the thread has just executed the copy, or with `faulted` has failed to.
    void leave(int thread, processor::Registers& registers, bool faulted);
    void beforeRestart(int thread);

  private:
    const process::ProcessMemory& m_memory;
    int m_holder = 0;
    Address m_lock = 0;
};

} // namespace stopline::seek
