#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"

#include <algorithm>

namespace stopline::flow {

namespace {

/// `condition` is the suffix of a conditional instruction, as Zydis spells it.
bool holds(std::string_view condition, std::uint64_t flags) {
    const auto bit = [flags](unsigned number) { return (flags >> number & 1) != 0; };
    const bool carry = bit(0);
    const bool zero = bit(6);
    const bool less = bit(7) != bit(11);
    const std::tuple<std::string_view, std::string_view, bool> table[] = {
        {"o", "no", bit(11)}, {"b", "nb", carry},  {"z", "nz", zero}, {"be", "nbe", carry || zero},
        {"s", "ns", bit(7)},  {"p", "np", bit(2)}, {"l", "nl", less}, {"le", "nle", less || zero}};
    return std::ranges::any_of(table, [condition](const auto& row) {
        return condition == (std::get<2>(row) ? std::get<0>(row) : std::get<1>(row));
    });
}

bool addStackFlows(FlowBuilder& b) {
    const Part top{b.machine().number(kRsp), 8, kRsp};
    const Part below{top.at - 8, 8, kRsp};
    if (b.is({"push"})) {
        b.copy(below, b.part(0));
    } else if (b.is({"call", "pushfq"})) {
        b.setConstant(below);
    } else if (b.is({"pop"})) {
        b.copy(b.part(0), top);
    } else if (b.is({"leave"})) {
        b.copy({kRbp, 8}, {b.machine().number(kRbp), 8, kRbp});
    } else {
        return false;
    }
    return true;
}

/// A repeated move counts as one flow.
bool addStringFlows(FlowBuilder& b) {
    constexpr std::uint64_t kBackwards = 1 << 10;
    const bool fills = b.startsWith({"stos"});
    if (!fills && !b.is({"movsb", "movsw", "movsd", "movsq"})) {
        return false;
    }
    Part to = b.part(0);
    Part from = b.part(1);
    const std::uint64_t bytes = to.size * (b.instruction().repeated ? b.machine().number(kRcx) : 1);
    const std::uint64_t back = (b.machine().number(kFlags) & kBackwards) != 0 ? bytes - to.size : 0;
    to = to.piece(-back, bytes);
    b.add(fills ? Flow{to, Operation::Other, {from}} : Flow{to, Operation::Copy, {from.piece(-back, bytes)}});
    return true;
}

bool addScalarMoves(FlowBuilder& b) {
    const Part to = b.part(0);
    const Part from = b.part(1);
    if (b.is({"mov", "movnti"})) {
        b.copy(to, from);
    } else if (b.is({"movzx", "movsx", "movsxd", "cdqe"})) { // the sign has the origin of the low bytes
        const Part wide = b.count() == 0 ? Part{kRax, 8} : to;
        const Part narrow = b.count() == 0 ? Part{kRax, 4} : from;
        b.copy(wide.piece(0, narrow.size), narrow);
        if (narrow.size < std::min<std::uint64_t>(wide.size, 4)) {
            b.setConstant(wide.piece(narrow.size, (wide.size == 2 ? 2 : 8) - narrow.size));
        }
    } else if (b.startsWith({"kmov"}) && b.name().size() == 5) {
        const std::uint64_t size = elementBytes(b.name().substr(4));
        b.copy(to.piece(0, size), from.piece(0, size));
        b.setConstant(to.piece(size, isRegister(to.at) ? 8 - size : 0));
    } else if (b.is({"zeroupper", "zeroall"})) {
        const std::uint64_t kept = b.is({"zeroupper"}) ? 16 : 0;
        for (unsigned number = 0; number < 16; ++number) {
            b.setConstant({vectorRegister(number) + kept, kRegisterBytes - kept});
        }
    } else if (b.startsWith({"cmov"})) {
        b.add({.to = to,
               .from = {holds(b.name().substr(4), b.machine().number(kFlags)) ? from : to},
               .condition = conditionRegister()});
    } else if (b.is({"xchg"})) {
        b.copy(to, from);
        b.copy(from, to);
    } else if (b.is({"xadd"})) {
        b.add({to, Operation::Add, {to, from}});
        b.copy(from, to);
    } else if (b.is({"cmpxchg"})) {
        const bool equal = b.machine().read(kRax, to.size) == b.machine().read(to.at, to.size);
        b.copy(to, equal ? from : to);
        b.copy({kRax, to.size}, equal ? Part{kRax, to.size} : to);
    } else {
        return false;
    }
    return true;
}

std::vector<Part> arithmeticSources(const FlowBuilder& b) {
    if (b.is({"xor", "sub", "sbb"}) && b.hasEqualInputs()) {
        return {b.is({"sbb"}) ? conditionRegister() : Part()};
    }
    if (b.startsWith({"kxor", "kxnor"}) && b.part(1).at == b.part(2).at) {
        return {};
    }
    if (b.is({"lea"})) {
        return {{b.part(1).base, b.part(1).base != 0 ? 8U : 0U},
                {b.part(1).index, b.part(1).index != 0 ? 8U : 0U}};
    }
    return b.inputs();
}

Operation integerOperationOf(const FlowBuilder& b) {
    if (b.is({"add"})) {
        return Operation::Add;
    }
    if (b.is({"sub"})) {
        return Operation::Subtract;
    }
    if (b.is({"imul"})) {
        return Operation::Multiply;
    }
    if (b.is({"and", "or", "xor", "not"})) {
        return Operation::Bitwise;
    }
    return Operation::Other;
}

void addIntegerArithmetic(FlowBuilder& b) {
    const bool hasDestination = b.count() > 0 && b.instruction().arguments.front().writes;
    const std::vector<Part> sources = arithmeticSources(b);
    const auto constant = std::int64_t(b.immediate().value_or(0));
    if (hasDestination) {
        const Operation operation = integerOperationOf(b);
        b.add({.to = b.part(0), .operation = operation, .from = sources, .constant = constant});
    }
    if (b.is({"mulx"})) {
        b.add({b.part(1), Operation::Other, sources});
    }
    const bool testsForZero = b.is({"test"}) && b.hasEqualInputs();
    for (const Argument& one : b.instruction().implicitWrites) {
        const bool compares = one.base == kFlags && (testsForZero || b.is({"cmp", "sub"}));
        b.add({.to = {one.base, one.size},
               .operation = compares ? Operation::Compare : Operation::Other,
               .from = testsForZero ? std::vector{b.part(0)} : sources,
               .constant = constant});
    }
}

} // namespace

void addIntegerFlows(FlowBuilder& builder) {
    if (addStackFlows(builder) || builder.instruction().branch != Instruction::Branch::None ||
        builder.startsWith({"nop", "endbr", "prefetch", "ldmxcsr", "xsave", "xrstor", "clflush"})) {
        return;
    }
    if (!addStringFlows(builder) && !addScalarMoves(builder)) {
        addIntegerArithmetic(builder);
    }
}

} // namespace stopline::flow
