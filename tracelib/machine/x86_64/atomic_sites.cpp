#include "tracelib/machine/atomic_sites.h"

#include "tracelib/machine/cycle_detour.h"

#include <algorithm>
#include <cstring>
#include <functional>

namespace stopline::machine {

namespace {

constexpr std::uint8_t kLockPrefix = 0xf0;
constexpr std::uint8_t kRsp = 4;
constexpr std::uint8_t kRbp = 5;
constexpr std::uint8_t kRsi = 6;
constexpr std::uint8_t kRdi = 7;

enum class RegisterUse : std::uint8_t { None, Read, Replaced };

/// The first instruction of some code. With a segment or address prefix, that prefix is its opcode.
struct Encoding {
    explicit Encoding(Code code) : shape(instructionShape(code)), bytes(code.first(shape.length)) {
        std::size_t at = 0;
        for (; byte(at) == kLockPrefix || byte(at) == 0x66 || byte(at) == 0xf2 || byte(at) == 0xf3; ++at) {
            locked = locked || byte(at) == kLockPrefix;
            narrow = narrow || byte(at) == 0x66;
            repeats = repeats || byte(at) > kLockPrefix;
        }
        rex = (byte(at) & 0xf0) == 0x40 ? byte(at++) : 0;
        if (byte(at) == 0xc5 || (byte(at) == 0xc4 && (byte(at + 1) & 0x1f) == 1)) { // VEX
            rex = byte(at) == 0xc4 ? (byte(at + 1) >> 5 ^ 7) : 0;
            at += byte(at) == 0xc4 ? 3U : 2U;
            repeats = (byte(at - 1) & 2) != 0;
            opcode = 0x100 | byte(at);
        } else {
            opcode = byte(at) == 0x0f ? 0x100 | byte(++at) : byte(at);
        }
        hasMemory = shape.modRmOffset == at + 1 && byte(at + 1) < 0xc0;
    }

    [[nodiscard]] int byte(std::size_t at) const { return at < bytes.size() ? bytes[at] : 0; }
    [[nodiscard]] std::int32_t number(std::size_t at, std::size_t size) const {
        std::int32_t value = (byte(at) ^ 0x80) - 0x80;
        if (size == sizeof value) {
            std::memcpy(&value, &bytes[at], size);
        }
        return value;
    }
    [[nodiscard]] int extension() const { return byte(shape.modRmOffset) >> 3 & 7; }
    [[nodiscard]] bool is(std::initializer_list<int> opcodes) const {
        return std::ranges::count(opcodes, opcode) != 0;
    }
    [[nodiscard]] bool branches() const { return (opcode & ~15) == 0x70 || (opcode & ~15) == 0x180; }
    [[nodiscard]] bool jumps() const { return is({0xe9, 0xeb}); }
    [[nodiscard]] bool leaves() const {
        return is({0xc2, 0xc3, 0xe8, 0x3e, 0x67}) || (opcode == 0xff && extension() >= 2);
    }
    [[nodiscard]] bool loads() const {
        return hasMemory && (is({0x8a, 0x8b, 0x1b6, 0x1b7, 0x16e}) || (repeats && is({0x110, 0x17e})));
    }

    /// Only for the common integer instructions.
    [[nodiscard]] RegisterUse useOf(int number) const {
        const int inOpcode = (opcode & 7) | (rex & 1) << 3;
        if ((opcode & ~15) == 0x50 || (opcode & ~15) == 0xb0) { // push, pop, and a move of a constant
            if (inOpcode != number) {
                return RegisterUse::None;
            }
            return opcode < 0x58 ? RegisterUse::Read : RegisterUse::Replaced;
        }
        if (shape.modRmOffset == 0 || opcode == 0x11f) {
            const bool takesRax = (opcode < 0x40 && (opcode & 6) == 4) || is({0x98, 0x99, 0xa8, 0xa9});
            return takesRax && number == 0 ? RegisterUse::Read : RegisterUse::None;
        }
        const auto memory = memoryOperandOf(bytes);
        const bool sets = (opcode & ~15) == 0x190;
        const bool isInteger =
            opcode < 0x100 || (opcode & ~15) == 0x140 || is({0x1af, 0x1b6, 0x1b7, 0x1be, 0x1bf});
        const bool isFirst =
            isInteger && (extension() | (rex & 4) << 1) == number &&
            !is({0x80, 0x81, 0x83, 0xc0, 0xc1, 0xc6, 0xc7, 0xd1, 0xd3, 0xf6, 0xf7, 0xfe, 0xff});
        const bool isSecond = !memory && (isInteger || sets || is({0x12a, 0x16e})) &&
                              ((byte(shape.modRmOffset) & 7) | (rex & 1) << 3) == number;
        const bool clears = isFirst && isSecond && is({0x31, 0x33});
        const bool reads = (memory && (memory->base == number || memory->index == number)) ||
                           (isFirst && !is({0x63, 0x8a, 0x8b, 0x8d, 0x1b6, 0x1b7, 0x1be, 0x1bf})) ||
                           (isSecond && !sets && !is({0x88, 0x89, 0xc6, 0xc7}));
        if (reads && !clears) {
            return RegisterUse::Read;
        }
        return isFirst || isSecond ? RegisterUse::Replaced : RegisterUse::None;
    }

