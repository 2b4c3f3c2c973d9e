#include "replay/seeker/mechanisms/expression/loop_progress.h"

#include "replay/seeker/mechanisms/flow/flow.h"

#include <algorithm>
#include <tuple>

namespace stopline::expression {

namespace {

constexpr std::uint64_t kWordBytes = 8;

/// A value at the start of a symbolic run, or the result of an instruction that is not modelled.
struct Unknown {
    enum class Kind : std::uint8_t { Register, Slot, Result };
    Kind kind = Kind::Register;
    std::uint64_t id = 0;    ///< the register, a slot's base register, or the instruction
    std::int64_t offset = 0; ///< of a slot; of a result, the number of the run
    friend auto operator<=>(const Unknown&, const Unknown&) = default;
};

/// Only its low `bytes` are valid.
struct LinearSum {
    std::map<Unknown, std::uint64_t> factors = {};
    std::uint64_t constant = 0;
    std::uint64_t bytes = kWordBytes;
    friend bool operator==(const LinearSum&, const LinearSum&) = default;

    [[nodiscard]] LinearSum plus(const LinearSum& other, std::int64_t times = 1) const {
        LinearSum sum = *this;
        for (const auto& [unknown, factor] : other.factors) {
            sum.factors[unknown] += factor * std::uint64_t(times);
            if (sum.factors[unknown] == 0) {
                sum.factors.erase(unknown);
            }
        }
        sum.constant += other.constant * std::uint64_t(times);
        sum.bytes = std::min(bytes, other.bytes);
        return sum;
    }

    [[nodiscard]] LinearSum cutTo(std::uint64_t size) const {
        return {factors, constant, std::min(bytes, size)};
    }

    /// A signed word. It is missing if the sum has the result of an instruction.
    [[nodiscard]] Term term() const {
        const NumberType type{NumberType::Kind::Signed, unsigned(bytes)};
        Term sum = Term::word(std::int64_t(constant));
        for (const auto& [unknown, factor] : factors) {
            if (unknown.kind == Unknown::Kind::Result) {
                return Term::missing("it is computed in the loop");
            }
            Term value = Term::inRegister(unsigned((unknown.id - flow::kRegisters) / flow::kRegisterBytes));
            if (unknown.kind == Unknown::Kind::Slot) {
                value = value.apply("+", Term::word(unknown.offset)).load(type);
            }
            value = value.convertedTo({});
            sum = sum.apply("+", factor == 1 ? value : value.apply("*", Term::word(std::int64_t(factor))));
        }
        return sum.convertedTo(type).convertedTo({});
    }
};

using KnownSum = std::optional<LinearSum>;

/// The general registers and the slots of the frame, as sums of their values at the start.
class SymbolicFrame {
  public:
    /// The operands of the last comparison, subtracted.
    [[nodiscard]] const KnownSum& difference() const { return m_difference; }

    void execute(const flow::Instruction& one, std::int64_t run) {
        const KnownSum result = resultOf(one);
        const bool compares = one.name == "cmp" || one.name == "test";
        if (one.name == "push" || one.name == "pop") {
            const LinearSum step{.constant = kWordBytes};
            const KnownSum before = inRegister(stackPointer());
            forgetResultsOf(one);
            m_registers[stackPointer()] =
                before ? KnownSum(before->plus(step, one.name == "pop" ? 1 : -1)) : before;
            return;
        }
        if (one.branch ==
            flow::Instruction::Branch::Call) { // later code reads no other register that it changes
            std::ranges::for_each(flow::resultRegisters(),
                                  [this](const flow::Part& part) { forget(part.at); });
            m_difference.reset();
        } else if (one.branch == flow::Instruction::Branch::None) {
            const std::optional<Unknown> slot =
                one.arguments.empty() ? std::nullopt : slotOf(one.arguments[0]);
            forgetResultsOf(one);
            if (!compares && !one.arguments.empty() && one.arguments[0].writes) {
                const LinearSum fresh{.factors = {{{Unknown::Kind::Result, one.address, run}, 1}}};
                store(one.arguments[0], slot, result.value_or(fresh));
            }
        }
        const bool setsFlags =
            one.name == "add" || one.name == "sub" || one.name == "dec" || one.name == "inc";
        if (compares || setsFlags) {
            m_difference = result && result->bytes == one.arguments[0].size ? result : std::nullopt;
        }
    }

