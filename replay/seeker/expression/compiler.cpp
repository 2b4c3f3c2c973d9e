#include "replay/seeker/expression/compiler.h"

#include "replay/seeker/expression/gdb_arithmetic.h"
#include "replay/seeker/expression/objects.h"
#include "replay/seeker/expression/scope.h"
#include "replay/seeker/expression/syntax.h"

#include <cmath>
#include <dwarf.h>
#include <map>

namespace stopline::expression {

namespace {

using Intrinsic = Number (*)(const Number&);

Number truthValue(bool holds) {
    return Number::ofInteger(holds ? 1 : 0, {NumberType::Kind::Signed, 4});
}

/// Functions that need no call into the program.
const std::map<std::string, Intrinsic>& intrinsics() {
    static const std::map<std::string, Intrinsic> all{
        {"abs", absolute},
        {"fabs", absolute},
        {"sqrt", [](const Number& x) { return Number::ofReal(std::sqrt(x.asReal())); }},
        {"isnan", [](const Number& x) { return truthValue(std::isnan(x.asReal())); }},
        {"isinf", [](const Number& x) { return truthValue(std::isinf(x.asReal())); }},
        {"isfinite", [](const Number& x) { return truthValue(std::isfinite(x.asReal())); }}};
    return all;
}

Term ownIntrinsicTerm(const std::string& name, const Term& x) {
    const Term infinity = Term::constant(Number::ofReal(INFINITY));
    return name.ends_with("abs") ? (x->type.kind == NumberType::Kind::Unsigned ? Term() : x.absolute())
           : name == "isnan"     ? x.apply("!=", x)
           : name == "isinf"     ? x.absolute().apply("==", infinity)
           : name == "isfinite"  ? x.absolute().apply("<", infinity)
                                 : Term();
}

class Compiler {
  public:
    explicit Compiler(const Scope& scope, Declarations* used = nullptr) : m_scope(scope), m_used(used) {}

    /// Arithmetic on pointers would need their element sizes, so only some places allow one.
    [[nodiscard]] Evaluator number(const Syntax& syntax, bool allowsPointer = false) const {
        using Kind = Syntax::Kind;
        if (syntax.kind == Kind::Integer || syntax.kind == Kind::Real) {
            const NumberType type{NumberType::Kind::Signed, syntax.integer <= INT32_MAX ? 4U : 8U};
            const Number value = syntax.kind == Kind::Real ? Number::ofReal(syntax.real)
                                                           : Number::ofInteger(syntax.integer, type);
            return {[value](const ThreadView&) { return value; }, literalTerm(value)};
        }
        if (syntax.kind == Kind::Name && m_scope.given.contains(syntax.text)) {
            return m_scope.given.at(syntax.text);
        }
        if (syntax.kind == Kind::Binary) {
            return binary(syntax.text, syntax.operands[0], syntax.operands[1]);
        }
        if (syntax.kind == Kind::Unary && syntax.text != "*") {
            const Evaluator operand = number(syntax.operands[0], syntax.text == "!");
            return {
                [operand, sign = syntax.text[0]](const ThreadView& thread) {
                    const Number value = operand(thread);
                    return sign == '!' ? truthValue(!value.isTrue()) : sign == '-' ? negated(value) : value;
                },
                unaryTerm(syntax, operand.term, isGdbsFortran())};
        }
        if (Evaluator result = syntax.kind == Kind::Call ? function(syntax) : Evaluator()) {
            return result;
        }
        const Object found = object(syntax);
        if (found.isPointer() && !allowsPointer) {
            throw Unsupported("arithmetic on a pointer");
        }
        return found.value();
    }

    /// Nothing for a computed value.
    [[nodiscard]] std::optional<Object> objectIfAny(const Syntax& syntax) const {
        using Kind = Syntax::Kind;
        const bool names = (syntax.kind == Kind::Name && !m_scope.given.contains(syntax.text)) ||
                           syntax.kind == Kind::Member || syntax.kind == Kind::Index ||
                           (syntax.kind == Kind::Unary && syntax.text == "*") ||
                           (syntax.kind == Kind::Call && !function(syntax));
        return names ? std::optional(object(syntax)) : std::nullopt;
    }

  private:
    [[nodiscard]] bool isGdbsFortran() const { return m_scope.fortran && m_scope.point.asGdb; }

    [[nodiscard]] Evaluator binary(const std::string& operation, const Syntax& first,
                                   const Syntax& second) const {
        const bool logical = operation == "&&" || operation == "||";
        const bool allowsPointer = logical || operation.find_first_of("=<>") != std::string::npos;
        const Evaluator left = number(first, allowsPointer);
        const Evaluator right = number(second, allowsPointer);
        const auto compute = [operation, logical, left, right,
                              widens = isGdbsFortran()](const ThreadView& thread) {
            if (!logical) {
                const Number one = left(thread);
                return apply(operation, widens && !one.type.isReal() ? one.convertedTo({}) : one,
                             right(thread));
            }
            const bool holds = left(thread).isTrue();
            return truthValue(holds == (operation == "||") ? holds : right(thread).isTrue());
        };
        return {compute, binaryTerm(operation, first, second, left.term, right.term, isGdbsFortran())};
    }

