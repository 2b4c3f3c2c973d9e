#include "replay/seeker/mechanisms/expression/loop_counters.h"

#include "gdbmi/debuginfo/locations.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/flow/flow.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::expression {

namespace {

bool isSameTerm(const Term& one, const Term& other) {
    return one->kind == other->kind && one->bits == other->bits && one->text == other->text &&
           std::ranges::equal(one->operands, other->operands, isSameTerm);
}

bool hasOnlyConstants(const Term& term) {
    return term->operands.empty()
               ? term->kind == Term::Kind::Constant
               : term->kind != Term::Kind::Load && std::ranges::all_of(term->operands, hasOnlyConstants);
}

/// The instruction may change the term's value.
bool changesTerm(const StatementOrder::Step& step, const Term& term) {
    if (term->kind == Term::Kind::Register) {
        return std::ranges::count(flow::registersWrittenBy(step.instruction),
                                  flow::generalRegister(unsigned(term->bits)), &flow::Part::at) != 0;
    }
    return (term->kind == Term::Kind::Load && step.stores) ||
           std::ranges::any_of(term->operands, [&step](const Term& one) { return changesTerm(step, one); });
}

class LoopCounter {
  public:
    LoopCounter(Dwarf_Die variable, const Scope& scope, const StatementOrder& order, const LineCopies& line)
        : m_variable(variable), m_point(scope.point), m_order(order), m_line(line),
          m_loop(order.graph().loopAround(scope.point.address)), m_value(valueAt(m_point.address)),
          m_followsInstructions(scope.fortran) {}

    [[nodiscard]] bool isStale(const Construct& loop, bool isInnermost) const {
        if (m_value.alwaysFails() || m_value.isMissing()) {
            return false;
        }
        if (readsStackArgument()) {
            return true;
        }
        const bool isAlwaysConstant = m_value.integer() && rangesOf(m_variable, m_point.bias).size() == 1;
        if (isAlwaysConstant || (hasOnlyConstants(m_value) && isInMachineLoopOf(loop))) {
            return true;
        }
        if (!isInnermost) {
            return false;
        }
        std::vector<std::uint64_t> stops;
        for (const LineCopies::Copy& copy : m_line.copies()) {
            if (m_order.graph().loopAround(copy.stop) == m_loop) {
                stops.push_back(copy.from <= m_point.address && m_point.address <= copy.to ? m_point.address
                                                                                           : copy.stop);
            }
        }
        // A constant is right only in a loop that is completely unrolled, or in a peeled iteration.
        if (m_line.isVectorisedIn(m_loop) ? m_line.text().choice || !isChangedInLoop()
                                          : m_loop != nullptr && stops.size() < 2 && !isChangedInLoop()) {
            return true;
        }
        return (m_value.integer() && followsLoop()) || repeatsAmong(stops) ||
               (m_followsInstructions && hasAdvanced());
    }

  private:
    [[nodiscard]] Term valueAt(std::uint64_t address) const {
        CodePoint point = m_point;
        point.asGdb = point.asGdb || address != point.address;
        point.address = address;
        return storageOf(m_variable, point).load(numberTypeOf(typeOf(m_variable)));
    }

    [[nodiscard]] bool isInMachineLoopOf(const Construct& loop) const {
        const auto hasHead = [&](std::uint64_t exit) {
            const int line = m_order.steps().contains(exit) ? m_order.lineInFunction(exit) : 0;
            return loop.firstLine <= line && line <= loop.endOfHead;
        };
        return std::ranges::any_of(m_order.graph().loops(), [&](const FlowGraph::Loop& one) {
            return one.body.contains(m_point.address) && std::ranges::any_of(one.exits, hasHead);
        });
    }

    /// GCC can compute a counter from a pointer that was passed on the stack, and name the wrong slot for
    /// that.
    [[nodiscard]] bool readsStackArgument() const {
        const auto all = debuginfo::LocationExpression::at(attributeOf(m_variable, DW_AT_location),
                                                           m_point.address - m_point.bias)
                             .operations();
        return all.size() > 1 && std::ranges::any_of(all, [](const Dwarf_Op& one) {
                   const auto at = debuginfo::LocationExpression::anchorOf(one, nullptr);
                   return at.kind == debuginfo::Anchor::Kind::FromFrameBase && std::int64_t(at.offset) >= 0;
               });
    }

    [[nodiscard]] bool isChangedAt(std::uint64_t address, const Term& value) const {
        const StatementOrder::Step& step = m_order.steps().at(address);
        return !(step.stores && m_order.isOfLine(address) && m_line.text().assignsOnce) &&
               changesTerm(step, value);
    }

