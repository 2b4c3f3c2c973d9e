#include "tracelib/machine/atomic_detour.h"

#include "tracelib/machine/machine.h"

#include <algorithm>
#include <bit>
#include <cstring>

// A body steps over the red zone, pushes the address after the instruction, and calls this entry. An unwinder
// takes that address for the return address. As for the cycle counter, pushf would keep the trap flag.
// clang-format off
asm(".pushsection .text\n"
    ".balign 16\n"
    ".globl stoplineAtomicEntry\n"
    ".hidden stoplineAtomicEntry\n"
    ".type stoplineAtomicEntry, @function\n"
    "stoplineAtomicEntry:\n"
    ".cfi_startproc\n"
    ".cfi_def_cfa %rsp, 144\n"
    ".cfi_offset %rip, -136\n"
    ".irp register, r15, r14, r13, r12, r11, r10, r9, r8, rdi, rsi, rbp, rbx, rbx, rdx, rcx, rax\n" // no rsp
    "pushq %\\register; .cfi_adjust_cfa_offset 8; .cfi_rel_offset %\\register, 0\n"
    ".endr\n"
    "lahf; seto %al\n"
    "pushq %rax; .cfi_adjust_cfa_offset 8\n"
    "movq %rsp, %rbp; .cfi_def_cfa_register %rbp\n"
    "subq $2688, %rsp; andq $-64, %rsp\n" // the state up to AVX-512
    "xorl %edx, %edx\n"
    ".irp n, 0, 1, 2, 3, 4, 5, 6, 7; movq %rdx, 512+8*\\n(%rsp); .endr\n"
    "movl $0xe7, %eax; xsave (%rsp)\n"
    "movq %rbp, %rdi; call stoplineOnAtomic\n"
    "movl $0xe7, %eax; xorl %edx, %edx; xrstor (%rsp)\n"
    "movq %rbp, %rsp; .cfi_def_cfa_register %rsp\n"
    "popq %rax; .cfi_adjust_cfa_offset -8\n"
    "addb $127, %al; sahf\n"
    ".irp register, rax, rcx, rdx, rbx\n"
    "popq %\\register; .cfi_adjust_cfa_offset -8; .cfi_restore %\\register\n"
    ".endr\n"
    "leaq 8(%rsp), %rsp; .cfi_adjust_cfa_offset -8\n"
    ".irp register, rbp, rsi, rdi, r8, r9, r10, r11, r12, r13, r14, r15\n"
    "popq %\\register; .cfi_adjust_cfa_offset -8; .cfi_restore %\\register\n"
    ".endr\n"
    "ret $136\n"
    ".cfi_endproc\n"
    ".size stoplineAtomicEntry, . - stoplineAtomicEntry\n"
    ".popsection");
// clang-format on
extern "C" __attribute__((visibility("hidden"))) const char stoplineAtomicEntry[];

namespace stopline::machine {

static_assert(sizeof(DetourBody) == 256 && offsetof(DetourBody, stages) == 160 &&
                  offsetof(DetourBody, pad) == 208,
              "stops/detours.py has this layout");

namespace {

constexpr std::uint8_t kStackRegister = 4;
constexpr std::uint8_t kBelowRedZone = 128;
constexpr std::uint8_t kAfterPush = kBelowRedZone + 8;

constinit AtomicHandler atomicHandler = nullptr;
constinit std::atomic<std::uint32_t>* atomicLock = nullptr;

class BodyWriter {
  public:
    BodyWriter(DetourBody& body, std::intptr_t place, AtomicInstruction::Operand operand)
        : m_body(body), m_place(place), m_operand(operand) {}

    /// False if an address is out of reach.
    bool write() {
        using Kind = DetourBody::Stage::Kind;
        begin(Kind::Before, 0);
        pushRax(Kind::Before);
        touchOperand();
        emit({0x58}); // pop %rax
        begin(Kind::Before, kBelowRedZone);
        emitRelative({0xff, 0x35}, m_place + std::intptr_t{offsetof(DetourBody, pad.resume)}); // push
        begin(Kind::Before, kAfterPush);
        emitRelative({0xff, 0x15}, m_place + std::intptr_t{offsetof(DetourBody, handler)}); // call
        while (m_used < Detour::kBypass) {
            emit({kBreakpointOpcode});
        }

        copy(Kind::Copy);
        begin(Kind::After, 0);
        emitRelative({0xe9}, m_body.pad.resume);

        copy(Kind::LockedCopy);
        begin(Kind::Unlocking, 0);
        pushRax(Kind::Unlocking);
        emit({0xb8, 0, 0, 0, 0, 0xa3}); // mov $0, %eax; movabs %eax, lock
        emitNumber(m_body.lock);
        emit({0x58});
        begin(Kind::After, kBelowRedZone);
        emit({0x48, 0x8d, 0xa4, 0x24, 128, 0, 0, 0}); // lea 128(%rsp), %rsp
        begin(Kind::After, 0);
        emitRelative({0xe9}, m_body.pad.resume);
        begin(Kind::After, 0);
        return m_reaches;
    }

