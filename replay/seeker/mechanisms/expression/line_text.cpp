#include "replay/seeker/mechanisms/expression/line_text.h"

#include "replay/seeker/mechanisms/expression/assignments.h"

#include <algorithm>
#include <dwarf.h>
#include <iterator>

namespace stopline::expression {

namespace {

bool isLoopConstruct(const Construct& one) {
    return one.kind == Construct::Kind::Loop;
}

/// Without arrays, pointers and references.
std::optional<Dwarf_Die> innermostTypeOf(Dwarf_Die variable) {
    constexpr int kMostLevels = 8;
    auto type = debuginfo::plainTypeOf(variable);
    for (int level = 0; type && level < kMostLevels && attributeOf(*type, DW_AT_type); ++level) {
        type = debuginfo::plainTypeOf(*type);
    }
    return type;
}

/// The variable or its member. Nothing if it is not found.
std::optional<Dwarf_Die> assignedEntry(const AssignedName& name, const Scope& scope) {
    const Dwarf_Die variable = names::resolve(scope, name.variable).entry;
    if (variable.addr == nullptr || name.part == name.variable) {
        return variable.addr != nullptr ? std::optional(variable) : std::nullopt;
    }
    const auto record = innermostTypeOf(variable);
    for (const Dwarf_Die member : record ? childrenOf(*record) : names::Entries()) {
        if (nameOf(member) == name.part) {
            return member;
        }
    }
    return std::nullopt;
}

bool mayRepeatOperations(const source::Statement& statement) {
    static const std::set<std::string> onArrays{
        "all",    "allocate", "any",    "count",  "deallocate", "dot_product", "forall", "matmul",
        "maxloc", "maxval",   "minloc", "minval", "norm2",      "product",     "sum",    "where"};
    for (std::size_t at = 0; at < statement.tokens.size(); ++at) {
        const std::string word = wordAt(statement, at);
        const bool isMacro =
            word.size() > 2 && wordAt(statement, at + 1) == "(" &&
            word.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789") == std::string::npos;
        if (statement.ignoresCase
                ? word == ":" || (onArrays.contains(word) && wordAt(statement, at + 1) == "(")
                : isMacro) {
            return true;
        }
    }
    return false;
}

bool isInlinedInLoop(const StatementOrder& order, const Scope& scope) {
    const std::uint64_t code = scope.nearbyCode != 0 ? scope.nearbyCode : scope.point.address;
    return tagOf(scope.blocks.back()) == DW_TAG_inlined_subroutine &&
           std::ranges::any_of(order.callsAround(scope, code), [&order](const debuginfo::CodeLine& call) {
               return std::ranges::any_of(constructsAround(order.statementsOf(call.file), call.line),
                                          isLoopConstruct);
           });
}

} // namespace

LineText::LineText(const StatementOrder& order, const Scope& scope) {
    const std::vector<source::Statement>& statements = order.statementsOf(order.file());
    const std::vector<Construct> around = constructsAround(statements, scope.line);
    std::ranges::copy_if(around, std::back_inserter(loops), isLoopConstruct);
    const auto inner =
        std::ranges::find_if(around, [&scope](const Construct& one) { return one.endOfHead < scope.line; });
    if (inner != around.end() && !isLoopConstruct(*inner)) {
        choice = *inner;
        branch = inner->branchOf(scope.line);
    }
    isReadable = !statements.empty();
    repeats = !loops.empty() || isInlinedInLoop(order, scope);
    beginsLoop = !loops.empty() && scope.line <= loops.front().endOfHead;
    std::vector<AssignedName> assigned;
    for (const source::Statement& one : statements) {
        if (one.firstLine() <= scope.line && scope.line <= one.lastLine()) {
            std::ranges::move(assignedBy(one), std::back_inserter(assigned));
            isPlain = isPlain && !mayRepeatOperations(one);
            tests = tests || namesIn(one).contains("if") ||
                    std::ranges::count(one.tokens, std::string_view("?"), &source::Token::text) != 0;
        }
    }
    assignsOnce = assigned.size() == 1;
    const auto target = assignsOnce && repeats ? assignedEntry(assigned.front(), scope) : std::nullopt;
    if (const auto type = target ? innermostTypeOf(*target) : std::nullopt) {
        isPlain = isPlain && (assigned.front().indirect || tagOf(typeOf(*target)) != DW_TAG_array_type);
        assignsComplex = constantOf(*type, DW_AT_encoding) == std::uint64_t{DW_ATE_complex_float};
        assignsNumber = isPlain && tagOf(*type) == DW_TAG_base_type && !assignsComplex;
    }
}

} // namespace stopline::expression
