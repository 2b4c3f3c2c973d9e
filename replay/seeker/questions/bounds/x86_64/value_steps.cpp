#include "replay/seeker/questions/bounds/value_state.h"

#include <algorithm>

namespace stopline::bounds {

namespace {

using flow::Argument;

/// As DWARF numbers them.
enum : std::uint8_t { Ax, Dx, Cx, Bx, Si, Di, Bp, Sp, Eighth, Ninth, Tenth, Eleventh, NoNumber = 16 };

unsigned numberOf(flow::Location at) {
    return flow::isGeneral(at)
               ? std::min<unsigned>(unsigned((at - flow::generalRegister(0)) / flow::kRegisterBytes),
                                    NoNumber)
               : unsigned{NoNumber};
}

bool isAnyOf(std::string_view name, std::initializer_list<std::string_view> names) {
    return std::ranges::find(names, name) != names.end();
}

Value constantValue(std::uint64_t bits, const FlowContext& context) {
    return {context.isData(bits) ? kStatic : kNumber, std::int64_t(bits)};
}

/// Only numbers are multiplied.
Value scaled(const Value& value, std::uint64_t factor) {
    return factor == 1
               ? value
               : Value{kNumber, value.base == kStatic ? 0 : std::int64_t(Address(value.offset) * factor),
                       value.isIndexed || value.base != kNumber};
}

Value addressIn(const Argument& operand, const ValueState& state, const FlowContext& context) {
    if (operand.threadLocal) {
        return {};
    }
    if (operand.base == 0 && operand.index == 0) {
        return {kStatic, std::int64_t(operand.constant)};
    }
    const auto part = [&](flow::Location at, std::uint64_t factor) {
        return numberOf(at) != NoNumber ? scaled(state.inRegister(numberOf(at)), factor)
                                        : Value{kNumber, 0, flow::isVector(at)};
    };
    return context.sum(operand.base == operand.index
                           ? part(operand.base, operand.scale + 1)
                           : context.sum(part(operand.base, 1), part(operand.index, operand.scale)),
                       constantValue(operand.constant, context));
}

} // namespace

/// The effect of one instruction.
class ValueState::Step {
  public:
    Step(ValueState& state, const flow::Instruction& instruction, FlowContext& context)
        : m_state(state), m_registers(state.m_registers), m_instruction(instruction),
          m_name(instruction.name), m_arguments(instruction.arguments), m_context(context) {}

    void run() {
        if (m_instruction.branch == flow::Instruction::Branch::Call) {
            for (const unsigned number : {Dx, Cx, Si, Di, Eighth, Ninth, Tenth, Eleventh}) {
                m_registers[number] = {};
            }
            m_registers[Ax] = m_context.define({Base::Kind::Returned, m_instruction.next, Ax});
        } else if (m_name == "push") {
            moveStack(-8);
            store(m_registers[Sp], 8, std::nullopt);
        } else if (m_name == "pop") {
            moveStack(8);
            write(m_arguments.front(), {});
        } else if (isAnyOf(m_name, {"cdqe", "cwde"})) {
            m_registers[Ax] = Value::index();
        } else if (const std::optional<Value> value = result()) {
            write(m_arguments.front(), *value);
        } else {
            forgetOutputs();
        }
    }

  private:
    void moveStack(std::int64_t bytes) { m_registers[Sp] = m_context.sum(m_registers[Sp], {kNumber, bytes}); }

    [[nodiscard]] unsigned destination() const {
        return m_arguments[0].kind == Argument::Kind::Register ? numberOf(m_arguments[0].base)
                                                               : unsigned{NoNumber};
    }

    Value define(Base::Kind kind, const Value& from = {}) {
        const bool isKept = kind != Base::Kind::Loaded || m_name == "mov";
        return m_context.define(
            {kind, m_instruction.address, isKept ? destination() : unsigned{NoNumber}, from});
    }