    /// Empty if the call is no known function.
    [[nodiscard]] Evaluator function(const Syntax& call) const {
        const Syntax& callee = call.operands[0];
        if (!m_scope.fortran && callee.kind == Syntax::Kind::Member && callee.text == "size" &&
            call.operands.size() == 1) {
            const Object whole = object(callee.operands[0]);
            return (whole.isPointer() && whole.target().dimensions() > 0 ? whole.target() : whole)
                .length(m_scope.point);
        }
        if (m_scope.fortran && callee.kind == Syntax::Kind::Name && call.operands.size() == 3 &&
            (callee.text == "lbound" || callee.text == "ubound") &&
            call.operands[2].kind == Syntax::Kind::Integer && !variable(callee.text)) {
            return object(call.operands[1])
                .fortranBound(std::size_t(call.operands[2].integer - 1), callee.text == "ubound",
                              m_scope.point);
        }
        const bool isModulo = m_scope.fortran && callee.text == "mod" && call.operands.size() == 3;
        const auto intrinsic =
            call.operands.size() == 2 ? intrinsics().find(callee.text) : intrinsics().end();
        if (callee.kind != Syntax::Kind::Name || (!isModulo && intrinsic == intrinsics().end()) ||
            variable(callee.text)) {
            return {};
        }
        if (isModulo) {
            return binary("%", call.operands[1], call.operands[2]);
        }
        const Evaluator argument = number(call.operands[1]);
        return {[compute = intrinsic->second, argument](const ThreadView& thread) {
                    return compute(argument(thread));
                },
                m_scope.point.asGdb ? intrinsicTerm(callee.text, argument.term, m_scope.fortran)
                                    : ownIntrinsicTerm(callee.text, argument.term)};
    }

    [[nodiscard]] std::optional<Object> variable(const std::string& name) const {
        const auto objectOf = [this](Dwarf_Die die) {
            return Object{typeOf(die), locatorOf(die, m_scope.point)};
        };
        const auto use = [&](std::uint64_t line) {
            if (m_used != nullptr) {
                (*m_used)[name] = static_cast<int>(line);
            }
        };
        if (const auto local = m_scope.findLocal(name)) {
            use(constantOf(*local, DW_AT_decl_line).value_or(0));
            return objectOf(*local);
        }
        if (const auto self = m_scope.fortran ? std::nullopt : m_scope.findLocal("this")) {
            if (auto member = objectOf(*self).target().member(name)) {
                use(0);
                return member;
            }
        }
        if (const auto global = m_scope.findGlobal(name)) {
            use(constantOf(*global, DW_AT_decl_line).value_or(0));
            return objectOf(*global);
        }
        return std::nullopt;
    }

    /// The object of which `member` names a member.
    [[nodiscard]] Object owner(const Syntax& member) const {
        const Object whole = object(member.operands[0]);
        return whole.isPointer() ? whole.target() : whole;
    }

    /// References and Fortran's pointers stand for their targets.
    [[nodiscard]] Object object(const Syntax& syntax) const {
        const std::optional<Object> found = plainObject(syntax);
        if (!found) {
            throw Unsupported(syntax.kind == Syntax::Kind::Call
                                  ? "it calls a function; name the member instead"
                                  : "`" + syntax.text + "` is unknown");
        }
        const int tag = tagOf(found->type);
        return tag == DW_TAG_reference_type || tag == DW_TAG_rvalue_reference_type ||
                       (m_scope.fortran && found->isPointer())
                   ? found->target()
                   : *found;
    }

    [[nodiscard]] std::optional<Object> plainObject(const Syntax& syntax) const {
        const std::vector<Syntax>& operands = syntax.operands;
        switch (syntax.kind) {
        case Syntax::Kind::Name:
            return variable(syntax.text);
        case Syntax::Kind::Member:
            return owner(syntax).member(syntax.text);
        case Syntax::Kind::Index:
            return object(operands[0]).element(number(operands[1]), m_scope.point);
        case Syntax::Kind::Unary:
            return syntax.text == "*" ? std::optional(object(operands[0]).target()) : std::nullopt;
        case Syntax::Kind::Call:
            if (m_scope.fortran) {
                std::vector<Evaluator> indices;
                for (std::size_t i = 1; i < operands.size(); ++i) {
                    indices.push_back(number(operands[i]));
                }
                return object(operands[0]).fortranElement(indices, m_scope.point);
            }
            if (operands.size() == 2 && operands[0].kind == Syntax::Kind::Member &&
                operands[0].text == "at") {
                return owner(operands[0]).element(number(operands[1]), m_scope.point);
            }
            return std::nullopt;
        default:
            return std::nullopt;
        }
    }

    const Scope& m_scope;
    Declarations* m_used;
};

} // namespace

Evaluator compile(const std::string& text, const Scope& scope, Declarations* used) {
    return Compiler(scope, used).number(parse(text, scope.fortran), true);
}

std::optional<Object> compileObject(const std::string& text, const Scope& scope) {
    return Compiler(scope).objectIfAny(parse(text, scope.fortran));
}

} // namespace stopline::expression