  private:
    void begin(DetourBody::Stage::Kind kind, std::uint8_t stack) {
        m_body.stages[m_stages++] = {static_cast<std::uint8_t>(m_used), kind, stack};
    }
    void emit(std::initializer_list<int> bytes) {
        for (const int byte : bytes) {
            m_body.code[m_used++] = static_cast<std::uint8_t>(byte);
        }
    }
    template <typename Number>
    void emitNumber(Number number) {
        std::memcpy(&m_body.code[m_used], &number, sizeof number);
        m_used += sizeof number;
    }
    void emitDistance(std::intptr_t distance) {
        m_reaches = m_reaches && distance == static_cast<std::int32_t>(distance);
        emitNumber(static_cast<std::int32_t>(distance));
    }
    void emitRelative(std::initializer_list<int> opcode, std::intptr_t target) {
        emit(opcode);
        emitDistance(target - m_place - static_cast<std::intptr_t>(m_used) - 4);
    }
    [[nodiscard]] bool isRelative() const { return m_operand.base == AtomicInstruction::kNextInstruction; }

    void pushRax(DetourBody::Stage::Kind kind) {
        emit({0x48, 0x8d, 0x64, 0x24, 0x80}); // lea -128(%rsp), %rsp
        begin(kind, kBelowRedZone);
        emit({0x50});
        begin(kind, kAfterPush);
    }

    /// movzbl operand, %eax. A bad address faults here, with the program's registers, and not in the handler.
    void touchOperand() {
        if (isRelative()) {
            return emitRelative({0x0f, 0xb6, 0x05}, m_body.pad.resume + m_operand.displacement);
        }
        const bool hasBase = m_operand.base != AtomicInstruction::kNoRegister;
        const int base = hasBase ? m_operand.base : 5;
        const int index =
            m_operand.index != AtomicInstruction::kNoRegister ? m_operand.index : kStackRegister;
        emit({0x40 | index >> 3 << 1 | base >> 3, 0x0f, 0xb6, hasBase ? 0x84 : 0x04,
              m_operand.shift << 6 | (index & 7) << 3 | (base & 7)});
        emitDistance(std::intptr_t{m_operand.displacement} + (base == kStackRegister ? kAfterPush : 0));
    }

    /// None of these instructions has an immediate operand, so a displacement comes last.
    void copy(DetourBody::Stage::Kind kind) {
        begin(kind, 0);
        const auto kept = static_cast<std::size_t>(m_body.pad.resume - m_body.site) - (isRelative() ? 4 : 0);
        std::copy_n(m_body.original.begin(), kept, &m_body.code[m_used]);
        m_used += kept;
        if (isRelative()) {
            emitRelative({}, m_body.pad.resume + m_operand.displacement);
        }
    }

