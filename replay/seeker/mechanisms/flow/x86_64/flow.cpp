#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"

#include <algorithm>

namespace stopline::flow {

std::vector<Flow> flowsOf(const Instruction& instruction, const Machine& machine) {
    FlowBuilder builder(instruction, machine);
    const auto hasRegister = [&instruction](bool (*test)(Location)) {
        return std::ranges::any_of(instruction.arguments, [test](const Argument& one) {
            return one.kind == Argument::Kind::Register && test(one.base);
        });
    };
    // The registers of the x87 unit are not modelled, nor are results that come from outside the program.
    if (instruction.name.starts_with('f') || hasRegister([](Location at) { return at == 0; }) ||
        builder.startsWith({"syscall", "rd", "cpuid", "xgetbv", "stmxcsr", "lods"})) {
        builder.addToAllResults(Operation::Unknown, {});
        builder.add({{kRax, builder.is({"syscall"}) ? 8U : 0U}, Operation::Unknown});
    } else if (!hasRegister(isVector)) {
        addIntegerFlows(builder);
    } else if (!addLaneMoves(builder) && !addLaneOperations(builder)) {
        builder.addToAllResults(Operation::Unknown, builder.inputs());
    }
    return builder.finish();
}

std::vector<Flow> flowsOf(const Instruction& instruction) {
    return flowsOf(instruction, BlankMachine());
}

Location addressOf(const Argument& argument, const Machine& machine) {
    const auto valueOf = [&machine](Location at) { return isGeneral(at) ? machine.number(at) : 0; };
    return argument.constant + valueOf(argument.base) + valueOf(argument.index) * argument.scale +
           (argument.threadLocal ? machine.number(kThreadPointer) : 0);
}

std::vector<Part> laneAccesses(const Instruction& instruction, const Machine& machine) {
    const Lanes lanes = instruction.lanes.value_or(Lanes());
    std::vector<Part> parts;
    for (std::uint64_t i = 0, selected = 0; i < lanes.count; ++i) {
        const Argument& memory = *instruction.access();
        Part one{addressOf(memory, machine) + (lanes.isPacked ? selected : i) * lanes.stride, lanes.bytes,
                 memory.base, memory.index};
        if (lanes.indexBytes != 0) {
            one.index += i * lanes.indexBytes;
            one.indexBytes = lanes.indexBytes;
            const std::uint64_t index = machine.number(one.index, one.indexBytes);
            one.at += (one.indexBytes == 4 ? std::uint64_t(std::int32_t(index)) : index) * memory.scale;
        }
        one.at &= ~kRegisters;
        const std::uint64_t bit = isVector(lanes.mask)
                                      ? machine.number(lanes.mask + (i + 1) * lanes.bytes - 1, 1) >> 7
                                      : machine.number(lanes.mask) >> i & 1;
        parts.push_back(bit != 0 ? one : Part());
        selected += bit;
    }
    return parts;
}

std::vector<Part> registersWrittenBy(const Instruction& instruction) {
    std::vector<Part> written =
        instruction.branch == Instruction::Branch::Call ? resultRegisters() : std::vector<Part>();
    for (const Flow& flow : flowsOf(instruction)) {
        if (isRegister(flow.to.at)) {
            written.push_back(flow.to);
        }
    }
    return written;
}

std::vector<Part> resultRegisters() {
    return {{kRax, 8}, {kRdx, 8}, {vectorRegister(0), kRegisterBytes}, {vectorRegister(1), 16}};
}

Part conditionRegister() {
    return {kFlags, 8};
}

Location argumentBeforeCall(unsigned number, const Machine& machine) {
    constexpr unsigned kInRegisters[] = {5, 4, 1, 2, 8, 9};
    return number < std::size(kInRegisters) ? generalRegister(kInRegisters[number])
                                            : machine.number(kRsp) + 8 * (number - std::size(kInRegisters));
}

} // namespace stopline::flow