    InstructionShape shape;
    Code bytes;
    int opcode = 0; ///< with 0x100 for the two-byte map
    int rex = 0;
    bool locked = false;
    bool narrow = false;
    bool repeats = false;
    bool hasMemory = false;
};

/// The instructions of a function, by their numbers. Those outside it are empty.
class Listing {
  public:
    Listing(Code function, std::span<const std::uint32_t> starts) : m_function(function), m_starts(starts) {}

    [[nodiscard]] Encoding at(std::size_t index) const {
        return Encoding(index < m_starts.size() ? m_function.subspan(m_starts[index]) : Code());
    }

    /// Old code jumps over the lock prefix while it has one thread. The jump for a reading of the cycle
    /// counter includes the next bytes.
    [[nodiscard]] bool canChange(std::size_t index) const {
        for (std::size_t before = index; before > 0 && m_starts[index] - m_starts[before] < 4; --before) {
            const Encoding one = at(before - 1);
            if (findCycleReading(one.bytes) == 0 ||
                (before == index && one.branches() && one.bytes.back() == 1)) {
                return false;
            }
        }
        return true;
    }

    [[nodiscard]] std::optional<std::size_t> loadOfLoop(std::size_t exchange) const {
        constexpr std::size_t kMostBeforeLoop = 8;
        const std::optional<std::size_t> head = headOfLoop(exchange + 1, exchange, false);
        if (!head) {
            return std::nullopt;
        }
        std::optional<std::size_t> load;
        for (std::size_t end = exchange; end > 0 && end + kMostBeforeLoop > *head; --end) {
            const std::size_t index = end - 1;
            const Encoding one = at(index);
            if (one.leaves() || one.locked ||
                ((one.branches() || one.jumps()) &&
                 (targetOf(index) <= index || targetOf(index) > exchange))) {
                break;
            }
            // Unoptimised code has the address in other registers, and its temporaries on the stack.
            const auto operand = index < *head && one.loads() ? memoryOperandOf(one.bytes) : std::nullopt;
            if (operand && placeOf(index) == placeOf(exchange)) {
                return index;
            }
            if (operand && !load && operand->base != kRsp && operand->base != kRbp) {
                load = index;
            }
        }
        return load;
    }

    /// Whether one of the next instructions reads a register. A wrong guess affects only the log.
    [[nodiscard]] bool isRead(int number, std::size_t index, int left = 12) const {
        for (; left > 0 && index < m_starts.size(); --left) {
            const Encoding one = at(index);
            if (const RegisterUse use = one.useOf(number); use != RegisterUse::None) {
                return use == RegisterUse::Read;
            }
            if (one.leaves()) { // as the result, or as one of the first two arguments
                return one.is({0xc2, 0xc3}) ? number == 0 : number == kRdi || number == kRsi;
            }
            if (one.branches() && isRead(number, targetOf(index), left / 2)) {
                return true;
            }
            index = one.jumps() ? targetOf(index) : index + 1;
        }
        return false;
    }

  private:
    [[nodiscard]] std::optional<AtomicInstruction::Operand> placeOf(std::size_t index) const {
        auto operand = memoryOperandOf(at(index).bytes);
        if (operand && operand->base == AtomicInstruction::kNextInstruction) {
            operand->displacement =
                std::int32_t(std::uint32_t(operand->displacement) + m_starts[index] + at(index).bytes.size());
        }
        return operand;
    }

    [[nodiscard]] std::size_t targetOf(std::size_t index) const {
        const Encoding one = at(index);
        const std::size_t size = one.bytes.size() > 4 ? 4 : 1;
        const std::size_t target =
            m_starts[index] + one.bytes.size() + std::size_t(one.number(one.bytes.size() - size, size));
        return std::size_t(std::ranges::lower_bound(m_starts, target, std::less<std::size_t>()) -
                           m_starts.begin());
    }

    /// Follows both sides of the first branch after the compare-exchange, and takes the shorter loop.
    [[nodiscard]] std::optional<std::size_t> headOfLoop(std::size_t index, std::size_t exchange,
                                                        bool hasBranched) const {
        constexpr std::size_t kLongestLoop = 24;
        constexpr int kMostAfterExchange = 12;
        for (int left = kMostAfterExchange; left > 0 && index < m_starts.size(); --left) {
            const Encoding one = at(index);
            if (exchange - index <= kLongestLoop) {
                return hasBranched ? std::optional(index) : std::nullopt;
            }
            if (one.leaves() || (one.branches() && hasBranched)) {
                break;
            }
            if (one.branches()) {
                return std::max(headOfLoop(targetOf(index), exchange, true),
                                headOfLoop(index + 1, exchange, true));
            }
            index = one.jumps() ? targetOf(index) : index + 1;
        }
        return std::nullopt;
    }

