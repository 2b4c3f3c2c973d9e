#include "replay/seeker/mechanisms/condition/condition_compiler.h"
#include "replay/seeker/mechanisms/condition/x86_64/reachable_code.h"

#include <bit>

namespace stopline::condition {

namespace {

using seek::Address, seek::LoggedHit, seek::LogHeader, seek::Trigger;
using translation::Assembler, translation::MemoryOperand, translation::SourceInstruction;
using enum translation::Register;

class LoopCopyWriter {
  public:
    LoopCopyWriter(const seek::CopyRequest& request, const ReachableCode& code)
        : m_request(request), m_logged(request.logged), m_code(code), m_out(request.origin) {}

    seek::LoopCopy write() {
        const auto& all = m_code.instructions();
        for (const auto& [address, one] : all) {
            m_labels[address] = m_out.here();
            m_copy.boundaries[m_out.here()] = address;
            writeInstruction(one);
            if (const auto next = all.upper_bound(address);
                one.fallsThrough() && (next == all.end() || next->first != one.next())) {
                jumpTo(one.next());
            }
        }
        for (const auto& [jumpEnd, store] : m_matches) {
            m_out.aim(jumpEnd, m_out.here());
            writeWatchedStore(*store);
        }
        for (const auto& [jumpEnd, target] : m_jumps) {
            m_out.aim(jumpEnd,
                      m_labels.contains(target) ? m_labels[target] : exitFor({target, Saved::Nothing}));
        }
        for (const auto& [jumpEnd, exit] : m_leaves) {
            m_out.aim(jumpEnd, exitFor(exit));
        }
        m_copy.code = m_out.from(m_request.origin);
        return std::move(m_copy);
    }

  private:
    using Flow = SourceInstruction::Flow;
    enum class Saved : std::uint8_t { Nothing, Counter, All };
    using Exit = std::pair<Address, Saved>;

    [[nodiscard]] MemoryOperand field(std::size_t offset) const {
        return MemoryOperand::near(m_request.log + offset);
    }
    [[nodiscard]] MemoryOperand saved(std::size_t index) const {
        return field(offsetof(LogHeader, saved) + 8 * index);
    }
    void jumpTo(Address target, Assembler::Bytes opcode = {Assembler::kJump}) {
        m_jumps.emplace_back(m_out.jump(opcode), target);
    }
    void leave(const Exit& exit, Assembler::Bytes opcode = {Assembler::kJump}) {
        m_leaves.emplace_back(m_out.jump(opcode), exit);
    }
    void restore(Saved what) {
        if (what == Saved::All) {
            m_out.load(Rax, saved(2));
            m_out.emit({0x04, 0x7f, 0x9e}); // add al, 127 restores the overflow flag; sahf
            m_out.load(Rax, saved(1));
        }
        if (what != Saved::Nothing) {
            m_out.load(Rcx, saved(0));
        }
    }
    Address exitFor(const Exit& exit) {
        const auto [known, isNew] = m_exits.try_emplace(exit, m_out.here());
        if (isNew) {
            restore(exit.second);
            m_out.emit({Assembler::kTrap});
            m_copy.originals[m_out.here()] = exit.first;
            m_out.emit({0x90}); // no other place has that address
        }
        return known->second;
    }

    /// Changes no flags, as the next two.
    void beginHit(Address pc, Address place, bool isGoal) {
        std::vector<MemoryOperand> rooms{field(offsetof(LogHeader, room))};
        if (isGoal) {
            rooms.push_back(field(offsetof(LogHeader, goalRoom)));
        }
        m_out.store(saved(0), Rcx);
        for (const MemoryOperand& room : rooms) {
            m_out.load(Rcx, room);
            m_out.emit({0xe3, 2, 0xeb, int(Assembler::kJumpBytes)}); // takes the next jump if rcx is 0
            leave({pc, Saved::Counter});
        }
        for (const MemoryOperand& room : rooms) {
            add(room, -1);
        }
        add(field(offsetof(LogHeader, last)), sizeof(LoggedHit));
        storeNumber({Rcx}, place);
        restore(Saved::Counter);
    }
    void add(const MemoryOperand& word, std::int64_t amount) {
        m_out.load(Rcx, word);
        m_out.address(Rcx, {Rcx, amount});
        m_out.store(word, Rcx);
    }
    void storeNumber(const MemoryOperand& to, std::uint64_t value) {
        for (const int half : {0, 1}) {
            m_out.withMemory(false, {0xc7}, 0, to.plus(std::int64_t{4} * half));
            m_out.number(value >> (32 * half), 4);
        }
    }