    /// Keeps what also holds in the other one. False if that is everything.
    bool meet(const SymbolicFrame& other) {
        bool changes = false;
        const auto keepEqual = [&changes](KnownSum& own, const KnownSum& theirs) {
            if (own && own != theirs) {
                own.reset();
                changes = true;
            }
        };
        for (const auto& [at, value] : other.m_registers) {
            m_registers.try_emplace(at, inRegister(at));
        }
        for (auto& [at, value] : m_registers) {
            keepEqual(value, other.inRegister(at));
        }
        for (const auto& [at, slot] : other.m_slots) {
            const auto [own, isNew] = m_slots.try_emplace(at, Slot{slot.size});
            changes = changes || isNew || own->second.size < slot.size;
            own->second.size = std::max(own->second.size, slot.size);
        }
        for (auto& [at, slot] : m_slots) {
            const auto theirs = other.m_slots.find(at);
            keepEqual(slot.value, theirs != other.m_slots.end() ? theirs->second.value : std::nullopt);
        }
        keepEqual(m_difference, other.m_difference);
        return changes;
    }

  private:
    struct Slot {
        std::uint64_t size = 0;
        KnownSum value = {};
    };

    [[nodiscard]] static flow::Location stackPointer() { return flow::generalRegister(processor::kSp); }

    [[nodiscard]] KnownSum inRegister(flow::Location at) const {
        if (!flow::isGeneral(at) || at % flow::kRegisterBytes != 0) {
            return std::nullopt;
        }
        const auto changed = m_registers.find(at);
        return changed != m_registers.end() ? changed->second
                                            : LinearSum{.factors = {{{Unknown::Kind::Register, at}, 1}}};
    }

    /// No pointer leads to a slot in which the compiler keeps the progress of a loop.
    [[nodiscard]] std::optional<Unknown> slotOf(const flow::Argument& argument) const {
        const bool isInFrame = argument.base == stackPointer() ||
                               argument.base == flow::generalRegister(processor::kFramePointer);
        if (argument.kind != flow::Argument::Kind::Memory || !isInFrame || argument.index != 0) {
            return std::nullopt;
        }
        const KnownSum base = inRegister(argument.base);
        if (!base || base->bytes != kWordBytes || base->factors.size() != 1) {
            return std::nullopt;
        }
        const auto& [unknown, factor] = *base->factors.begin();
        if (unknown.kind != Unknown::Kind::Register || factor != 1) {
            return std::nullopt;
        }
        return Unknown{Unknown::Kind::Slot, unknown.id, std::int64_t(base->constant + argument.constant)};
    }

    [[nodiscard]] static bool overlap(const Unknown& one, std::uint64_t size, const Unknown& other,
                                      std::uint64_t otherSize) {
        return one.id == other.id && one.offset < other.offset + std::int64_t(otherSize) &&
               other.offset < one.offset + std::int64_t(size);
    }

    [[nodiscard]] KnownSum read(const flow::Argument& argument) const {
        if (argument.kind == flow::Argument::Kind::Immediate) {
            return LinearSum{.constant = argument.constant};
        }
        KnownSum value;
        if (argument.kind == flow::Argument::Kind::Register) {
            value = inRegister(argument.base);
        } else if (const auto slot = slotOf(argument)) {
            value = LinearSum{.factors = {{*slot, 1}}};
            for (const auto& [at, written] : m_slots) {
                if (value && overlap(at, written.size, *slot, argument.size)) {
                    value = at == *slot ? written.value : std::nullopt;
                }
            }
        }
        return value && argument.size >= sizeof(std::int32_t) ? KnownSum(value->cutTo(argument.size))
                                                              : std::nullopt;
    }

    [[nodiscard]] KnownSum addressOf(const flow::Argument& argument) const {
        const KnownSum base = argument.base != 0 ? inRegister(argument.base) : LinearSum();
        const KnownSum index = argument.index != 0 ? inRegister(argument.index) : LinearSum();
        if (!base || !index) {
            return std::nullopt;
        }
        return base->plus(*index, std::int64_t(argument.scale)).plus({.constant = argument.constant});
    }

