// The debug, vector and floating-point registers of traced threads. The folder of the processor implements
// this.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/processor/registers.h"
#include "replay/protocol/mark.h"
#include "replay/seeker/mechanisms/flow/flow.h"

#include <map>
#include <span>

namespace stopline::seek {

using processor::Registers;

void setStackPointer(Registers& registers, Address value);
/// Changes bytes of a general register in `registers`, or of a vector register in the stopped thread. False
/// for any other register.
[[nodiscard]] bool writeRegister(int thread, Registers& registers, flow::Location at,
                                 const std::string& bytes);
/// The thread must be stopped. False if it is being killed.
[[nodiscard]] bool setDebugRegisters(int thread, std::span<const Trigger> triggers);
/// One bit for each register that has caused the present stop.
[[nodiscard]] unsigned takeDebugStatus(int thread);

/// The registers and memory of a traced thread, for as long as it stays stopped.
class ThreadMachine final : public flow::Machine {
  public:
    ThreadMachine(int thread, const Registers& registers, const process::ProcessMemory& memory)
        : m_thread(thread), m_registers(registers), m_memory(memory) {}

    [[nodiscard]] std::string read(flow::Location at, std::uint64_t size) const override;

  private:
    [[nodiscard]] std::string wholeRegister(flow::Location start) const;

    int m_thread;
    Registers m_registers;
    const process::ProcessMemory& m_memory;
    mutable std::string m_vectors; ///< read at the first use
};

/// Makes floating-point exceptions trap in some threads of one process. See flow::kFloatExceptions. The
/// Tracee of that process owns it.
class FloatTraps {
  public:
    /// The thread must be stopped. The exceptions that the program itself traps stay as they are.
    void set(int thread, std::uint32_t exceptions);
    /// A new thread inherits its traps, so it may need set() although it has never had any.
    [[nodiscard]] bool differs(int thread, std::uint32_t exceptions) const;
    /// The SIGFPE of this stopped thread is due to set().
    [[nodiscard]] bool hasCaused(int thread) const;

    /// The exceptions that a stopped thread has raised so far.
    [[nodiscard]] static std::uint32_t raisedIn(int thread);

  private:
    std::map<int, std::uint32_t> m_trapped;
    std::uint32_t m_programsMasks = 0; ///< valid once a thread is in m_trapped
};

} // namespace stopline::seek