    Value load(const Value& address) {
        const Slot slot(address.base, address.offset);
        if (address.isExact() && address.base == kStatic) {
            if (const Address linked = m_context.linkedAddress(Address(address.offset)); linked != 0) {
                return {kStatic, std::int64_t(linked)};
            }
        } else if (address.isExact() && !m_context.hasEscaped(slot)) {
            if (const std::optional<Value> known = m_state.inSlot(slot)) {
                return *known;
            }
            if (address.base == kFrame && address.offset > 0) {
                return m_context.define({Base::Kind::Argument, m_context.entry, Sp, address});
            }
        }
        return define(Base::Kind::Loaded, address);
    }

    Value read(const Argument& operand) {
        if (operand.kind == Argument::Kind::Immediate) {
            return constantValue(operand.constant, m_context);
        }
        if (operand.size != 8) {
            return Value::index();
        }
        if (operand.kind == Argument::Kind::Memory) {
            return load(addressIn(operand, m_state, m_context));
        }
        if (numberOf(operand.base) != NoNumber) {
            return m_registers[numberOf(operand.base)];
        }
        return Value();
    }

    void store(const Value& address, std::int64_t bytes, const std::optional<Value>& value) {
        if (!address.isExact() || !m_context.isFrame(address.base)) {
            return;
        }
        if (address.base == kFrame && address.offset > 0) { // it is no longer the argument
            m_context.escaped.try_emplace({kFrame, address.offset}, address.offset + bytes);
        }
        m_state.store({address.base, address.offset}, bytes, value);
    }

    void write(const Argument& operand, Value value) {
        const unsigned number = numberOf(operand.base);
        if (operand.kind == Argument::Kind::Memory) {
            store(addressIn(operand, m_state, m_context), std::int64_t(operand.size), value);
        } else if (number == Sp) {
            m_registers[Sp] = value.isExact() ? value : Value();
        } else if (number != NoNumber) {
            if (operand.size == 8 || (operand.size == 4 && value.isExact())) {
                m_registers[number] = value;
            } else if (operand.size == 4 || m_registers[number].base == kNumber) {
                m_registers[number] = Value::index();
            } else {
                m_registers[number] = Value();
            }
            if (m_context.isFrame(value.base) && value.isExact()) {
                m_context.escape(value);
            }
        }
    }

    [[nodiscard]] bool isDynamic(const Value& value) const {
        return m_context.bases[value.base].kind == Base::Kind::Dynamic;
    }

    /// An array of variable length is cut from the stack, and then aligned by a mask or by two shifts.
    std::optional<Value> stackResult() {
        const Argument& second = m_arguments[1];
        const Value old = m_registers[destination()];
        if (m_name == "and" && destination() == Sp && old.base == kFrame) {
            return define(Base::Kind::Aligned);
        }
        const bool cuts = m_name == "sub" && second.kind != Argument::Kind::Immediate &&
                          old == m_registers[Sp] &&
                          (destination() == Sp || (old.base != kUnknown && read(second).base == kNumber));
        const bool aligns = (isAnyOf(m_name, {"and", "shr", "shl"}) && isDynamic(old)) ||
                            (m_name == "lea" && second.scale > 1 && numberOf(second.index) != NoNumber &&
                             isDynamic(m_registers[numberOf(second.index)]));
        return cuts || aligns ? std::optional(define(Base::Kind::Dynamic)) : std::nullopt;
    }

    Value difference(Value from, const Value& taken) {
        if (taken.base != kNumber && (taken.base != from.base || from.base == kUnknown)) {
            return {};
        }
        from.base = taken.base != kNumber ? kNumber : from.base;
        return m_context.sum(from,
                             {kNumber, std::int64_t(-Address(taken.offset)), taken.isIndexed, taken.spread});
    }

    std::optional<Value> arithmetic() {
        const Argument& first = m_arguments.front();
        const Argument& last = m_arguments.back();
        const bool isConstant = last.kind == Argument::Kind::Immediate;
        if (m_name == "add") {
            const Value left = read(first);
            const Value right = read(last);
            return left == right ? scaled(left, 2) : m_context.sum(left, right);
        }
        if (m_name == "sub") {
            return difference(read(first), read(last));
        }
        if (isConstant && isAnyOf(m_name, {"shl", "imul"})) {
            return m_name == "shl" ? scaled(read(first), std::uint64_t{1} << last.constant % 64)
                                   : scaled(read(m_arguments[1]), last.constant);
        }
        const bool keepsNumber = (m_name == "and" || m_name == "or" || m_name.starts_with("cmov")) &&
                                 read(first).base == kNumber && read(last).base == kNumber;
        return keepsNumber ||
                       isAnyOf(m_name, {"imul", "shl", "shr", "sar", "movsx", "movsxd", "movzx", "cvttsd2si"})
                   ? std::optional(Value::index())
                   : std::nullopt;
    }

