#include "replay/seeker/mechanisms/expression/compiler.h"

#include "replay/seeker/mechanisms/expression/accessors.h"
#include "replay/seeker/mechanisms/expression/classes.h"
#include "replay/seeker/mechanisms/expression/fortran_bounds.h"
#include "replay/seeker/mechanisms/expression/gdb_arithmetic.h"
#include "replay/seeker/mechanisms/expression/matrices.h"
#include "replay/seeker/mechanisms/expression/operands.h"
#include "replay/seeker/mechanisms/expression/reductions.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/slices.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/names/entries.h"

#include <cmath>
#include <dwarf.h>
#include <map>
#include <span>
#include <tuple>

namespace stopline::expression {

namespace {

using Intrinsic = Term (*)(const Term&);

Term smallInteger(std::int64_t value) {
    return Term::constant(Number::ofInteger(value, {NumberType::Kind::Signed, 4}));
}

Term infinity() {
    return Term::constant(Number::ofReal(INFINITY));
}

/// Functions of one number that need no call into the program.
const std::map<std::string, Intrinsic>& intrinsics() {
    static const std::map<std::string, Intrinsic> all{
        {"abs", [](const Term& x) { return x.absolute(); }},
        {"fabs", [](const Term& x) { return x.absolute(); }},
        {"sqrt", [](const Term& x) { return x.root(); }},
        {"isnan", [](const Term& x) { return x.apply("!=", x); }},
        {"isinf", [](const Term& x) { return x.absolute().apply("==", infinity()); }},
        {"isfinite", [](const Term& x) { return x.absolute().apply("<", infinity()); }}};
    return all;
}

/// Literals are doubles, as in gdb. But Fortran's 0.1 is rounded for a comparison with a real(4).
Term comparable(const Syntax& syntax, const Term& own, const Term& other) {
    const bool isSigned = syntax.kind == Syntax::Kind::Unary && syntax.text != "!";
    const Syntax& literal = isSigned ? syntax.operands[0] : syntax;
    if (!literal.isDefaultReal || !other->type.isReal() || other->type.bytes != sizeof(float) ||
        !std::isnormal(float(literal.real))) {
        return own;
    }
    return Term::constant(Number::ofReal(double(float(syntax.text == "-" ? -literal.real : literal.real))));
}

/// Returns nothing for an operator that works as in C.
std::optional<Term> pythonDivision(const std::string& operation, const Term& left, const Term& right) {
    if (operation == "/") {
        return left.convertedTo({.kind = NumberType::Kind::Real}).apply("/", right);
    }
    if (operation != "%" && operation != "//") {
        return std::nullopt;
    }
    const Term zero = Term::word(0);
    const Term truncated = left.apply("%", right);
    const Term hasOtherSign = truncated.apply("<", zero).apply("!=", right.apply("<", zero));
    const Term remainder =
        truncated.truth().apply("&&", hasOtherSign).select(truncated.apply("+", right), truncated);
    return operation == "%" ? remainder : left.apply("-", remainder).apply("/", right);
}

class Compiler {
  public:
    /// With `extents`, it compiles the argument of a reduction, and notes the extents of its arrays there.
    /// With `ranges`, it compiles one slice of C or C++ in that argument, and notes the extents there.
    explicit Compiler(const Scope& scope, std::vector<Term>* extents = nullptr,
                      std::vector<Term>* ranges = nullptr)
        : m_scope(scope), m_extents(extents), m_ranges(ranges) {}