    DetourBody& m_body;
    std::intptr_t m_place;
    AtomicInstruction::Operand m_operand;
    std::size_t m_used = 0;
    std::size_t m_stages = 0;
    bool m_reaches = true;
};

/// Calls `use` with a zero of the operand's type.
template <typename Use>
std::uint64_t withOperandType(const AtomicInstruction& instruction, Use use) {
    switch (instruction.bytes) {
    case 8:
        return use(std::uint64_t{});
    case 4:
        return use(std::uint32_t{});
    case 2:
        return use(std::uint16_t{});
    default:
        return use(std::uint8_t{});
    }
}

std::uint64_t operandMask(const AtomicInstruction& instruction) {
    return UINT64_MAX >> (64 - 8 * instruction.bytes);
}

/// `pc` must be readable.
const DetourBody* ownBodyAround(std::intptr_t pc) {
    const auto* body = std::bit_cast<const DetourBody*>(DetourBody::around(pc));
    return atomicHandler != nullptr && body->isAround(pc) ? body : nullptr;
}

} // namespace

extern "C" __attribute__((used, visibility("hidden"))) void stoplineOnAtomic(AtomicVisit* visit) {
    visit->take(atomicHandler(*visit));
}

const DetourBody::Stage& DetourBody::stageAt(std::intptr_t pc) const {
    return *std::prev(std::find_if(std::next(stages.begin()), stages.end(),
                                   [pc](Stage one) { return one.offset > pc - around(pc); }));
}

std::intptr_t DetourBody::addressOf(Stage::Kind kind) const {
    return around(pad.entry) + std::ranges::find(stages, kind, &Stage::kind)->offset;
}

const DetourBody& AtomicVisit::body() const {
    return *std::bit_cast<const DetourBody*>(DetourBody::around(m_return));
}

std::intptr_t AtomicVisit::address(const AtomicInstruction& instruction) const {
    const auto valueOf = [this](std::uint8_t number) -> std::uint64_t {
        switch (number) {
        case AtomicInstruction::kNoRegister:
            return 0;
        case AtomicInstruction::kNextInstruction:
            return static_cast<std::uint64_t>(body().pad.resume);
        case kStackRegister:
            return reinterpret_cast<std::uintptr_t>(this) + sizeof *this + kAfterPush;
        default:
            return m_registers[number];
        }
    };
    const AtomicInstruction::Operand& memory = instruction.memory;
    return static_cast<std::intptr_t>(valueOf(memory.base) + (valueOf(memory.index) << memory.shift) +
                                      static_cast<std::uint64_t>(memory.displacement));
}

std::uint64_t AtomicVisit::source(const AtomicInstruction& instruction) const {
    return m_registers[instruction.source] & operandMask(instruction);
}

std::uint64_t AtomicVisit::expected(const AtomicInstruction& instruction) const {
    return m_registers[0] & operandMask(instruction);
}

std::uint64_t AtomicVisit::read(const AtomicInstruction& instruction, bool locked) const {
    return withOperandType(instruction, [&](auto value) -> std::uint64_t {
        auto* operand = std::bit_cast<decltype(value)*>(address(instruction));
        if (!locked) {
            return __atomic_load_n(operand, __ATOMIC_SEQ_CST);
        }
        asm volatile("lock xadd %0, %1" : "+r"(value), "+m"(*operand) : : "memory", "cc");
        return value;
    });
}

void AtomicVisit::failWith(const AtomicInstruction& instruction, std::uint64_t value) {
    const bool compares = instruction.kind == AtomicInstruction::Kind::CompareExchange;
    std::uint64_t& result = m_registers[compares ? 0 : instruction.source];
    if (compares) {
        m_flags = withOperandType(instruction, [&](auto zero) {
            std::uint64_t flags = 0;
            asm("cmp %2, %1; lahf; seto %%al"
                : "=&a"(flags)
                : "r"(decltype(zero)(result)), "r"(decltype(zero)(value))
                : "cc");
            return flags;
        });
    }
    result = instruction.bytes >= 4 ? value : (result & ~operandMask(instruction)) | value;
}

void AtomicVisit::take(Route route) {
    using Kind = DetourBody::Stage::Kind;
    Kind kind = Kind::After;
    if (route == Route::Copy) {
        kind = Kind::Copy;
    } else if (route == Route::LockedCopy) {
        kind = Kind::LockedCopy;
    }
    m_return = body().addressOf(kind);
}

void handleAtomics(AtomicHandler handler, std::atomic<std::uint32_t>& lock) {
    atomicHandler = handler;
    atomicLock = &lock;
}

std::optional<AtomicDetour> planAtomicDetour(std::intptr_t site, Code original, std::intptr_t place,
                                             HasRoom hasRoom) {
    constexpr std::intptr_t kJumpBytes = 5;
    const Code instruction = original.first(instructionLength(original));
    DetourBody body;
    body.site = site;
    body.lock = reinterpret_cast<std::intptr_t>(atomicLock);
    body.handler = reinterpret_cast<std::intptr_t>(stoplineAtomicEntry);
    std::ranges::copy(instruction, body.original.begin());
    body.isLoad = !decodeAtomic(instruction);
    body.pad.code = {0xff, 0x25, offsetof(DetourPad, entry) - 6}; // jump to `entry`
    body.pad.resume = site + std::ssize(instruction);
    body.pad.entry = place + Detour::kBypass;
    const auto operand = memoryOperandOf(instruction);
    if (!operand || !BodyWriter(body, place, *operand).write()) {
        return std::nullopt;
    }
    const std::intptr_t ownPad = place + std::intptr_t{offsetof(DetourBody, pad)};
    std::optional<Detour> detour;
    if (std::ssize(instruction) < kJumpBytes) {
        detour = planShortDetour(site, original, hasRoom, true);
    } else if (const std::intptr_t distance = ownPad - site - kJumpBytes;
               distance == std::int32_t(distance)) {
        detour = Detour{{0xe9}, instruction.size(), {}, {ownPad}, 1};
        std::memcpy(&detour->patch[1], &distance, sizeof(std::int32_t));
        std::fill(detour->patch.begin() + kJumpBytes, detour->patch.end(), 0x90); // for disassemblers
    }
    if (!detour) {
        return std::nullopt;
    }
    detour->pad = body.pad;
    return AtomicDetour{body, *detour};
}

std::intptr_t siteOfInstruction(std::intptr_t pc) {
    const DetourBody* body = ownBodyAround(pc);
    return body != nullptr ? body->site : pc;
}

void rewindDetour(void* context) {
    const CodePlace place = placeOf(context);
    const DetourBody* body = faultOf(context) != Fault::Fetch ? ownBodyAround(place.instruction) : nullptr;
    if (body == nullptr || body->stageAt(place.instruction).isDone()) {
        return;
    }
    const DetourBody::Stage stage = body->stageAt(place.instruction);
    if (stage.hasLock()) {
        *atomicLock = 0;
    }
    setPlace(context, {body->site, place.stack + stage.stack});
}

} // namespace stopline::machine
