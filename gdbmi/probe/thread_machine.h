#pragma once

#include "gdbmi/flow/flow.h"
#include "gdbmi/probe/process_memory.h"
#include "gdbmi/probe/vector_registers.h"

#include <sys/user.h>

namespace stopline::seek {

/// The registers and memory of a traced thread, for as long as it stays stopped.
class ThreadMachine final : public flow::Machine {
  public:
    ThreadMachine(int thread, const user_regs_struct& registers, const ProcessMemory& memory)
        : m_thread(thread), m_registers(registers), m_memory(memory) {}

    [[nodiscard]] std::string read(flow::Location at, std::uint64_t size) const override;

  private:
    [[nodiscard]] std::string wholeRegister(flow::Location start) const;

    int m_thread;
    user_regs_struct m_registers;
    const ProcessMemory& m_memory;
    mutable std::optional<VectorRegisters> m_vectors;
};

} // namespace stopline::seek