    /// Arithmetic on pointers would need their element sizes, so only some places allow one.
    [[nodiscard]] Term number(const Syntax& syntax, bool allowsPointer = false) const {
        using Kind = Syntax::Kind;
        if (syntax.kind == Kind::Integer || syntax.kind == Kind::Real) {
            const NumberType type{NumberType::Kind::Signed,
                                  syntax.integer <= INT32_MAX && !m_scope.python ? 4U : 8U};
            const Number value = syntax.kind == Kind::Real ? Number::ofReal(syntax.real)
                                                           : Number::ofInteger(syntax.integer, type);
            return followsGdb() ? literalTerm(value) : Term::constant(value);
        }
        if (syntax.kind == Kind::Name && m_scope.given.contains(syntax.text)) {
            conform(m_scope.given.at(syntax.text).extents);
            return m_scope.given.at(syntax.text).value;
        }
        if (!m_scope.fortran && (syntax.text == "true" || syntax.text == "false") && isFreeName(syntax)) {
            return smallInteger(syntax.text == "true" ? 1 : 0);
        }
        if (isOnlyInBody(syntax)) {
            return operandValue(operand(syntax), allowsPointer);
        }
        if (syntax.kind == Kind::Unary && syntax.text == "~") {
            return number(syntax.operands[0]).apply("^", smallInteger(-1));
        }
        if (syntax.kind == Kind::Binary) {
            return binary(syntax.text, syntax.operands[0], syntax.operands[1]);
        }
        if (syntax.kind == Kind::Unary && syntax.text != "*") {
            return unaryTerm(syntax, number(syntax.operands[0], syntax.text == "!"), isGdbsFortran());
        }
        if (const auto result = syntax.kind == Kind::Call ? function(syntax) : std::nullopt) {
            return *result;
        }
        if (syntax.kind == Kind::Call && readsAccessors() && !hasRange(syntax)) {
            // In a reduction, the result can also be an array.
            if (const Operand result = Compiler(m_scope).called(syntax);
                m_extents == nullptr || !result.object || isNumberType(result.object->type)) {
                return operandValue(result, allowsPointer);
            }
        }
        const Object found =
            m_extents != nullptr && !m_scope.fortran ? elementOfSlice(syntax) : elemental(object(syntax));
        return operandValue({.object = found}, allowsPointer);
    }

    /// For C and C++.
    [[nodiscard]] Operand operand(const Syntax& syntax) const {
        using Kind = Syntax::Kind;
        const std::vector<Syntax>& operands = syntax.operands;
        if (syntax.kind == Kind::Unary && syntax.text == "&") {
            return {.object = object(operands[0]), .isAddress = true};
        }
        if (syntax.kind == Kind::Conditional) {
            return chosen(number(operands[0], true), branch(operands[1]), branch(operands[2]));
        }
        if (syntax.kind == Kind::Binary && syntax.text == ",") {
            std::ignore = operand(operands[0]); // this shows that it has no side effects
            return operand(operands[1]);
        }
        if (syntax.kind == Kind::Binary && (syntax.text == "+" || syntax.text == "-") && inAccessor()) {
            return sum(syntax.text, operand(operands[0]), number(operands[1]));
        }
        if (syntax.kind == Kind::Name && syntax.text == "this" && inAccessor() && m_scope.call->self) {
            return {.object = m_scope.call->self, .isAddress = true};
        }
        if (syntax.kind == Kind::Call) {
            const std::optional<Term> known = function(syntax);
            return known ? Operand{.number = *known} : called(syntax);
        }
        if (syntax.kind == Kind::Index && !hasRange(syntax)) {
            return indexed(syntax);
        }
        const bool isTruth = syntax.kind == Kind::Name && (syntax.text == "true" || syntax.text == "false");
        const std::optional<Object> named = isTruth ? std::nullopt : objectIfAny(syntax);
        return named ? Operand{.object = named} : Operand{.number = number(syntax)};
    }

    /// Nothing for a computed value.
    [[nodiscard]] std::optional<Object> objectIfAny(const Syntax& syntax) const {
        using Kind = Syntax::Kind;
        if (syntax.kind == Kind::Call && readsAccessors()) {
            const Operand result = operand(syntax);
            return result.isAddress ? std::nullopt : result.object;
        }
        const bool names = (syntax.kind == Kind::Name && !m_scope.given.contains(syntax.text)) ||
                           syntax.kind == Kind::Member || syntax.kind == Kind::Index ||
                           (syntax.kind == Kind::Unary && syntax.text == "*") ||
                           (syntax.kind == Kind::Call && !function(syntax));
        return names ? std::optional(object(syntax)) : std::nullopt;
    }