    /// A relative operand can be out of reach, so it goes through rcx.
    MemoryOperand reachable(const MemoryOperand& memory) {
        if (memory.relative && !isNear(Address(memory.displacement))) {
            m_out.set(Rcx, Address(memory.displacement));
            return {Rcx};
        }
        return memory;
    }
    [[nodiscard]] bool isNear(Address address) const {
        constexpr Address kReach = INT32_MAX - (4 << 20);
        return address - m_request.origin + kReach < 2 * kReach;
    }
    void logMemory(const MemoryOperand& from, std::uint64_t size, std::size_t offset) {
        m_out.store(saved(0), Rcx);
        m_out.store(saved(1), Rax);
        const MemoryOperand source = reachable(from);
        size >= 4 ? m_out.withMemory(size == 8, {0x8b}, Rax, source)
                  : m_out.withMemory(false, {0x0f, size == 1 ? 0xb6 : 0xb7}, Rax, source); // movzx
        m_out.load(Rcx, field(offsetof(LogHeader, last)));
        m_out.store({Rcx, std::int64_t(offset)}, Rax);
        m_out.load(Rax, saved(1));
        restore(Saved::Counter);
    }
    /// It uses no newer encoding than the instruction that has the lane.
    void logLane(const SourceInstruction& one, flow::Location lane, std::uint64_t size, std::size_t offset) {
        const auto number = int((lane - flow::vectorRegister(0)) / flow::kRegisterBytes);
        const std::uint64_t byte = lane % flow::kRegisterBytes;
        const MemoryOperand vector = field(offsetof(LogHeader, vector));
        const int first = std::uint8_t(one.bytes[one.opcodeOffset]);
        const int notHigh = (~number & 8) << 4;
        if (number >= 16 || byte >= 32) { // vmovups
            m_out.emit({0x62, notHigh | 0x61 | (~number & 16), 0x7c, 0x48});
        } else if (first == 0xc4 || first == 0xc5 || first == 0x62) {
            m_out.emit({0xc5, notHigh | 0x78 | (byte >= 16 ? 4 : 0)});
        } else {
            m_out.emit({0x40 | (number & 8) >> 1, 0x0f});
        }
        m_out.withMemory(false, {0x11}, number & 7, vector);
        logMemory(vector.plus(std::int64_t(byte)), size, offset);
    }

    void writeInstruction(const SourceInstruction& one) {
        const auto sample = m_logged.samples.find(one.address);
        const bool isSampled = sample != m_logged.samples.end();
        if (const bool isGoal = m_logged.goal == Trigger::code(one.address); isSampled || isGoal) {
            beginHit(one.address, one.address, isGoal);
        }
        if (isSampled && sample->second.before != 0) {
            logLane(one, sample->second.before, sample->second.size, offsetof(LoggedHit, before));
        } else if (isSampled && one.memory) {
            logMemory(*one.memory, sample->second.size, offsetof(LoggedHit, before));
        }
        m_copy.entries[one.address] = m_out.here();
        checkStore(one);
        copy(one);
        if (isSampled) {
            logLane(one, sample->second.after, sample->second.size, offsetof(LoggedHit, after));
        }
    }

    void checkStore(const SourceInstruction& one) {
        const auto store = m_code.watchesStores() ? storeOf(one) : std::nullopt;
        if (!store) {
            return;
        }
        const auto compareWith = [&](const Trigger& watch) {
            m_out.set(Rax, store->bytes - 1 - watch.address);
            m_out.withRegisters({0x03}, Rax, Rcx); // add
            m_out.emit({0x48, 0x3d});              // cmp rax
            m_out.number(watch.size + store->bytes - 1, 4);
        };
        m_out.store(saved(0), Rcx);
        m_out.store(saved(1), Rax);
        m_out.address(Rcx, reachable(store->memory));
        m_out.emit({0x9f, 0x0f, 0x90, 0xc0}); // lahf; seto al
        m_out.store(saved(2), Rax);
        for (const Trigger& watch : m_logged.otherWrites) {
            compareWith(watch);
            leave({one.address, Saved::All}, {0x0f, 0x82}); // jb
        }
        if (m_logged.write) {
            compareWith(*m_logged.write);
            if (one.flow == Flow::Plain) {
                m_matches.emplace_back(m_out.jump({0x0f, 0x82}), &one);
            } else {
                leave({one.address, Saved::All}, {0x0f, 0x82});
            }
        }
        restore(Saved::All);
    }