    [[nodiscard]] bool isChangedInLoop() const {
        return m_loop != nullptr && std::ranges::any_of(m_loop->body, [this](std::uint64_t one) {
                   return isChangedAt(one, m_value);
               });
    }

    /// In the same iteration of the machine's loop.
    [[nodiscard]] bool isForward(std::uint64_t to) const {
        return m_loop == nullptr || (to != m_loop->header && m_loop->body.contains(to));
    }

    /// The address does the last iterations of a loop.
    [[nodiscard]] bool followsLoop() const {
        const FlowGraph& graph = m_order.graph();
        return std::ranges::any_of(m_line.copies(), [&](const LineCopies::Copy& copy) {
            return graph.depthOf(copy.stop) > graph.depthOf(m_point.address) &&
                   graph
                       .reachedFrom(copy.stop,
                                    [this](std::uint64_t, std::uint64_t to) { return isForward(to); })
                       .contains(m_point.address);
        });
    }

    /// The counter has changed since the first instruction of this copy of the line, or earlier in its block
    /// without a new location.
    [[nodiscard]] bool hasAdvanced() const {
        const auto& steps = m_order.steps();
        return std::ranges::any_of(m_line.copies(), [&](const LineCopies::Copy& copy) {
            if (m_point.address < copy.from || m_point.address > copy.to) {
                return false;
            }
            const auto own = steps.find(m_point.address);
            const auto first = std::find_if(steps.find(copy.from), own,
                                            [this](const auto& one) { return m_order.isOfLine(one.first); });
            const auto advances = [this](const auto& one) {
                return m_order.lineInFunction(one.first) == m_line.text().loops.front().firstLine &&
                       isChangedAt(one.first, m_value);
            };
            const auto advancesUnnoticed = [&](const auto& one) {
                return m_loop != nullptr && advances(one) && isSameTerm(valueAt(one.first), m_value);
            };
            return std::any_of(first, own, advances) ||
                   std::any_of(steps.find(copy.from), first, advancesUnnoticed);
        });
    }

    /// Two copies of the line would show one value.
    [[nodiscard]] bool repeatsAmong(const std::vector<std::uint64_t>& stops) const {
        return std::ranges::any_of(stops, [&](std::uint64_t stop) {
            const Term value = valueAt(stop);
            const auto unchanged =
                m_order.graph().reachedFrom(stop, [&](std::uint64_t from, std::uint64_t to) {
                    return isForward(to) && !isChangedAt(from, value);
                });
            return !value.alwaysFails() && std::ranges::any_of(stops, [&](std::uint64_t later) {
                return later != stop && unchanged.contains(later) && isSameTerm(value, valueAt(later));
            });
        });
    }

    Dwarf_Die m_variable;
    CodePoint m_point;
    const StatementOrder& m_order;
    const LineCopies& m_line;
    const FlowGraph::Loop* m_loop;
    Term m_value;
    bool m_followsInstructions; ///< in C, a location follows the statements
};

} // namespace

std::string doubtAboutCounters(const std::string& expression, const Scope& scope, const StatementOrder& order,
                               const LineCopies& line) try {
    const FlowGraph& graph = order.graph();
    if (!scope.optimised || !graph.isReachable(scope.point.address)) {
        return {};
    }
    const std::vector<source::Token> tokens = scope.fortran
                                                  ? source::scanFortran(expression, source::Form::FreeFortran)
                                                  : source::scanC(expression);
    const std::vector<Construct>& loops = line.text().loops;
    // The head of a loop also has the code before it.
    const FlowGraph::Loop* around = graph.loopAround(scope.point.address);
    const bool isAtTest =
        !scope.fortran && around != nullptr &&
        std::ranges::any_of(around->exits, [&order](std::uint64_t exit) { return order.isOfLine(exit); });
    const bool isBefore = line.text().beginsLoop && !isAtTest && !line.isVectorisedIn(around);
    for (const std::string& name : namesIn({tokens, scope.fortran})) {
        const auto loop = std::ranges::find_if(
            loops, [&name](const Construct& one) { return one.counters.contains(name); });
        const bool isInnermost = loop == loops.begin();
        const names::Meaning meaning = loop != loops.end() && !(isInnermost && isBefore)
                                           ? names::resolve(scope, name)
                                           : names::Meaning();
        if (meaning.kind == names::Meaning::Kind::Local && !scope.given.contains(name) &&
            LoopCounter(meaning.entry, scope, order, line).isStale(*loop, isInnermost)) {
            return "the assignment at line " + std::to_string(loop->firstLine) +
                   " may not keep the counter " + name + " up to date";
        }
    }
    return {};
} catch (const Unsupported&) { // it is no number, or has no readable location
    return {};
}

} // namespace stopline::expression