  private:
    /// gdb has no reductions. It leaves them to this compiler.
    [[nodiscard]] bool followsGdb() const { return m_scope.point.asGdb && m_extents == nullptr; }
    [[nodiscard]] bool isGdbsFortran() const { return m_scope.fortran && followsGdb(); }
    [[nodiscard]] bool readsAccessors() const { return m_scope.readsAccessors && !m_scope.fortran; }
    [[nodiscard]] bool inAccessor() const { return m_scope.call != nullptr; }
    [[nodiscard]] static bool isOnlyInBody(const Syntax& syntax) {
        return syntax.kind == Syntax::Kind::Conditional ||
               (syntax.kind == Syntax::Kind::Binary && syntax.text == ",") ||
               (syntax.kind == Syntax::Kind::Unary && syntax.text == "&");
    }
    [[nodiscard]] bool isFreeName(const Syntax& syntax) const {
        return syntax.kind == Syntax::Kind::Name && !m_scope.hidesIntrinsic(syntax.text);
    }

    [[nodiscard]] Term binary(const std::string& operation, const Syntax& first, const Syntax& second) const {
        if (operation == "<<" || operation == ">>") { // the sum promotes a short integer
            return number(first).apply("+", smallInteger(0)).apply(operation, number(second));
        }
        const bool allowsPointer = operation.find_first_of("=<>&|") != std::string::npos;
        const Term left = number(first, allowsPointer);
        const Term right = number(second, allowsPointer);
        if (const auto divided = m_scope.python ? pythonDivision(operation, left, right) : std::nullopt) {
            return *divided;
        }
        return binaryTerm(operation, first, second, allowsPointer ? comparable(first, left, right) : left,
                          allowsPointer ? comparable(second, right, left) : right, isGdbsFortran());
    }

    [[nodiscard]] Operand sum(const std::string& operation, const Operand& left, const Term& right) const {
        if (!isPointerOrArray(left)) {
            return {.number = operandValue(left).apply(operation, right)};
        }
        const Term distance = operation == "-" ? asSubscript(right).negated() : right;
        return {.object = elementOf(left, distance, m_scope), .isAddress = true};
    }

    /// Nothing for a branch that has no value.
    [[nodiscard]] std::optional<Operand> branch(const Syntax& syntax) const {
        return syntax.kind == Syntax::Kind::Omitted ? std::nullopt : std::optional(operand(syntax));
    }

    /// The arguments of a call, or the subscripts in brackets.
    [[nodiscard]] std::vector<Operand> argumentsOf(const Syntax& call) const {
        std::vector<Operand> arguments;
        for (const Syntax& one : std::span(call.operands).subspan(1)) {
            arguments.push_back(Compiler(m_scope).operand(one));
        }
        return arguments;
    }

    /// A call of C++ that is no known function.
    [[nodiscard]] Operand called(const Syntax& call) const {
        const Syntax& callee = call.operands[0];
        if (callee.kind == Syntax::Kind::Member) {
            const Object whole = owner(callee);
            if (callee.text == "size" && call.operands.size() == 1 && !names::isClass(whole.type)) {
                // An open range asks for the size of a plain array or pointer in this way.
                const Object sized = whole.dimensions() > 0 ? whole : object(callee.operands[0]);
                return {.number = sized.length(m_scope.point)};
            }
            const std::optional<Object> field = memberOf(whole, callee.text);
            return field ? callMethod(followed(*field), "operator()", argumentsOf(call), m_scope)
                         : callMethod(whole, callee.text, argumentsOf(call), m_scope);
        }
        if (callee.kind == Syntax::Kind::Name) {
            if (const auto type = inAccessor() ? numberTypeNamed(callee.text, m_scope) : std::nullopt) {
                return call.operands.size() == 2 ? Operand{.number = type->convert(number(call.operands[1]))}
                                                 : throw Unsupported("a cast takes one value");
            }
            if (!m_scope.variable(callee.text)) {
                return callFunction(callee.text, argumentsOf(call), m_scope);
            }
        }
        return callMethod(object(callee), "operator()", argumentsOf(call), m_scope);
    }

    /// The operand of a subscript, of * or of a member's name.
    [[nodiscard]] Operand base(const Syntax& syntax) const {
        const Operand found = readsAccessors() ? operand(syntax) : Operand{.object = object(syntax)};
        return found.object ? found : throw Unsupported("a number has no parts");
    }

