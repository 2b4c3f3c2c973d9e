#include "gdbmi/probe/vector_registers.h"

#include "gdbmi/flow/arithmetic.h"
#include "gdbmi/probe/ptrace_calls.h"

#include <array>
#include <cpuid.h>
#include <csignal>
#include <elf.h>
#include <sys/uio.h>
#include <sys/user.h>

namespace stopline::seek {

namespace {

// Components of the XSAVE area.
constexpr unsigned kSse = 1;
constexpr unsigned kUpperYmm = 2;
constexpr unsigned kMasks = 5;
constexpr unsigned kUpperZmm = 6;
constexpr unsigned kHighZmm = 7;

/// The bit that masks an exception lies this far above its flag.
constexpr unsigned kMaskShift = 7;

/// 0 for a component that the processor lacks.
std::size_t componentOffset(unsigned number) {
    static const auto offsets = [] {
        std::array<unsigned, kHighZmm + 1> all{0, offsetof(user_fpregs_struct, xmm_space)};
        for (unsigned i = kUpperYmm, unused = 0; i < all.size(); ++i) {
            __get_cpuid_count(0xd, i, &unused, &all[i], &unused, &unused);
        }
        return all;
    }();
    return offsets[number];
}

} // namespace

VectorRegisters::VectorRegisters(int thread) : m_area(4096, '\0') {
    iovec buffer{m_area.data(), m_area.size()};
    if (ptraceError({PTRACE_GETREGSET, thread, &buffer, NT_X86_XSTATE}) != 0) {
        checkedPtrace({PTRACE_GETFPREGS, thread, m_area.data()});
    }
}

std::string VectorRegisters::component(unsigned number, std::size_t offset, std::size_t size) const {
    const std::size_t begin = componentOffset(number) + offset;
    return componentOffset(number) != 0 && begin + size <= m_area.size() ? m_area.substr(begin, size)
                                                                         : std::string(size, '\0');
}

std::string VectorRegisters::vector(unsigned number) const {
    const std::size_t index = number % 16;
    return number >= 16 ? component(kHighZmm, index * 64, 64)
                        : component(kSse, index * 16, 16) + component(kUpperYmm, index * 16, 16) +
                              component(kUpperZmm, index * 32, 32);
}

std::string VectorRegisters::mask(unsigned number) const {
    return component(kMasks, std::size_t{number} * 8, 8);
}

bool FloatTraps::differs(int thread, std::uint32_t exceptions) const {
    const auto found = m_trapped.find(thread);
    return found != m_trapped.end() ? found->second != exceptions : exceptions != 0 || !m_trapped.empty();
}

void FloatTraps::set(int thread, std::uint32_t exceptions) {
    constexpr std::uint32_t kMaskBits = flow::kFloatExceptions << kMaskShift;
    user_fpregs_struct registers{};
    if (!differs(thread, exceptions) || !ptraceIfAlive({PTRACE_GETFPREGS, thread, &registers})) {
        return;
    }
    if (m_trapped.empty()) {
        m_programsMasks = registers.mxcsr & kMaskBits;
    }
    m_trapped[thread] = exceptions;
    registers.mxcsr = (registers.mxcsr & ~kMaskBits) | (m_programsMasks & ~(exceptions << kMaskShift));
    std::ignore = ptraceIfAlive({PTRACE_SETFPREGS, thread, &registers});
}

bool FloatTraps::hasCaused(int thread) const {
    siginfo_t info{};
    return differs(thread, 0) && ptraceIfAlive({PTRACE_GETSIGINFO, thread, &info}) &&
           info.si_code >= FPE_FLTDIV && info.si_code <= FPE_FLTINV;
}

std::uint32_t FloatTraps::raisedIn(int thread) {
    user_fpregs_struct registers{};
    return ptraceIfAlive({PTRACE_GETFPREGS, thread, &registers}) ? registers.mxcsr & flow::kFloatExceptions
                                                                 : 0;
}

} // namespace stopline::seek
