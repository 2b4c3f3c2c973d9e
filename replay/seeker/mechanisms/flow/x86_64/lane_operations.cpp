#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"

#include <algorithm>

namespace stopline::flow {

namespace {

std::uint8_t binaryTruthTable(const FlowBuilder& b) {
    if (b.startsWith({"andn", "pandn"})) {
        return 0b0010;
    }
    if (b.startsWith({"and", "pand"})) {
        return 0b1000;
    }
    return b.startsWith({"or", "por"}) ? 0b1110 : 0b0110;
}

bool addBitwise(FlowBuilder& b) {
    if (!b.startsWith({"andp", "andnp", "orp", "xorp", "pand", "por", "pxor", "pternlog"})) {
        return false;
    }
    const bool isTernary = b.startsWith({"pternlog"});
    const auto table = isTernary ? std::uint8_t(b.immediate().value_or(0)) : binaryTruthTable(b);
    const bool clears = isTernary ? table == 0 || table == 0xff : b.hasEqualInputs() && table < 0b1000;
    const std::uint64_t size = b.name().ends_with("pd") || b.name().ends_with('q') ? 8 : 4;
    const bool byLanes = b.instruction().mask != 0 || b.part(b.second()).size < b.part(0).size;
    const std::uint64_t bytes = byLanes ? size : b.part(0).size;
    for (std::uint64_t i = 0; bytes != 0 && i < b.part(0).size / bytes; ++i) {
        Flow flow{b.lane(0, i, bytes), Operation::Bitwise};
        flow.truthTable = table;
        for (std::size_t k = isTernary ? 0 : b.first(); !clears && k < b.count(); ++k) {
            flow.from.push_back(b.lane(k, i, bytes));
        }
        b.addLane(i, std::move(flow));
    }
    return true;
}

/// `type` is one side of a name such as cvtdq2pd.
std::uint64_t convertedBytes(std::string_view type, const Part& part) {
    if (type.ends_with("si")) {
        return part.size;
    }
    if (type.ends_with("dq")) {
        return 4;
    }
    if (type.ends_with("qq")) {
        return 8;
    }
    if (type.ends_with("ph")) {
        return 2;
    }
    return elementBytes(type);
}

bool addConversion(FlowBuilder& b) {
    const std::size_t two = b.name().find('2');
    if (!b.startsWith({"cvt"}) || two == std::string_view::npos) {
        return false;
    }
    const std::string_view source = b.name().substr(0, two);
    const std::string_view target = b.name().substr(two + 1);
    const std::size_t input = b.count() - 1;
    const std::uint64_t fromBytes = convertedBytes(source, b.part(input));
    const std::uint64_t toBytes = convertedBytes(target, b.part(0));
    if (fromBytes == 0 || toBytes == 0) {
        return false;
    }
    const bool scalar = target.starts_with('s') || target == "usi";
    const std::uint64_t lanes = scalar ? 1 : b.instruction().vectorBytes / std::max(fromBytes, toBytes);
    const bool real = elementBytes(source) != 0;
    const Operation operation = real && elementBytes(target) == 0 ? Operation::Other : Operation::Convert;
    for (std::uint64_t i = 0; i < lanes; ++i) {
        b.addLane(i, {b.lane(0, i, toBytes), operation, {b.lane(input, i, fromBytes)}, real});
    }
    if (scalar) {
        b.keepUpperLanes(toBytes);
    } else if (lanes * toBytes < b.part(0).size) {
        b.setConstant(b.part(0).piece(lanes * toBytes, b.part(0).size - lanes * toBytes));
    }
    return true;
}

/// The digits of a name such as vfnmadd231sd number the two factors and the addend.
Flow fusedLane(const FlowBuilder& b, std::string_view stem, std::uint64_t lane, std::uint64_t size) {
    Flow flow{b.lane(0, lane, size), Operation::MultiplyAdd, {}, true, stem.starts_with("fn")};
    for (const char digit : stem.substr(stem.size() - 3)) {
        flow.from.push_back(b.lane(std::size_t(digit - '1'), lane, size));
    }
    const std::size_t add = stem.find("add");
    const std::size_t subtract = stem.find("sub");
    flow.negatesAddend =
        lane % 2 == 0 && std::max(add, subtract) != std::string_view::npos ? add < subtract : subtract < add;
    return flow;
}

std::optional<Flow> realLane(const FlowBuilder& b, std::string_view stem, std::uint64_t lane,
                             std::uint64_t size) {
    using enum Operation;
    constexpr std::pair<std::string_view, Operation> kBinary[] = {
        {"add", Add},     {"sub", Subtract}, {"mul", Multiply}, {"div", Divide},
        {"min", Minimum}, {"max", Maximum},  {"scalef", Other}, {"range", Other}};
    const Part to = b.lane(0, lane, size);
    const std::vector<Part> both{b.lane(b.first(), lane, size), b.lane(b.second(), lane, size)};
    if (const auto* known = std::ranges::find(kBinary, stem, &std::pair<std::string_view, Operation>::first);
        known != std::end(kBinary)) {
        return Flow{to, known->second, both, true};
    }
    if (stem == "fixupimm") {
        return Flow{to, Other, {to, both[0], both[1]}, true};
    }
    if (stem == "addsub") {
        return Flow{to, lane % 2 == 0 ? Subtract : Add, both, true};
    }
    if (stem == "hadd" || stem == "hsub") {
        const std::uint64_t half = 8 / size;
        const std::size_t input = b.first() + lane / half % 2;
        const std::uint64_t pair = lane / (2 * half) * 2 * half + lane % half * 2;
        return Flow{to,
                    stem == "hadd" ? Add : Subtract,
                    {b.lane(input, pair, size), b.lane(input, pair + 1, size)},
                    true};
    }
    if (stem.starts_with("cmp")) {
        return Flow{to, Compare, both, true};
    }
    if (b.startsWith({"sqrt", "rcp", "rsqrt", "round", "rndscale", "getexp", "getmant", "reduce"})) {
        return Flow{to, stem == "sqrt" ? Root : Other, {b.lane(b.count() - 1, lane, size)}, true};
    }
    if (b.startsWith({"fm", "fnm"}) &&
        (stem.ends_with("132") || stem.ends_with("213") || stem.ends_with("231"))) {
        return fusedLane(b, stem, lane, size);
    }
    return std::nullopt;
}

bool addRealArithmetic(FlowBuilder& b) {
    const std::uint64_t size = b.name().size() > 2 ? elementBytes(b.name()) : 0;
    if (size == 0 || !isVector(b.part(0).at)) {
        return false;
    }
    const std::string_view stem = b.name().substr(0, b.name().size() - 2);
    if (stem == "comi" || stem == "ucomi") {
        b.add({{kFlags, 8}, Operation::Compare, {b.lane(0, 0, size), b.lane(1, 0, size)}, true});
        return true;
    }
    const bool scalar = b.name()[stem.size()] == 's';
    for (std::uint64_t i = 0; i < (scalar ? 1 : b.part(0).size / size); ++i) {
        auto flow = realLane(b, stem, i, size);
        if (!flow) {
            return false;
        }
        b.addLane(i, *std::move(flow));
    }
    if (scalar && !b.startsWith({"fm", "fnm"})) {
        b.keepUpperLanes(size);
    }
    return true;
}

/// The last two letters of a name such as vpmovsxdq or packuswb give the sizes.
bool addResizing(FlowBuilder& b) {
    const std::uint64_t from = elementBytes(b.name().substr(b.name().size() - 2, 1));
    const std::uint64_t to = elementBytes(b.name().substr(b.name().size() - 1));
    const bool packs = b.startsWith({"pack"});
    if (from == 0 || to == 0 || !(packs || b.startsWith({"pmov"}))) {
        return false;
    }
    const std::uint64_t lanes = b.instruction().vectorBytes / (packs ? to : std::max(from, to));
    const std::uint64_t block = 16 / from;
    for (std::uint64_t i = 0; i < lanes; ++i) {
        b.addLane(i, {b.lane(0, i, to),
                      Operation::Other,
                      {packs ? b.lane(b.first() + i / block % 2, i / block / 2 * block + i % block, from)
                             : b.lane(1, i, from)}});
    }
    if (lanes * to < b.part(0).size) {
        b.setConstant(b.part(0).piece(lanes * to, b.part(0).size - lanes * to));
    }
    return true;
}

std::vector<Part> integerInputs(const FlowBuilder& b, std::uint64_t lane, std::uint64_t size) {
    if (b.hasEqualInputs() && b.startsWith({"psub", "pcmp"})) {
        return {};
    }
    if (b.startsWith({"pabs", "plzcnt", "popcnt"}) || b.immediate()) {
        return {b.lane(b.count() - 1, lane, size)};
    }
    if (b.startsWith({"phadd", "phsub"})) {
        const std::uint64_t half = 8 / size;
        const std::uint64_t pair = lane / (2 * half) * 2 * half + lane % half * 2;
        return {b.lane(b.first() + lane / half % 2, pair, size),
                b.lane(b.first() + lane / half % 2, pair + 1, size)};
    }
    const bool oneCount = b.startsWith({"psll", "psrl", "psra"}) && b.name()[4] != 'v';
    const std::uint64_t used = b.is({"pmuldq", "pmuludq"}) ? 4 : size;
    return {b.lane(b.first(), lane, size).piece(0, used),
            oneCount ? b.lane(b.second(), 0, 8) : b.lane(b.second(), lane, size).piece(0, used)};
}

bool addPackedIntegers(FlowBuilder& b) {
    const std::uint64_t size = b.is({"psadbw"}) ? 8 : elementBytes(b.name().substr(b.name().size() - 1));
    if (size == 0 ||
        !b.startsWith({"padd",   "psub",   "pmull",  "pmulh", "pmuld", "pmulu",  "pmin",  "pmax", "pcmpeq",
                       "pcmpgt", "psll",   "psrl",   "psra",  "prol",  "pror",   "pabs",  "pavg", "psign",
                       "psad",   "pmaddw", "pmaddu", "phadd", "phsub", "plzcnt", "popcnt"})) {
        return false;
    }
    for (std::uint64_t i = 0; i < b.part(0).size / size; ++i) {
        b.addLane(i, {b.lane(0, i, size), Operation::Other, integerInputs(b, i, size)});
    }
    return true;
}

/// Between vectors and their bits in a mask, the flags or a general register.
bool addSummary(FlowBuilder& b) {
    const bool toMask =
        b.part(0).at >= kFirstMask && !isVector(b.part(0).at) && !b.startsWith({"p2intersect"});
    if (toMask && b.is({"cmpss", "cmpsd"})) {
        const std::uint64_t size = elementBytes(b.name());
        b.addLane(0, {b.part(0), Operation::Compare, {b.lane(1, 0, size), b.lane(2, 0, size)}, true});
    } else if (b.is({"ptest", "testps", "testpd"})) {
        b.addToAllResults(Operation::Compare, b.inputs());
    } else if (toMask || b.startsWith({"pmovmsk", "movmsk", "pmovm2", "pbroadcastm"})) {
        b.addToAllResults(Operation::Other, b.inputs());
    } else {
        return false;
    }
    return true;
}

} // namespace

bool addLaneOperations(FlowBuilder& builder) {
    return addBitwise(builder) || addConversion(builder) || addSummary(builder) ||
           (builder.startsWith({"p"}) ? addResizing(builder) || addPackedIntegers(builder)
                                      : addRealArithmetic(builder));
}

} // namespace stopline::flow