    void writeWatchedStore(const SourceInstruction& one) {
        const Trigger watch = m_logged.write.value_or(Trigger());
        restore(Saved::All);
        beginHit(one.address, LoggedHit::kWrite | one.next(), m_logged.goal == watch);
        copy(one);
        logMemory(MemoryOperand::near(watch.address), watch.size, offsetof(LoggedHit, after));
        jumpTo(one.next());
    }

    void copy(const SourceInstruction& one) {
        if (one.flow == Flow::IndirectCall || one.flow == Flow::IndirectJump) {
            checkTarget(one);
        }
        m_copy.originals[m_out.here()] = one.address;
        switch (one.flow) {
        case Flow::Branch:
            jumpTo(one.target, {0x0f, 0x80 | (one.opcode & 15)});
            break;
        case Flow::Call:
        case Flow::IndirectCall:
            m_out.emit({0xff, 0x35}); // pushes the word after the jump
            m_out.number(Assembler::kJumpBytes, 4);
            jumpTo(one.target);
            m_out.number(one.next(), 8);
            break;
        case Flow::Jump:
        case Flow::IndirectJump:
            jumpTo(one.target);
            break;
        case Flow::Return:
            writeReturn(one);
            break;
        default:
            copyPlain(one);
        }
    }

    /// The flags are dead at a call through a table of imports, and at a return.
    void checkTarget(const SourceInstruction& one) {
        m_out.store(saved(0), Rcx);
        m_out.load(Rcx, reachable(one.memory.value_or(MemoryOperand())));
        compareCounterWith(one.target);
        leave({one.address, Saved::Counter}, {0x0f, 0x85}); // jne
        restore(Saved::Counter);
    }
    void compareCounterWith(Address value) {
        m_out.store(saved(1), Rax);
        m_out.set(Rax, value);
        m_out.withRegisters({0x3b}, Rcx, Rax);
        m_out.load(Rax, saved(1));
    }
    void writeReturn(const SourceInstruction& one) {
        m_out.store(saved(0), Rcx);
        m_out.load(Rcx, {Rsp});
        for (const Address caller : m_code.returnsOf(one.address)) {
            compareCounterWith(caller);
            const Address other = m_out.shortJump(0x75); // jne
            restore(Saved::Counter);
            m_out.moveStack(8);
            jumpTo(caller);
            m_out.aimShort(other);
        }
        leave({one.address, Saved::Counter});
    }

    void copyPlain(const SourceInstruction& one) {
        const bool isRelative = one.memory && one.memory->relative;
        const Address operand = isRelative ? Address(one.memory->displacement) : 0;
        if (!isRelative) {
            m_out.emit(one.bytes);
        } else if (isNear(operand)) {
            m_out.emit(std::string(one.bytes).replace(
                one.modRmOffset + 1, 4, translation::bytesOf(operand - m_out.here() - one.bytes.size(), 4)));
        } else { // no instruction with an operand implies one of these
            const auto base = translation::Register(std::countr_zero(0xffc0U & ~unsigned(one.usedRegisters)));
            m_out.store(saved(0), base);
            m_out.set(base, operand);
            m_out.emit(one.basedOn(base));
            m_out.load(base, saved(0));
        }
    }

    const seek::CopyRequest& m_request;
    const seek::LoggedTriggers& m_logged;
    const ReachableCode& m_code;
    Assembler m_out;
    seek::LoopCopy m_copy;
    std::map<Address, Address> m_labels;
    std::map<Exit, Address> m_exits;
    // The first of each pair is the end of a jump that has still to be aimed.
    std::vector<std::pair<Address, Address>> m_jumps;
    std::vector<std::pair<Address, Exit>> m_leaves;
    std::vector<std::pair<Address, const SourceInstruction*>> m_matches;
};

} // namespace

std::optional<seek::LoopCopy> copyLoop(const seek::CopyRequest& request) {
    const ReachableCode code(request);
    return code.instructions().contains(request.start) ? std::optional(LoopCopyWriter(request, code).write())
                                                       : std::nullopt;
}

} // namespace stopline::condition