    Code m_function;
    std::span<const std::uint32_t> m_starts;
};

std::uint8_t integerOperandBytes(const Encoding& one) {
    if (one.opcode % 2 == 0) {
        return 1;
    }
    if ((one.rex & 8) != 0) {
        return 8;
    }
    if (one.narrow) {
        return 2;
    }
    return 4;
}

} // namespace

std::optional<AtomicInstruction::Operand> memoryOperandOf(Code code) {
    const Encoding one(code);
    if (!one.hasMemory) {
        return std::nullopt;
    }
    AtomicInstruction::Operand operand;
    std::size_t at = one.shape.modRmOffset;
    const int mode = one.byte(at) >> 6;
    const bool hasIndexByte = (one.byte(at) & 7) == kRsp;
    if (hasIndexByte) {
        const auto index = std::uint8_t((one.byte(++at) >> 3 & 7) | (one.rex & 2) << 2);
        operand.index = index == kRsp ? AtomicInstruction::kNoRegister : index;
        operand.shift = std::uint8_t(one.byte(at) >> 6);
    }
    const bool lacksBase = mode == 0 && (one.byte(at) & 7) == kRbp;
    if (!lacksBase) {
        operand.base = std::uint8_t((one.byte(at) & 7) | (one.rex & 1) << 3);
    } else if (hasIndexByte) {
        operand.base = AtomicInstruction::kNoRegister;
    } else {
        operand.base = AtomicInstruction::kNextInstruction;
    }
    operand.displacement = mode != 0 || lacksBase ? one.number(at + 1, mode == 1 ? 1 : 4) : 0;
    return operand;
}

std::optional<AtomicInstruction> decodeAtomic(Code code) {
    using Kind = AtomicInstruction::Kind;
    const Encoding one(code);
    const bool exchanges = one.is({0x86, 0x87});
    if (one.repeats || !(exchanges || (one.locked && one.is({0x1b0, 0x1b1, 0x1c0, 0x1c1})))) {
        return std::nullopt;
    }
    const auto memory = memoryOperandOf(code);
    const std::uint8_t bytes = integerOperandBytes(one);
    const auto source = std::uint8_t(one.extension() | (one.rex & 4) << 1);
    const bool isHighByte = bytes == 1 && one.rex == 0 && source >= 4;
    if (!memory || source == kRsp || isHighByte) {
        return std::nullopt;
    }
    Kind kind = Kind::CompareExchange;
    if (exchanges) {
        kind = Kind::Exchange;
    } else if (one.opcode >= 0x1c0) {
        kind = Kind::Add;
    }
    return AtomicInstruction{kind, bytes, source, *memory};
}

bool mayHaveAtomics(Code code, bool exchangesToo) {
    const auto startsOne = [code](int first) {
        const std::uint8_t* end = code.data() + code.size();
        for (const std::uint8_t* at = code.data();
             at < end && (at = static_cast<const std::uint8_t*>(
                              std::memchr(at, first, std::size_t(end - at)))) != nullptr;
             ++at) {
            const bool isBranch = at > code.data() && at[-1] == 0x0f;
            if (first == kLockPrefix ? decodeAtomic({at, end}).has_value() : !isBranch) {
                return true;
            }
        }
        return false;
    };
    return startsOne(kLockPrefix) || (exchangesToo && (startsOne(0x86) || startsOne(0x87)));
}

std::optional<AtomicSite> examineAtomic(Code function, std::span<const std::uint32_t> starts,
                                        std::size_t index) {
    const Listing listing(function, starts);
    const std::optional<AtomicInstruction> instruction = decodeAtomic(function.subspan(starts[index]));
    if (!instruction || !listing.canChange(index)) {
        return std::nullopt;
    }
    AtomicSite site{starts[index], std::nullopt, *instruction};
    site.isStore = instruction->kind == AtomicInstruction::Kind::Exchange &&
                   !listing.isRead(instruction->source, index + 1);
    for (std::size_t distance = 1; distance <= 2; ++distance) {
        const Encoding before = listing.at(index - distance);
        const Encoding after = listing.at(index + distance);
        site.isTested = site.isTested || after.branches() || after.is({0x84, 0x85});
        site.decrements =
            site.decrements || (instruction->kind == AtomicInstruction::Kind::Add &&
                                instruction->bytes == 4 && before.opcode == 0xb8 + instruction->source % 8 &&
                                before.number(before.bytes.size() - 4, 4) == -1);
    }
    if (instruction->kind == AtomicInstruction::Kind::CompareExchange) {
        if (const auto load = listing.loadOfLoop(index); load && listing.canChange(*load)) {
            site.load = starts[*load];
        }
    }
    return site;
}

} // namespace stopline::machine
