// VectorRegisters has ptrace's set NT_PRFPREG. If the thread is using SVE, the set NT_ARM_SVE follows.
#ifdef __aarch64__ // the linter reads this file on other processors too

#include "gdbmi/base/processor/thread_state.h"

#include "gdbmi/base/processor/aarch64/layout.h"

#include <algorithm>
#include <csignal>
#include <elf.h>
#include <sys/auxv.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <ucontext.h>

namespace stopline::processor {

namespace {

constexpr std::size_t kNeonBytes = sizeof(user_fpsimd_struct);
constexpr std::size_t kMostSveBytes = 16 << 10;

// The headers of glibc 2.28 lack these.
constexpr Word kHasAddressKeys = Word{1} << 30; ///< HWCAP_PACA
constexpr long kAddressKeys = 0x407;            ///< NT_ARM_PACA_KEYS
constexpr long kEnabledKeys = 0x40a;            ///< NT_ARM_PAC_ENABLED_KEYS
constexpr std::size_t kAddressKeysBytes = 64;

/// The kernel's user_sve_header, whose header conflicts with libc's.
struct SveHeader {
    static constexpr std::uint16_t kHasSveLayout = 1;

    std::uint32_t bytes = 0;
    std::uint32_t mostBytes = 0;
    std::uint16_t vectorBytes = 0;
    std::uint16_t mostVectorBytes = 0;
    std::uint16_t flags = 0;
    std::uint16_t unused = 0;
};

template <typename T>
T objectAt(std::string_view bytes, std::size_t offset) {
    T object{};
    bytes.substr(std::min(offset, bytes.size())).copy(reinterpret_cast<char*>(&object), sizeof object);
    return object;
}

template <typename T>
std::string bytesOfObject(const T& object) {
    return {reinterpret_cast<const char*>(&object), sizeof object};
}

VectorRegisters withoutZeros(const std::string& bytes) {
    return {bytes.substr(0, bytes.find_last_not_of('\0') + 1), bytes.size()};
}

std::string readRegisterSet(int thread, long set, std::size_t mostBytes) {
    std::string bytes(mostBytes, '\0');
    iovec buffer{bytes.data(), bytes.size()};
    bytes.resize(::ptrace(PTRACE_GETREGSET, thread, set, &buffer) == 0 ? buffer.iov_len : 0);
    return bytes;
}

bool writeRegisterSet(int thread, long set, std::string bytes) {
    iovec buffer{bytes.data(), bytes.size()};
    return ::ptrace(PTRACE_SETREGSET, thread, set, &buffer) == 0;
}

/// The record with this magic number among those of a signal's context. Empty if there is none.
std::string contextRecord(const ReadMemory& read, Word address, std::uint32_t magic) {
    constexpr int kMostRecords = 32;
    for (int count = 0; count < kMostRecords; ++count) {
        const auto record = objectAt<extra_context>(read(address, sizeof(extra_context)), 0);
        if (record.head.size == 0 || record.head.magic == magic) {
            return record.head.size <= kMostSveBytes ? read(address, record.head.size) : std::string();
        }
        address = record.head.magic == EXTRA_MAGIC ? record.datap : address + record.head.size;
    }
    return {};
}

/// Turns a record of a signal's context into the set NT_ARM_SVE. Empty if it has no registers.
std::string sveSetOf(const std::string& record, const user_fpsimd_struct& neon) {
    constexpr std::size_t kUnit = 16;
    const auto context = objectAt<sve_context>(record, 0);
    const std::size_t units = context.vl / kUnit;
    if (units == 0 || record.size() < SVE_SIG_CONTEXT_SIZE(units)) {
        return {};
    }
    std::string set = record.substr(SVE_SIG_REGS_OFFSET, SVE_SIG_REGS_SIZE(units));
    set.resize((set.size() + kUnit - 1) / kUnit * kUnit);
    set += bytesOfObject(std::array<std::uint32_t, 4>{neon.fpsr, neon.fpcr});
    return bytesOfObject(SveHeader{.bytes = std::uint32_t(sizeof(SveHeader) + set.size()),
                                   .vectorBytes = context.vl,
                                   .flags = SveHeader::kHasSveLayout}) +
           set;
}

} // namespace

VectorRegisters readVectorRegisters(int thread) {
    std::string bytes = readRegisterSet(thread, NT_PRFPREG, kNeonBytes);
    const std::string sve = readRegisterSet(thread, NT_ARM_SVE, kMostSveBytes);
    if (const auto header = objectAt<SveHeader>(sve, 0); (header.flags & SveHeader::kHasSveLayout) != 0) {
        bytes += sve.substr(0, header.bytes);
    }
    return withoutZeros(bytes);
}

bool writeVectorRegisters(int thread, const VectorRegisters& registers) {
    std::string bytes = registers.bytes;
    bytes.resize(std::clamp<std::size_t>(registers.size, kNeonBytes, kNeonBytes + kMostSveBytes));
    const auto own = objectAt<SveHeader>(readRegisterSet(thread, NT_ARM_SVE, sizeof(SveHeader)), 0);
    if (own.vectorBytes != 0 && own.vectorBytes == objectAt<SveHeader>(bytes, kNeonBytes).vectorBytes) {
        return writeRegisterSet(thread, NT_ARM_SVE, bytes.substr(kNeonBytes));
    }
    return writeRegisterSet(thread, NT_PRFPREG, bytes.substr(0, kNeonBytes));
}

bool hasPointerKeys() {
    return (::getauxval(AT_HWCAP) & kHasAddressKeys) != 0;
}

std::string readPointerKeys(int thread) {
    return readRegisterSet(thread, kAddressKeys, kAddressKeysBytes);
}

bool writePointerKeys(int thread, const std::string& keys) {
    if (!hasPointerKeys()) {
        return true;
    }
    if (!keys.empty()) {
        return writeRegisterSet(thread, kAddressKeys, keys);
    }
    // Linux before 5.13 cannot turn the keys off. A program without branch protection still runs there.
    writeRegisterSet(thread, kEnabledKeys, bytesOfObject(Word{0}));
    return true;
}

bool returnToSignalContext(const ReadMemory& read, Word context, Registers& registers,
                           VectorRegisters& vectors, Word& blockedSignals) {
    constexpr std::size_t kRecordsAt = offsetof(ucontext_t, uc_mcontext.__reserved);
    const std::string head = read(context, kRecordsAt);
    const std::string record = contextRecord(read, context + kRecordsAt, FPSIMD_MAGIC);
    if (head.size() != kRecordsAt || record.size() != sizeof(fpsimd_context)) {
        return false;
    }
    const auto floats = objectAt<fpsimd_context>(record, 0);
    user_fpsimd_struct neon{};
    std::memcpy(neon.vregs, floats.vregs, sizeof neon.vregs);
    neon.fpsr = floats.fpsr;
    neon.fpcr = floats.fpcr;
    vectors = withoutZeros(bytesOfObject(neon) +
                           sveSetOf(contextRecord(read, context + kRecordsAt, SVE_MAGIC), neon));
    // Both have x0 to x30, sp, pc and pstate in this order.
    head.copy(reinterpret_cast<char*>(registers.words), sizeof(elf_gregset_t),
              offsetof(ucontext_t, uc_mcontext.regs));
    registers.words[kRunningCallAt] = ~Word{0};
    blockedSignals = objectAt<Word>(head, offsetof(ucontext_t, uc_sigmask));
    return true;
}

/// The error has replaced the first argument, and ptrace does not tell its earlier value.
bool repeatStoppedSystemCall(Registers&) {
    return false;
}

std::array<Word, 6> cloneArguments(Word flags, Word joinWord) {
    return {flags, 0, 0, 0, joinWord};
}

} // namespace stopline::processor

#endif
