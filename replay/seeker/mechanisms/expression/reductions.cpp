#include "replay/seeker/mechanisms/expression/reductions.h"

#include "replay/seeker/mechanisms/expression/scope.h"

#include <algorithm>

namespace stopline::expression {

namespace {

constexpr std::string_view kOverRanksPrefix = "all";

const std::map<std::string, Reduction::Kind, std::less<>>& reductionKinds() {
    using enum Reduction::Kind;
    static const std::map<std::string, Reduction::Kind, std::less<>> all{
        {"sum", Sum}, {"min", Min}, {"max", Max}, {"count", Count}};
    return all;
}

std::optional<Reduction::Kind> kindAfter(std::string_view prefix, std::string_view name) {
    const auto found =
        name.starts_with(prefix) ? reductionKinds().find(name.substr(prefix.size())) : reductionKinds().end();
    return found != reductionKinds().end() ? std::optional(found->second) : std::nullopt;
}

std::optional<Reduction> fortranIntrinsic(const std::string& name) {
    using enum Reduction::Kind;
    static const std::map<std::string, Reduction::Kind> all{
        {"sum", Sum}, {"minval", Min}, {"maxval", Max}, {"any", Any}};
    const auto found = all.find(name);
    return found != all.end() ? std::optional(Reduction{.kind = found->second, .widens = false})
                              : std::nullopt;
}

class RankSplitter {
  public:
    explicit RankSplitter(const std::set<std::string>& hidden) : m_hidden(hidden) {}

    RankFormula run(const Syntax& whole) {
        Syntax formula = spansRanks(whole) ? split(whole) : add({.syntax = whole});
        return {.formula = std::move(formula), .operands = std::move(m_operands)};
    }

  private:
    [[nodiscard]] std::optional<Reduction::Kind> kindOf(const Syntax& call) const {
        const bool isFreeCall = call.kind == Syntax::Kind::Call &&
                                call.operands[0].kind == Syntax::Kind::Name &&
                                !m_hidden.contains(call.operands[0].text);
        return isFreeCall ? kindAfter(kOverRanksPrefix, call.operands[0].text) : std::nullopt;
    }

    [[nodiscard]] bool spansRanks(const Syntax& syntax) const {
        return kindOf(syntax) ||
               std::ranges::any_of(syntax.operands, [this](const Syntax& one) { return spansRanks(one); });
    }

    Syntax add(RankFormula::Operand operand) {
        m_operands.push_back(std::move(operand));
        return {.kind = Syntax::Kind::Name, .text = RankFormula::nameOf(m_operands.size() - 1)};
    }

    Syntax addPartOfRank(Syntax call, Reduction::Kind kind) {
        std::string& name = call.operands[0].text;
        if (call.operands.size() != 2 || spansRanks(call.operands[1])) {
            throw Unsupported(name + "() takes one array or number of each rank");
        }
        name.replace(0, kOverRanksPrefix.size(), kRankPartPrefix);
        return add({.syntax = std::move(call), .overRanks = kind});
    }

    Syntax split(Syntax syntax) {
        using Kind = Syntax::Kind;
        if (const std::optional<Reduction::Kind> kind = kindOf(syntax)) {
            return addPartOfRank(std::move(syntax), *kind);
        }
        if (!spansRanks(syntax)) {
            const bool isLiteral = syntax.kind == Kind::Integer || syntax.kind == Kind::Real;
            return isLiteral ? syntax : add({.syntax = std::move(syntax)});
        }
        const bool isCall = syntax.kind == Kind::Call && syntax.operands[0].kind == Kind::Name &&
                            !kindAfter({}, syntax.operands[0].text);
        if (!isCall && syntax.kind != Kind::Unary && syntax.kind != Kind::Binary) {
            throw Unsupported(
                "a reduction over the ranks cannot stand in a subscript or in another reduction");
        }
        for (Syntax& operand : std::span(syntax.operands).subspan(isCall ? 1 : 0)) {
            operand = split(std::move(operand));
        }
        return syntax;
    }

    const std::set<std::string>& m_hidden;
    std::vector<RankFormula::Operand> m_operands;
};

} // namespace

Term Reduction::of(const Elements& elements, Term::Order order) const {
    const Term& value = elements.value;
    switch (kind) {
    case Kind::Sum:
        return (widens ? value.convertedTo({.kind = value->type.kind}) : value)
            .reduced("sum", elements.extents, order);
    case Kind::Min:
    case Kind::Max: {
        // Doubles are compared fastest.
        const Term wide =
            widens && value->type.isReal() ? value.convertedTo({.kind = value->type.kind}) : value;
        return wide.reduced(kind == Kind::Min ? "minval" : "maxval", elements.extents, order)
            .convertedTo(value->type);
    }
    case Kind::Count:
        return value.truth().convertedTo({}).reduced("sum", elements.extents, order);
    case Kind::Any:
        break;
    }
    return value.reduced("any", elements.extents, order);
}

std::optional<Reduction> reductionOf(const Syntax& call, const Scope& scope) {
    const Syntax& callee = call.operands[0];
    if (callee.kind != Syntax::Kind::Name) {
        return std::nullopt;
    }
    if (const std::optional<Reduction::Kind> kind = kindAfter(kRankPartPrefix, callee.text)) {
        return Reduction{.kind = *kind, .takesScalar = true};
    }
    std::optional<Reduction> found = scope.fortran ? fortranIntrinsic(callee.text) : std::nullopt;
    if (const auto kind = kindAfter({}, callee.text); !found && kind && call.operands.size() == 2) {
        found = Reduction{.kind = *kind};
    }
    // C has no slices, so a call with one cannot mean a name of the program.
    const bool isOurs = found && ((!scope.fortran && hasRange(call)) || !scope.hidesReduction(callee.text));
    return isOurs ? found : std::nullopt;
}

std::set<std::string> namesOverRanks() {
    std::set<std::string> names;
    for (const auto& [name, kind] : reductionKinds()) {
        names.insert(std::string(kOverRanksPrefix) + name);
    }
    return names;
}

RankFormula splitAtRanks(const Syntax& syntax, const std::set<std::string>& hidden) {
    return RankSplitter(hidden).run(syntax);
}

} // namespace stopline::expression
