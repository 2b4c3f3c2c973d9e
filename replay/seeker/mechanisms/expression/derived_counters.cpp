#include "replay/seeker/mechanisms/expression/derived_counters.h"

#include "gdbmi/debuginfo/code_in_file.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/constructs.h"
#include "replay/seeker/mechanisms/expression/fortran_bounds.h"
#include "replay/seeker/mechanisms/expression/loop_progress.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/flow/flow.h"

#include <algorithm>
#include <dwarf.h>
#include <ranges>

namespace stopline::expression {

namespace {

/// With further options, GCC unrolls, splits or interchanges loops, or shares them among threads.
bool keepsIterations(std::string_view producer) {
    constexpr std::array kRisky{" -O3",     " -Ofast",       "-vectorize", " -funroll",  " -floop",
                                " -fopen",  " -fpeel",       " -fprofile", " -fsplit-l", " -fgraphite",
                                " -ftree-", " -fpredictive", " -fprefetch"};
    return producer.starts_with("GNU Fortran") && std::ranges::none_of(kRisky, [producer](const char* one) {
               return producer.find(one) != std::string::npos;
           });
}

bool mayHandleSeveralElements(const flow::Instruction& one) {
    constexpr std::uint64_t kLargestNumber = 8;
    if (one.vectorBytes == 0) {
        return false;
    }
    const flow::Argument* memory = one.access();
    const bool isFixedOrSlot =
        memory == nullptr ||
        (memory->index == 0 && (memory->base == 0 || memory->base == flow::generalRegister(processor::kSp)));
    const bool movesPair =
        one.name.ends_with("movq") || one.name.ends_with("lps") || one.name.ends_with("hps");
    const auto computes = [](const flow::Flow& flow) {
        return flow.operation > flow::Operation::Bitwise && flow::isVector(flow.to.at);
    };
    return (!isFixedOrSlot && (memory->size > kLargestNumber || movesPair)) ||
           std::ranges::count_if(flow::flowsOf(one), computes) > 1;
}

/// One DO loop around a scope's line.
class DoLoop {
  public:
    DoLoop(const Construct& construct, const Scope& scope, const StatementOrder& order)
        : m_construct(construct), m_scope(scope), m_order(order),
          m_address(order.graph().instructionAt(scope.point.address)) {
        for (const source::Statement& one : order.statementsOf(order.file())) {
            if (construct.firstLine <= one.lastLine() && one.firstLine() <= construct.lastLine) {
                m_statements.push_back(one);
            }
        }
        readHead();
    }

    [[nodiscard]] const std::string& counter() const { return m_counter; }

    /// Throws Unsupported.
    [[nodiscard]] std::optional<Term> value() const {
        const auto variable = m_bounds.size() >= 2 ? m_scope.variable(m_counter) : std::nullopt;
        if (!variable) {
            return std::nullopt;
        }
        const std::optional<CountedLoop> counted = machineLoop();
        const std::optional<std::int64_t> step = m_bounds.size() > 2 ? bound(2).integer() : 1;
        if (!counted || step.value_or(0) == 0) {
            return std::nullopt;
        }
        const Term first = bound(0);
        const Term limit = bound(1);
        const Term later =
            limit.apply("-", first).apply("/", Term::word(*step)); // iterations after the first
        const Term last =
            std::abs(*step) == 1 ? limit : first.apply("+", later.apply("*", Term::word(*step)));
        const std::optional<Term> remaining = counted->remainingAt(m_address);
        if (!remaining || last.alwaysFails() || !hasAllIterations(*counted, later.integer())) {
            return std::nullopt;
        }
        const Term most = later.alwaysFails() ? Term::word(INT32_MAX) : later;
        const Term isPossible = remaining->convertedTo({NumberType::Kind::Unsigned})
                                    .apply("<=", most.convertedTo({NumberType::Kind::Unsigned}));
        return last.apply("-", remaining->apply("*", Term::word(*step)))
            .provided(isPossible, "optimised out")
            .convertedTo(numberTypeOf(variable->type));
    }

  private:
    void readHead() {
        const auto isHead = [this](const source::Statement& one) {
            return one.firstLine() <= m_construct.endOfHead;
        };
        if (std::ranges::count_if(m_statements, isHead) != 1 || m_statements.front().isConditional()) {
            return;
        }
        const source::Statement& head = m_statements.front();
        for (std::size_t at = 1; at < head.tokens.size() && head.tokens[at].text != "("; ++at) {
            if (head.tokens[at].text == "=") {
                m_counter = wordAt(head, at - 1);
                m_bounds = splitTokens(head.tokens.subspan(at + 1), ",");
                return;
            }
        }
    }

