#include "replay/seeker/mechanisms/probe/hardware.h"

#include "gdbmi/base/process/traced_thread.h"
#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"
#include "replay/seeker/mechanisms/probe/trace_errors.h"

#include <array>
#include <cpuid.h>
#include <csignal>
#include <elf.h>
#include <sys/reg.h>

namespace stopline::seek {

namespace {

// Components of the XSAVE area.
constexpr unsigned kSse = 1;
constexpr unsigned kUpperYmm = 2;
constexpr unsigned kMasks = 5;
constexpr unsigned kUpperZmm = 6;
constexpr unsigned kHighZmm = 7;

/// The bits of flow::kFloatExceptions are the flags of MXCSR. The bit that masks one lies this far above it.
constexpr unsigned kMaskShift = 7;

constexpr std::size_t kStatusRegister = 6;
constexpr std::size_t kControlRegister = 7;

std::size_t debugRegisterOffset(std::size_t number) {
    return offsetof(user, u_debugreg) + number * sizeof(long);
}

bool pokeDebugRegister(int thread, std::size_t number, std::uint64_t value) {
    const process::RequestResult result =
        process::TracedThread(thread).setUserWord(debugRegisterOffset(number), value);
    if (!succeeds(result) && result.error != ESRCH) {
        throw SearchError("cannot be searched, because its host offers no hardware breakpoints");
    }
    return bool(result);
}

process::RequestResult readFloatRegisters(int thread, void* registers) {
    std::size_t size = sizeof(user_fpregs_struct);
    return process::TracedThread(thread).readRegisterSet(NT_PRFPREG, registers, size);
}

/// Of a component of the XSAVE area; 0 if the processor lacks it.
std::size_t offsetOfComponent(unsigned number) {
    static const auto offsets = [] {
        std::array<unsigned, kHighZmm + 1> all{0, offsetof(user_fpregs_struct, xmm_space)};
        for (unsigned i = kUpperYmm, unused = 0; i < all.size(); ++i) {
            __get_cpuid_count(0xd, i, &unused, &all[i], &unused, &unused);
        }
        return all;
    }();
    return offsets[number];
}

/// Bytes of a component of the XSAVE area. Those that the processor lacks are zero.
std::string component(const std::string& area, unsigned number, std::size_t index, std::size_t size) {
    const std::size_t begin = offsetOfComponent(number) + index * size;
    return offsetOfComponent(number) != 0 && begin + size <= area.size() ? area.substr(begin, size)
                                                                         : std::string(size, '\0');
}

/// The component of the XSAVE area that holds a byte of a vector register, and the offset in it.
auto placeOfVectorByte(std::size_t number, std::size_t offset) {
    if (number >= 16) {
        return std::pair(kHighZmm, (number - 16) * 64 + offset);
    }
    if (offset < 16) {
        return std::pair(kSse, number * 16 + offset);
    }
    if (offset < 32) {
        return std::pair(kUpperYmm, number * 16 + offset - 16);
    }
    return std::pair(kUpperZmm, number * 32 + offset - 32);
}

bool writeVector(int thread, std::size_t number, std::size_t offset, const std::string& bytes) {
    constexpr std::size_t kLargestArea = 16 << 10;
    constexpr std::size_t kComponentsInUse = 512; // a bit for each; the kernel ignores the data of the others
    const auto [part, at] = placeOfVectorByte(number, offset);
    std::string area(kLargestArea, '\0');
    std::size_t size = area.size();
    if (offsetOfComponent(part) == 0 || offset % 16 + bytes.size() > 16 ||
        !succeeds(process::TracedThread(thread).readRegisterSet(NT_X86_XSTATE, area.data(), size))) {
        return false;
    }
    area.replace(offsetOfComponent(part) + at, bytes.size(), bytes);
    area[kComponentsInUse] = char(area[kComponentsInUse] | 1 << part);
    return succeeds(process::TracedThread(thread).setRegisterSet(NT_X86_XSTATE, area.data(), size));
}

} // namespace

void setStackPointer(Registers& registers, Address value) {
    registers.words[offsetof(user_regs_struct, rsp) / sizeof value] = value;
}

bool writeRegister(int thread, Registers& registers, flow::Location at, const std::string& bytes) {
    constexpr std::array kInDwarfOrder{RAX, RDX, RCX, RBX, RSI, RDI, RBP, RSP,
                                       R8,  R9,  R10, R11, R12, R13, R14, R15};
    const std::size_t offset = at % flow::kRegisterBytes;
    if (flow::isVector(at)) {
        return writeVector(thread, (at - flow::vectorRegister(0)) / flow::kRegisterBytes, offset, bytes);
    }
    const std::size_t number = (at - flow::kRegisters) / flow::kRegisterBytes;
    if (number >= kInDwarfOrder.size() || offset + bytes.size() > sizeof registers.words[0]) {
        return false;
    }
    bytes.copy(reinterpret_cast<char*>(&registers.words[kInDwarfOrder[number]]) + offset, bytes.size());
    return true;
}

bool setDebugRegisters(int thread, std::span<const Trigger> triggers) {
    if (triggers.size() > processor::kDebugRegisters) {
        throw SearchError("needs more hardware breakpoints than the processor has; watch less memory");
    }
    bool alive = pokeDebugRegister(thread, kControlRegister,
                                   0); // the kernel checks a new address against the old length
    std::uint64_t control = 0;
    for (std::size_t i = 0; i < triggers.size(); ++i) {
        alive = alive && pokeDebugRegister(thread, i, triggers[i].address);
        control |= std::uint64_t{1} << (2 * i);
        if (triggers[i].kind == Trigger::Kind::Write) {
            const std::uint64_t length = triggers[i].size == 8 ? 2 : triggers[i].size - 1;
            control |= (length << 2 | 1) << (16 + 4 * i);
        }
    }
    return alive && pokeDebugRegister(thread, kControlRegister, control);
}

unsigned takeDebugStatus(int thread) {
    std::uint64_t status = 0;
    require(process::TracedThread(thread).readUserWord(debugRegisterOffset(kStatusRegister), status));
    if ((status & 15) != 0) {
        require(process::TracedThread(thread).setUserWord(debugRegisterOffset(kStatusRegister), 0));
    }
    return static_cast<unsigned>(status & 15);
}

std::string ThreadMachine::read(flow::Location at, std::uint64_t size) const {
    const std::uint64_t offset = at % flow::kRegisterBytes;
    std::string bytes =
        flow::isRegister(at) ? wholeRegister(at - offset).erase(0, offset) : m_memory.read(at, size);
    bytes.resize(size);
    return bytes;
}

std::string ThreadMachine::wholeRegister(flow::Location start) const {
    const auto numberFrom = [start](flow::Location first) { return (start - first) / flow::kRegisterBytes; };
    if (start < flow::kFirstMask) {
        std::uint64_t word = 0;
        if (start == flow::kFlags) {
            word = m_registers.words[EFLAGS];
        } else if (start == flow::kThreadPointer) {
            word = m_registers.threadPointer();
        } else {
            word = m_registers.inDwarfOrder().at(numberFrom(flow::kRegisters));
        }
        return {reinterpret_cast<const char*>(&word), sizeof word};
    }
    if (m_vectors.empty()) {
        m_vectors.resize(4096);
        std::size_t size = m_vectors.size();
        if (!succeeds(
                process::TracedThread(m_thread).readRegisterSet(NT_X86_XSTATE, m_vectors.data(), size))) {
            require(readFloatRegisters(m_thread, m_vectors.data()));
        }
    }
    const std::size_t number = numberFrom(flow::vectorRegister(0));
    if (!flow::isVector(start)) {
        return component(m_vectors, kMasks, numberFrom(flow::kFirstMask), 8);
    }
    if (number >= 16) {
        return component(m_vectors, kHighZmm, number - 16, 64);
    }
    return component(m_vectors, kSse, number, 16) + component(m_vectors, kUpperYmm, number, 16) +
           component(m_vectors, kUpperZmm, number, 32);
}

bool FloatTraps::differs(int thread, std::uint32_t exceptions) const {
    const auto found = m_trapped.find(thread);
    return found != m_trapped.end() ? found->second != exceptions : exceptions != 0 || !m_trapped.empty();
}

void FloatTraps::set(int thread, std::uint32_t exceptions) {
    constexpr std::uint32_t kMaskBits = flow::kFloatExceptions << kMaskShift;
    user_fpregs_struct registers{};
    if (!differs(thread, exceptions) || !requireIfAlive(readFloatRegisters(thread, &registers))) {
        return;
    }
    if (m_trapped.empty()) {
        m_programsMasks = registers.mxcsr & kMaskBits;
    }
    m_trapped[thread] = exceptions;
    registers.mxcsr = (registers.mxcsr & ~kMaskBits) | (m_programsMasks & ~(exceptions << kMaskShift));
    std::ignore = requireIfAlive(
        process::TracedThread(thread).setRegisterSet(NT_PRFPREG, &registers, sizeof registers));
}

bool FloatTraps::hasCaused(int thread) const {
    siginfo_t info{};
    return differs(thread, 0) && requireIfAlive(process::TracedThread(thread).readSignalInfo(info)) &&
           info.si_code >= FPE_FLTDIV && info.si_code <= FPE_FLTINV;
}

std::uint32_t FloatTraps::raisedIn(int thread) {
    user_fpregs_struct registers{};
    return requireIfAlive(readFloatRegisters(thread, &registers)) ? registers.mxcsr & flow::kFloatExceptions
                                                                  : 0;
}

} // namespace stopline::seek
