#include "replay/seeker/flow/x86_64/flow_builder.h"

#include <algorithm>

namespace stopline::flow {

namespace {

class BlankMachine : public Machine {
  public:
    [[nodiscard]] std::string read(Location /*at*/, std::uint64_t size) const override {
        std::string zeros(size, '\0');
        return zeros;
    }
};

} // namespace

std::vector<Flow> flowsOf(const Instruction& instruction, const Machine& machine) {
    FlowBuilder builder(instruction, machine);
    const bool usesVectors = std::ranges::any_of(instruction.arguments, [](const Argument& one) {
        return one.kind == Argument::Kind::Register && isVector(one.base);
    });
    if (!usesVectors) {
        addIntegerFlows(builder);
    } else if (!addLaneMoves(builder) && !addLaneOperations(builder)) {
        builder.add({builder.part(0), Operation::Unknown});
    }
    return builder.finish();
}

std::vector<Flow> flowsOf(const Instruction& instruction) {
    return flowsOf(instruction, BlankMachine());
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