    /// Of an instruction that changes only its first operand. Nothing if it is not modelled.
    std::optional<Value> result() {
        if (m_arguments.size() == 1 && isAnyOf(m_name, {"inc", "dec"})) {
            return m_context.sum(read(m_arguments[0]), {kNumber, m_name == "inc" ? 1 : -1});
        }
        if (m_arguments.size() == 1 && isAnyOf(m_name, {"neg", "not"})) {
            return difference({kNumber, m_name == "not" ? -1 : 0}, read(m_arguments[0]));
        }
        if (m_arguments.size() < 2) {
            return std::nullopt;
        }
        if (m_name == "mov") {
            return read(m_arguments[1]);
        }
        if (m_arguments[0].size != 8) {
            return std::nullopt;
        }
        if (const std::optional<Value> stack = destination() != NoNumber ? stackResult() : std::nullopt) {
            return stack;
        }
        return m_name == "lea" ? addressIn(m_arguments[1], m_state, m_context) : arithmetic();
    }

    void forgetOutputs() {
        for (const Argument& operand : m_arguments) {
            if (operand.kind == Argument::Kind::Memory && operand.writes) {
                store(addressIn(operand, m_state, m_context), std::int64_t(operand.size), std::nullopt);
            } else if (operand.kind == Argument::Kind::Register && operand.writes) {
                write(operand, {});
            }
        }
        for (const Argument& operand : m_instruction.implicitWrites) {
            write(operand, {});
        }
        if (m_name == "syscall") {
            m_registers[Ax] = {};
        }
    }

    ValueState& m_state;
    std::array<Value, 16>& m_registers;
    const flow::Instruction& m_instruction;
    std::string_view m_name;
    const std::vector<Argument>& m_arguments;
    FlowContext& m_context;
};

ValueState ValueState::entered(FlowContext& context) {
    ValueState state;
    for (const unsigned number : {Di, Si, Dx, Cx, Eighth, Ninth}) {
        state.m_registers[number] = context.define({Base::Kind::Argument, context.entry, number});
    }
    state.m_registers[Sp] = {kFrame};
    return state;
}

void ValueState::step(const flow::Instruction& instruction, FlowContext& context) {
    Step(*this, instruction, context).run();
}

std::vector<Access> ValueState::accessesOf(const flow::Instruction& instruction,
                                           const FlowContext& context) const {
    std::vector<Access> accesses;
    const auto addBlocks = [&](bool copies, unsigned count, std::uint64_t unit) {
        const bool isFixed = m_registers[count].base == kNumber && m_registers[count].isExact();
        for (const unsigned pointer : {Di, Si}) {
            if (copies || pointer == Di) {
                accesses.push_back({m_registers[pointer], pointer == Di, {{pointer, count}}, unit, isFixed});
            }
        }
    };
    const std::string& name = instruction.name;
    if (instruction.branch != flow::Instruction::Branch::None) {
        if (const std::string callee = context.calleeOf(instruction);
            isAnyOf(callee, {"memcpy", "memmove", "memset"})) {
            addBlocks(callee != "memset", Dx, 1);
        }
    } else if (instruction.repeated) {
        if (name.starts_with("movs") || name.starts_with("stos")) {
            addBlocks(name.starts_with("movs"), Cx, instruction.arguments.at(0).size);
        }
    } else if (const Argument* operand = instruction.access()) {
        accesses.push_back({.address = addressIn(*operand, *this, context),
                            .writes = operand->writes,
                            .bytes = instruction.lanes ? instruction.lanes->bytes : operand->size});
    }
    return accesses;
}

} // namespace stopline::bounds