    [[nodiscard]] Operand indexed(const Syntax& index) const {
        const Operand whole = base(index.operands[0]);
        if (readsAccessors() && !whole.isAddress && hasOwnSubscripts(*whole.object)) {
            return callMethod(*whole.object, "operator[]", argumentsOf(index), m_scope);
        }
        if (index.operands.size() != 2) {
            throw Unsupported("an array takes one subscript in each pair of brackets");
        }
        return {.object = followed(elementOf(whole, number(index.operands[1]), m_scope))};
    }

    [[nodiscard]] Object dereferenced(const Syntax& pointer) const {
        const Operand found = base(pointer);
        if (readsAccessors() && !found.isAddress && hasOwnSubscripts(*found.object)) {
            return operandObject(callMethod(*found.object, "operator*", {}, m_scope));
        }
        return readsAccessors() ? elementOf(found, Term::word(0), m_scope) : found.object->target();
    }

    /// Nothing if the call is no known function.
    [[nodiscard]] std::optional<Term> function(const Syntax& call) const {
        const Syntax& callee = call.operands[0];
        if (!m_scope.fortran && callee.kind == Syntax::Kind::Member && callee.text == "size" &&
            call.operands.size() == 1 && !readsAccessors()) {
            const Object whole = object(callee.operands[0]);
            return (whole.isPointer() && whole.target().dimensions() > 0 ? whole.target() : whole)
                .length(m_scope.point);
        }
        const std::string name = callee.text.substr(callee.text.starts_with("std::") ? 5 : 0);
        if (call.operands.size() == 2 && intrinsics().contains(name) && isFreeName(callee)) {
            const Term argument = number(call.operands[1]);
            return followsGdb() ? intrinsicTerm(name, argument, m_scope.fortran)
                                : intrinsics().at(name)(argument);
        }
        if (const std::optional<Reduction> reduction = reductionOf(call, m_scope)) {
            return reduced(*reduction, call);
        }
        return m_scope.fortran ? fortranFunction(name, call.operands) : std::nullopt;
    }

    [[nodiscard]] Term reduced(const Reduction& reduction, const Syntax& call) const {
        const Elements elements =
            call.operands.size() == 2 ? compileElements(call.operands[1], m_scope) : Elements();
        if (call.operands.size() != 2 || (elements.extents.empty() && !reduction.takesScalar)) {
            throw Unsupported(call.operands[0].text + "() takes one array");
        }
        const Term result = reduction.of(elements, orderOfElements(m_scope));
        // gdb's helpers know other ways to bounds.
        return result.alwaysFails() ? throw Unsupported(result->text) : result;
    }

    [[nodiscard]] std::optional<Term> fortranFunction(const std::string& name,
                                                      const std::vector<Syntax>& operands) const {
        if (name == "mod" && operands.size() == 3 && isFreeName(operands[0])) {
            return binary("%", operands[1], operands[2]);
        }
        if ((name == "lbound" || name == "ubound") && operands.size() == 3 &&
            operands[2].kind == Syntax::Kind::Integer && isFreeName(operands[0])) {
            const FortranArray array = Compiler(m_scope).object(operands[1]).fortranArray(m_scope.point);
            const auto index = std::size_t(operands[2].integer - 1);
            if (index >= array.dimensions.size()) {
                throw Unsupported("an array has another number of dimensions");
            }
            return (name == "lbound" ? array.dimensions[index].lower : array.dimensions[index].upper)
                .provided(array.exists, "not allocated");
        }
        return std::nullopt;
    }

    /// All arrays in the argument of a reduction must have the same extents.
    void conform(const std::vector<Term>& extents) const {
        if (extents.empty()) {
            return;
        }
        if (m_extents == nullptr || (!m_extents->empty() && m_extents->size() != extents.size())) {
            throw Unsupported(m_extents == nullptr ? "a value is no plain number"
                                                   : "the arrays differ in rank");
        }
        for (std::size_t i = 0; i < m_extents->size(); ++i) {
            (*m_extents)[i] =
                extents[i].provided(extents[i].apply("==", (*m_extents)[i]), "the arrays differ in shape");
        }
        if (m_extents->empty()) {
            *m_extents = extents;
        }
    }

