#include "gdbmi/probe/thread_machine.h"

#include <array>

namespace stopline::seek {

std::string ThreadMachine::read(flow::Location at, std::uint64_t size) const {
    const std::uint64_t offset = at % flow::kRegisterBytes;
    std::string bytes =
        flow::isRegister(at) ? wholeRegister(at - offset).erase(0, offset) : m_memory.read(at, size);
    bytes.resize(size);
    return bytes;
}

std::string ThreadMachine::wholeRegister(flow::Location start) const {
    const auto numberFrom = [start](flow::Location first) {
        return unsigned((start - first) / flow::kRegisterBytes);
    };
    if (start >= flow::maskRegister(0)) {
        const VectorRegisters& vectors = m_vectors ? *m_vectors : m_vectors.emplace(m_thread);
        return flow::isVector(start) ? vectors.vector(numberFrom(flow::vectorRegister(0)))
                                     : vectors.mask(numberFrom(flow::maskRegister(0)));
    }
    const user_regs_struct& r = m_registers;
    const std::array<std::uint64_t, 24> words{r.rax, r.rdx, r.rcx, r.rbx, r.rsi,    r.rdi,
                                              r.rbp, r.rsp, r.r8,  r.r9,  r.r10,    r.r11,
                                              r.r12, r.r13, r.r14, r.r15, r.eflags, r.fs_base};
    return {reinterpret_cast<const char*>(&words[numberFrom(flow::kRegisters)]), sizeof(std::uint64_t)};
}

} // namespace stopline::seek
