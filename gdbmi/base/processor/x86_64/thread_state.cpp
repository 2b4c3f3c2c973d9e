#include "gdbmi/base/processor/thread_state.h"

#include <cerrno>
#include <cstring>
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/reg.h>
#include <sys/uio.h>
#include <ucontext.h>

namespace stopline::processor {

namespace {

// Places in the XSAVE area.
constexpr std::size_t kLegacyBytes = 512;
constexpr std::size_t kSoftwareBytesAt = 464;
constexpr std::size_t kStateBitsAt = 512;
constexpr std::size_t kEndOfAvx = 832; ///< Intel and AMD agree up to here
constexpr std::size_t kMostXsaveBytes = 32 << 10;
constexpr std::uint64_t kStatesUpToAvx = 0b111;

/// What the kernel notes in the XSAVE area of a signal frame.
struct SignalXsaveNote {
    static constexpr std::uint32_t kMagic = 0x46505853;
    std::uint32_t magic;
    std::uint32_t extendedBytes;
    std::uint64_t states;
    std::uint32_t bytes;
};

VectorRegisters withoutZeros(const std::string& bytes, std::uint64_t size) {
    return {bytes.substr(0, bytes.find_last_not_of('\0') + 1), size};
}

std::string readRegisterSet(int thread, long set) {
    std::string bytes(kMostXsaveBytes, '\0');
    iovec buffer{bytes.data(), bytes.size()};
    bytes.resize(::ptrace(PTRACE_GETREGSET, thread, set, &buffer) == 0 ? buffer.iov_len : 0);
    return bytes;
}

bool writeRegisterSet(int thread, long set, std::string bytes, std::size_t size) {
    bytes.resize(size);
    iovec buffer{bytes.data(), bytes.size()};
    return ::ptrace(PTRACE_SETREGSET, thread, set, &buffer) == 0;
}

std::string upToAvx(const std::string& all) {
    std::string bytes(kEndOfAvx, '\0');
    all.copy(bytes.data(), bytes.size());
    std::uint64_t states = 0;
    std::memcpy(&states, &bytes[kStateBitsAt], sizeof states);
    states &= kStatesUpToAvx;
    std::memcpy(&bytes[kStateBitsAt], &states, sizeof states);
    return bytes;
}

} // namespace

VectorRegisters readVectorRegisters(int thread) {
    std::string bytes = readRegisterSet(thread, NT_X86_XSTATE);
    if (bytes.empty()) {
        bytes = readRegisterSet(thread, NT_PRFPREG);
    }
    return withoutZeros(bytes, bytes.size());
}

bool writeVectorRegisters(int thread, const VectorRegisters& registers) {
    const std::size_t size = readRegisterSet(thread, NT_X86_XSTATE).size();
    if (size == registers.size && writeRegisterSet(thread, NT_X86_XSTATE, registers.bytes, size)) {
        return true;
    }
    if (size != 0 && registers.size > kLegacyBytes &&
        writeRegisterSet(thread, NT_X86_XSTATE, upToAvx(registers.bytes), size)) {
        return true;
    }
    return writeRegisterSet(thread, NT_PRFPREG, registers.bytes, kLegacyBytes);
}

bool returnToSignalContext(const ReadMemory& read, Word context, Registers& registers,
                           VectorRegisters& vectors, Word& blockedSignals) {
    constexpr std::size_t kKernelsBytes = offsetof(ucontext_t, uc_sigmask) + sizeof(Word);
    constexpr std::pair<int, int> kPlaces[] = {
        {R8, REG_R8},   {R9, REG_R9},   {R10, REG_R10}, {R11, REG_R11}, {R12, REG_R12}, {R13, REG_R13},
        {R14, REG_R14}, {R15, REG_R15}, {RDI, REG_RDI}, {RSI, REG_RSI}, {RBP, REG_RBP}, {RBX, REG_RBX},
        {RDX, REG_RDX}, {RAX, REG_RAX}, {RCX, REG_RCX}, {RSP, REG_RSP}, {RIP, REG_RIP}, {EFLAGS, REG_EFL}};
    ucontext_t saved{};
    if (read(context, kKernelsBytes).copy(reinterpret_cast<char*>(&saved), kKernelsBytes) != kKernelsBytes) {
        return false;
    }
    const auto area = reinterpret_cast<Word>(saved.uc_mcontext.fpregs);
    const std::string bytes = read(area, kLegacyBytes);
    if (bytes.size() != kLegacyBytes) {
        return false;
    }
    SignalXsaveNote note{};
    std::memcpy(&note, &bytes[kSoftwareBytesAt], sizeof note);
    const bool isExtended = note.magic == SignalXsaveNote::kMagic && note.bytes <= vectors.size;
    vectors =
        isExtended ? withoutZeros(read(area, note.bytes), vectors.size) : withoutZeros(bytes, kLegacyBytes);
    for (const auto& [traced, signalled] : kPlaces) {
        registers.words[traced] = Word(saved.uc_mcontext.gregs[signalled]);
    }
    registers.words[ORIG_RAX] = ~Word{0};
    std::memcpy(&blockedSignals, &saved.uc_sigmask, sizeof blockedSignals);
    return true;
}

bool hasPointerKeys() {
    return false;
}

std::string readPointerKeys(int) {
    return {};
}

bool writePointerKeys(int, const std::string&) {
    return true;
}

bool repeatStoppedSystemCall(Registers& registers) {
    constexpr long kRepeatUnlessHandled = 514; // the kernel's ERESTARTNOHAND
    if (registers.systemCall() < 0 || long(registers.words[RAX]) != -EINTR) {
        return false;
    }
    registers.words[RAX] = Word(-kRepeatUnlessHandled);
    return true;
}

std::array<Word, 6> cloneArguments(Word flags, Word joinWord) {
    return {flags, 0, 0, joinWord};
}

} // namespace stopline::processor