    [[nodiscard]] KnownSum resultOf(const flow::Instruction& one) const {
        const std::string& name = one.name;
        if (one.arguments.empty() || one.arguments.size() > 2 ||
            one.arguments[0].size < sizeof(std::int32_t)) {
            return std::nullopt;
        }
        const flow::Argument& target = one.arguments.front();
        const flow::Argument& source = one.arguments.back();
        const bool isSelf = source.kind == flow::Argument::Kind::Register && source.kind == target.kind &&
                            source.base == target.base;
        const KnownSum left = read(target);
        const KnownSum right = one.arguments.size() == 2 ? read(source) : LinearSum{.constant = 1};
        KnownSum result;
        if (name == "mov" || name == "movsxd" || (name == "test" && isSelf)) {
            result = right;
        } else if (name == "lea") {
            result = addressOf(source);
        } else if (name == "xor" && isSelf) {
            return LinearSum();
        } else if (left && right && (name == "add" || name == "inc")) {
            result = left->plus(*right);
        } else if (left && right && (name == "sub" || name == "dec" || name == "cmp")) {
            result = left->plus(*right, -1);
        }
        if (result && result->factors.empty() && result->bytes == kWordBytes && name == "mov" &&
            target.kind == flow::Argument::Kind::Register && std::int32_t(result->constant) >= 0 &&
            result->constant <= UINT32_MAX) {
            return result; // it clears the upper half
        }
        return result ? KnownSum(result->cutTo(target.size)) : std::nullopt;
    }

    void forget(flow::Location at) {
        if (flow::isGeneral(at)) {
            m_registers[at - at % flow::kRegisterBytes].reset();
        }
    }

    void forgetResultsOf(const flow::Instruction& one) {
        for (const flow::Argument& argument : one.arguments) {
            if (const auto slot = argument.writes ? slotOf(argument) : std::nullopt) {
                for (auto& [at, other] : m_slots) {
                    other.value = overlap(at, other.size, *slot, argument.size) ? std::nullopt : other.value;
                }
                m_slots[*slot].size = std::max(m_slots[*slot].size, argument.size);
            }
        }
        for (const flow::Part& part : flow::registersWrittenBy(one)) {
            forget(part.at);
            if (part.overlaps(flow::conditionRegister())) {
                m_difference.reset();
            }
        }
    }

    void store(const flow::Argument& target, const std::optional<Unknown>& slot, const LinearSum& value) {
        if (target.size < sizeof(std::int32_t) || target.size > kWordBytes) {
            return;
        }
        if (slot) {
            m_slots[*slot].value = value.cutTo(target.size);
        } else if (target.kind == flow::Argument::Kind::Register && flow::isGeneral(target.base)) {
            m_registers[target.base] = value;
        }
    }

    std::map<flow::Location, KnownSum> m_registers; ///< those that have been written, as the next ones
    std::map<Unknown, Slot> m_slots;
    KnownSum m_difference;
};

/// Runs the code from test to test of a loop, along all paths at once.
class SymbolicRun {
  public:
    /// It takes only steps to the instructions that `isOnTheWay` accepts.
    SymbolicRun(const CountedLoop& counted, std::uint64_t start,
                std::function<bool(std::uint64_t)> isOnTheWay)
        : m_counted(counted), m_start(start), m_isOnTheWay(std::move(isOnTheWay)) {}

    /// The difference of the operands at the next test.
    KnownSum nextTest() {
        const auto& steps = m_counted.order.steps();
        std::map<std::uint64_t, SymbolicFrame> joins;
        std::vector<std::pair<std::uint64_t, SymbolicFrame>> due{{m_start, m_frame}};
        ++m_runs;
        while (!due.empty()) {
            auto [address, frame] = std::move(due.back());
            due.pop_back();
            if (address == m_start || address == m_counted.jump || m_counted.order.graph().isJoin(address)) {
                const auto [known, isNew] = joins.try_emplace(address, frame);
                if ((!isNew && !known->second.meet(frame)) || address == m_counted.jump) {
                    continue;
                }
                frame = known->second;
            }
            const auto step = steps.find(address);
            if (step == steps.end()) {
                return std::nullopt;
            }
            const flow::Instruction& one = step->second.instruction;
            const bool jumps = one.branch == flow::Instruction::Branch::Jump;
            if (jumps && one.target() == 0) {
                return std::nullopt;
            }
            frame.execute(one, m_runs);
            if (jumps && m_isOnTheWay(one.target())) {
                due.emplace_back(one.target(), frame);
            }
            if (one.fallsThrough && m_isOnTheWay(one.next)) {
                due.emplace_back(one.next, std::move(frame));
            }
        }
        if (!joins.contains(m_counted.jump)) {
            return std::nullopt;
        }
        m_frame = joins.at(m_counted.jump);
        const flow::Instruction& jump = steps.at(m_counted.jump).instruction;
        m_start = m_counted.loop.body.contains(jump.target()) ? jump.target() : jump.next;
        return m_frame.difference();
    }