    /// A bound was evaluated before the loop, so its variables must not change in it.
    [[nodiscard]] bool mayChange(const std::string& name) const {
        return name == m_counter || std::ranges::any_of(m_statements, [&name](const source::Statement& one) {
                   const std::set<std::string> words = namesIn(one);
                   const auto isOfMpi = [](const std::string& word) { return word.starts_with("mpi_"); };
                   return mayDefine(one, name) ||
                          (words.contains("call") &&
                           (words.contains(name) || std::ranges::none_of(words, isOfMpi)));
               });
    }

    /// A word. It fails if the value is not certain.
    [[nodiscard]] Term bound(std::size_t index) const try {
        const Tokens tokens = m_bounds.at(index);
        const std::string text = textOfTokens(tokens);
        const Term value = compile(text, m_scope);
        const bool isSteady =
            value.integer() ||
            (std::ranges::none_of(namesIn({tokens, true}),
                                  [this](const std::string& name) { return mayChange(name); }) &&
             m_order.doubtAbout(text, m_scope).empty());
        return isSteady && !value->type.isReal() ? value.convertedTo({}) : Term::optimisedOut();
    } catch (const Unsupported&) {
        return Term::optimisedOut();
    }

    /// The one loop around the address that a jump of the DO statement ends. The jump must follow the address
    /// in each iteration.
    [[nodiscard]] std::optional<CountedLoop> machineLoop() const {
        const FlowGraph& graph = m_order.graph();
        std::vector<CountedLoop> found;
        for (const FlowGraph::Loop& loop : graph.loops()) {
            for (const std::uint64_t exit : loop.exits) {
                const int line = m_order.steps().contains(exit) ? m_order.lineInFunction(exit) : 0;
                if (m_construct.firstLine <= line && line <= m_construct.endOfHead &&
                    loop.body.contains(m_address) && graph.loopAround(exit) == &loop) {
                    found.push_back({m_order, loop, exit});
                }
            }
        }
        if (found.size() != 1) {
            return std::nullopt;
        }
        const CountedLoop& counted = found.front();
        bool repeatsWithoutTest = false;
        const auto isBeforeTest = [&](std::uint64_t from, std::uint64_t to) {
            repeatsWithoutTest = repeatsWithoutTest || (from != counted.jump && to == counted.loop.header);
            return from != counted.jump && counted.loop.body.contains(to);
        };
        const bool precedesTest = graph.reachedFrom(counted.loop.header, isBeforeTest).contains(m_address);
        return precedesTest && !repeatsWithoutTest ? std::optional(counted) : std::nullopt;
    }

    /// -O2 vectorises a loop if that leaves no remainder.
    [[nodiscard]] bool hasAllIterations(const CountedLoop& counted, std::optional<std::int64_t> later) const {
        if (const auto iterations = later ? counted.fixedIterations() : std::nullopt) {
            return *iterations == *later + 1;
        }
        return std::ranges::none_of(counted.loop.body, [this](std::uint64_t one) {
            const auto step = m_order.steps().find(one);
            return step == m_order.steps().end() || mayHandleSeveralElements(step->second.instruction);
        });
    }

    const Construct& m_construct;
    const Scope& m_scope;
    const StatementOrder& m_order;
    std::uint64_t m_address;
    std::vector<source::Statement> m_statements; ///< from its head to its end
    std::string m_counter;
    std::vector<Tokens> m_bounds; ///< the first value, the limit, and maybe the step
};

} // namespace

std::map<std::string, Term> deriveCounters(Scope scope, const StatementOrder& order) {
    std::map<std::string, Term> counters;
    if (!scope.optimised || !keepsIterations(names::textOf(scope.unit, DW_AT_producer)) ||
        !order.graph().isReachable(order.graph().instructionAt(scope.point.address))) {
        return counters;
    }
    const std::vector<Construct> around = constructsAround(order.statementsOf(order.file()), scope.line);
    for (const Construct& construct : around | std::views::reverse) { // a bound can have an outer counter
        if (construct.kind != Construct::Kind::Loop || scope.line <= construct.endOfHead) {
            continue;
        }
        const DoLoop loop(construct, scope, order);
        try {
            if (const auto value = loop.value(); value && !value->isMissing() && !value->alwaysFails()) {
                scope.given[loop.counter()] = {counters[loop.counter()] = *value};
            }
        } catch (const Unsupported&) { // the counter is no plain variable
            continue;
        }
    }
    return counters;
}

Scope withDerivedCounters(Scope scope) {
    if (scope.optimised && keepsIterations(names::textOf(scope.unit, DW_AT_producer))) {
        const StatementOrder order(scope, [&scope](std::uint64_t address, std::uint64_t size) {
            return std::string(debuginfo::codeInFile(scope.point.module, address, size));
        });
        for (const auto& [name, value] : deriveCounters(scope, order)) {
            scope.given[name] = {value};
        }
    }
    return scope;
}

} // namespace stopline::expression