    [[nodiscard]] FortranArray arrayOf(const Syntax& syntax) const {
        const Object whole = object(syntax);
        try {
            return whole.fortranArray(m_scope.point);
        } catch (const Unsupported&) { // the optimiser may have dropped its bounds
            const bool isVariable =
                syntax.kind == Syntax::Kind::Name && tagOf(whole.type) == DW_TAG_array_type;
            const auto declared = isVariable ? arrayAsDeclared(syntax.text, whole, m_scope) : std::nullopt;
            // gdb's helpers know other ways to the memory of an argument.
            if (!declared || (whole.storage.address.alwaysFails() && isArgument(syntax.text))) {
                throw;
            }
            return *declared;
        }
    }

    [[nodiscard]] bool isArgument(const std::string& name) const {
        return tagOf(names::resolve(m_scope, name).entry) == DW_TAG_formal_parameter;
    }

    /// An element. For a section, that at the reduction's position.
    [[nodiscard]] Object subscripted(FortranArray array, std::span<const Syntax> subscripts) const {
        if (array.dimensions.size() != subscripts.size()) {
            throw Unsupported("an array has another number of dimensions");
        }
        const auto valueOr = [this](const Syntax& syntax, const Term& omitted) {
            return syntax.kind == Syntax::Kind::Omitted ? omitted
                                                        : asSubscript(Compiler(m_scope).number(syntax));
        };
        std::vector<Term> extents;
        StorageTerm& storage = array.first.storage;
        Term moved = Term::word(0);
        for (std::size_t i = 0; i < subscripts.size(); ++i) {
            const Dimension& dimension = array.dimensions[i];
            if (subscripts[i].kind != Syntax::Kind::Range) {
                storage = storage.plus(dimension.offsetOf(valueOr(subscripts[i], {})));
                continue;
            }
            const Term first = valueOr(subscripts[i].operands[0], dimension.lower);
            const Term step = valueOr(subscripts[i].operands[2], Term::word(1));
            const Term count = valueOr(subscripts[i].operands[1], dimension.upper)
                                   .apply("-", first)
                                   .apply("+", step)
                                   .apply("/", step);
            // The last element's offset is computed only to check its subscript.
            const Term end =
                dimension.offsetOf(count.apply("-", Term::word(1)).apply("*", step).apply("+", first));
            storage = storage.plus(dimension.offsetOf(first).provided(end.apply("==", end), {}));
            moved = Term::leaf(Term::Kind::Position, extents.size())
                        .apply("*", step.apply("*", dimension.stride))
                        .apply("+", moved);
            extents.push_back(count.provided(array.exists, "not allocated"));
        }
        conform(extents);
        return {array.first.type, storage.plus(moved)};
    }

    /// In a reduction, a whole array stands for each of its elements.
    [[nodiscard]] Object elemental(const Object& found) const {
        const Syntax all{Syntax::Kind::Range, {}, std::vector(3, Syntax{Syntax::Kind::Omitted})};
        return m_extents != nullptr && m_scope.fortran && found.dimensions() > 0
                   ? subscripted(found.fortranArray(m_scope.point), std::vector(found.dimensions(), all))
                   : found;
    }

    /// The same for C and C++, where each subscript has brackets of its own.
    [[nodiscard]] Object elementOfSlice(const Syntax& syntax) const {
        std::vector<Term> ranges;
        Object found = Compiler(m_scope, m_extents, &ranges).object(syntax);
        if (const auto matrix = readsAccessors() ? matrixOf(found, m_scope, false) : std::nullopt) {
            found = sliceOfMatrix(*matrix, {}, ranges);
        }
        while (found.dimensions() > 0) {
            found = sliceOf(found, std::vector<SliceRange>(1), m_scope.point, ranges);
        }
        if (found.isPointer()) {
            throw Unsupported("a pointer has no length; give a range, as in p[0:n]");
        }
        conform(ranges);
        return found;
    }