  private:
    const CountedLoop& m_counted;
    std::uint64_t m_start;
    std::function<bool(std::uint64_t)> m_isOnTheWay;
    SymbolicFrame m_frame;
    std::int64_t m_runs = 0;
};

/// The operands of the next test, and their change in one iteration.
struct Progress {
    LinearSum distance;
    LinearSum stride;
};

/// For a run that starts inside the loop.
SymbolicRun runInside(const CountedLoop& counted, std::uint64_t start) {
    return {counted, start, [&counted](std::uint64_t one) { return counted.loop.body.contains(one); }};
}

bool hasSteadyTest(const CountedLoop& counted) {
    SymbolicRun run = runInside(counted, counted.loop.header);
    const KnownSum first = run.nextTest();
    const KnownSum second = first ? run.nextTest() : std::nullopt;
    const KnownSum third = second ? run.nextTest() : std::nullopt;
    return third && second->plus(*first, -1) == third->plus(*second, -1);
}

/// The iterations after that of the test. The term is missing for an unknown kind of test.
Term iterationsAfter(const CountedLoop& counted, const Progress& progress) {
    // By the jump: the sign that the difference has while it is taken, and whether it is taken at zero.
    static const std::map<std::string, std::pair<int, bool>> kConditions{
        {"jz", {0, true}},  {"jnz", {0, false}},  {"jl", {-1, false}}, {"jle", {-1, true}},
        {"jnl", {1, true}}, {"jnle", {1, false}}, {"jb", {-1, false}}, {"jbe", {-1, true}},
        {"jnb", {1, true}}, {"jnbe", {1, false}}};
    const flow::Instruction& jump = counted.order.steps().at(counted.jump).instruction;
    if (!kConditions.contains(jump.name)) {
        return Term::missing("its test is unknown");
    }
    auto [sign, staysAtZero] = kConditions.at(jump.name);
    if (!counted.loop.body.contains(jump.target())) {
        sign = -sign;
        staysAtZero = !staysAtZero;
    }
    const Term ahead = LinearSum().plus(progress.distance, -1).term();
    const Term stride = progress.stride.term();
    const std::optional<std::int64_t> fixed = stride.integer();
    if (sign == 0 ? staysAtZero || fixed == 0 : fixed != -sign) {
        return Term::missing("its test is unknown");
    }
    if (fixed && std::abs(*fixed) == 1) {
        return ahead.apply("*", stride).apply("+", Term::word(staysAtZero ? 1 : 0));
    }
    return ahead.apply("/", stride)
        .provided(ahead.apply("%", stride).apply("==", Term::word(0)), "optimised out");
}

std::optional<Term> iterationsAfterNextTest(const CountedLoop& counted, SymbolicRun run) {
    const KnownSum first = run.nextTest();
    const KnownSum second = first ? run.nextTest() : std::nullopt;
    if (!second || !hasSteadyTest(counted)) {
        return std::nullopt;
    }
    const Term count = iterationsAfter(counted, {.distance = *first, .stride = second->plus(*first, -1)});
    return count.isMissing() ? std::nullopt : std::optional(count);
}

} // namespace

std::optional<Term> CountedLoop::remainingAt(std::uint64_t address) const {
    return iterationsAfterNextTest(*this, runInside(*this, address));
}

std::optional<std::int64_t> CountedLoop::fixedIterations() const {
    const FlowGraph& graph = order.graph();
    const FlowGraph::Loop* outer = graph.loopAround(loop.header, &loop);
    std::uint64_t start = loop.header;
    while ((outer == nullptr || start != outer->header) && graph.dominatorOf(start) != start) {
        start = graph.dominatorOf(start);
    }
    const std::set<std::uint64_t> way = graph.leadingTo(jump, {start});
    const auto isOnTheWay = [&](std::uint64_t one) {
        return one != start && (way.contains(one) || loop.body.contains(one));
    };
    const auto further = iterationsAfterNextTest(*this, {*this, start, isOnTheWay});
    return further && further->integer() ? std::optional(*further->integer() + 1) : std::nullopt;
}

} // namespace stopline::expression