    /// `index` ends in a range. The ranges just before it can shape the same flat array.
    [[nodiscard]] Object sliced(const Syntax& index) const {
        if (m_ranges == nullptr) {
            throw Unsupported("a slice is no number; reduce it, as in sum(p[0:n])");
        }
        const auto bound = [this](const Syntax& one) {
            return one.kind == Syntax::Kind::Omitted
                       ? std::nullopt
                       : std::optional(asSubscript(Compiler(m_scope).number(one)));
        };
        std::vector<SliceRange> ranges;
        const Syntax* array = &index;
        for (; array->kind == Syntax::Kind::Index && array->operands.size() == 2 &&
               array->operands[1].kind == Syntax::Kind::Range;
             array = &array->operands.front()) {
            const std::vector<Syntax>& parts = array->operands[1].operands;
            ranges.insert(ranges.begin(), {.from = bound(parts[0]),
                                           .to = bound(parts[1]),
                                           .step = bound(parts[2]),
                                           .width = parts.size() > 3 ? bound(parts[3]) : std::nullopt});
        }
        const Object whole = object(*array);
        if (const auto matrix = readsAccessors() ? matrixOf(whole, m_scope, true) : std::nullopt) {
            return sliceOfMatrix(*matrix, ranges, *m_ranges);
        }
        return sliceOf(whole, ranges, m_scope.point, *m_ranges);
    }

    /// The object of which `member` names a member.
    [[nodiscard]] Object owner(const Syntax& member) const {
        if (readsAccessors()) {
            return ownerOf(base(member.operands[0]), member.text);
        }
        const Object whole = elemental(object(member.operands[0]));
        return whole.isPointer() ? whole.target() : whole;
    }

    /// References and Fortran's pointers stand for their targets.
    [[nodiscard]] Object object(const Syntax& syntax) const {
        const std::optional<Object> found = plainObject(syntax);
        if (!found && syntax.kind == Syntax::Kind::Name) {
            throw UnknownName("`" + syntax.text + "` is unknown");
        }
        if (!found) {
            throw Unsupported(syntax.kind == Syntax::Kind::Call
                                  ? "it calls a function; name the member instead"
                                  : "`" + syntax.text + "` is unknown");
        }
        return m_scope.fortran && found->isPointer() ? found->target() : followed(*found);
    }

    [[nodiscard]] std::optional<Object> plainObject(const Syntax& syntax) const {
        const std::vector<Syntax>& operands = syntax.operands;
        if (isOnlyInBody(syntax) || (syntax.kind == Syntax::Kind::Call && readsAccessors())) {
            return operandObject(operand(syntax));
        }
        switch (syntax.kind) {
        case Syntax::Kind::Name:
            return m_scope.variable(syntax.text);
        case Syntax::Kind::Member:
            return readsAccessors() ? memberOf(owner(syntax), syntax.text)
                                    : owner(syntax).member(syntax.text);
        case Syntax::Kind::Index:
            return operands.size() == 2 && operands[1].kind == Syntax::Kind::Range
                       ? sliced(syntax)
                       : operandObject(indexed(syntax));
        case Syntax::Kind::Unary:
            return syntax.text == "*" ? std::optional(dereferenced(operands[0])) : std::nullopt;
        case Syntax::Kind::Call:
            if (m_scope.fortran) {
                return subscripted(arrayOf(operands[0]), std::span(operands).subspan(1));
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
    std::vector<Term>* m_extents;
    std::vector<Term>* m_ranges;
};

} // namespace

Term compile(const std::string& text, const Scope& scope) {
    return compile(parse(text, scope.dialect()), scope);
}

Term compile(const Syntax& syntax, const Scope& scope) {
    const Term term = Compiler(scope).number(syntax, true);
    return term.isMissing() ? throw Unsupported(term->text) : term;
}

Elements compileElements(const Syntax& syntax, const Scope& scope) {
    Elements elements;
    elements.value = Compiler(scope, &elements.extents).number(syntax);
    if (elements.value.isMissing()) {
        throw Unsupported(elements.value->text);
    }
    return elements;
}

Term::Order orderOfElements(const Scope& scope) {
    return scope.fortran ? Term::Order::FirstFastest : Term::Order::LastFastest;
}

std::optional<Object> compileObject(const std::string& text, const Scope& scope) {
    return Compiler(scope).objectIfAny(parse(text, scope.fortran));
}

Operand compileOperand(const Syntax& syntax, const Scope& scope) {
    return Compiler(scope).operand(syntax);
}

} // namespace stopline::expression
