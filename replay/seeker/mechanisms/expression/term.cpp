#include "replay/seeker/mechanisms/expression/term.h"

#include <algorithm>
#include <bit>

namespace stopline::expression {

namespace {

constexpr NumberType kTruthType{NumberType::Kind::Signed, 4};
constexpr NumberType kAddressType{NumberType::Kind::Unsigned, 8};

/// Empty if the node itself can be written as machine code.
std::string whyNoMachineCode(const Term::Node& node) {
    using enum Term::Kind;
    constexpr std::size_t kLargest = 1500;
    if (node.kind == Failure) {
        return "a value is missing (" + node.text + ")";
    }
    if (node.kind == Reduction || node.kind == Root) {
        return "it calls " + node.text + "()";
    }
    if (node.kind > Failure) {
        return "a variable has a complicated location";
    }
    if (node.kind == Convert && !node.type.isReal()) {
        return "it converts a real number to an integer";
    }
    if (node.kind == Binary &&
        (node.text == "**" || (node.text == "%" && node.type.isReal()) ||
         ((node.text == "<<" || node.text == ">>") &&
          std::uint64_t(node.operands[1].integer().value_or(-1)) >= 8UL * node.type.bytes))) {
        return "only gdb can apply " + node.text + " to these operands";
    }
    return node.size > kLargest ? "the expression is too long" : "";
}

} // namespace

Term::Term(Node node) {
    constexpr std::size_t kLargest = 10'000'000;
    const bool isLazy = node.kind == Kind::Logical || node.kind == Kind::Select;
    const auto needed = isLazy ? node.operands.begin() + 1 : node.operands.end();
    if (const auto found = std::ranges::find_if(node.operands, &Term::isMissing);
        found != node.operands.end()) {
        m_node = found->m_node;
        return;
    }
    if (const auto found = std::ranges::find_if(node.operands.begin(), needed, &Term::alwaysFails);
        found != needed) {
        m_node = found->m_node;
        return;
    }
    node.varies = node.kind == Kind::Position;
    for (const Term& operand : node.operands) {
        node.size += operand->size;
        node.varies = node.varies || (operand->varies && node.kind != Kind::Reduction);
    }
    node.whyInterpreted = whyNoMachineCode(node);
    for (std::size_t i = 0; i < node.operands.size() && node.whyInterpreted.empty(); ++i) {
        node.whyInterpreted = node.operands[i]->whyInterpreted;
    }
    m_node = std::make_shared<const Node>(node.size <= kLargest ? std::move(node)
                                                                : Node{.text = "the expression is too long"});
}

const Term::Node* Term::operator->() const {
    static const Node unknown{.text = "it uses a value that only gdb can compute"};
    return m_node ? m_node.get() : &unknown;
}

Term Term::missing(std::string why) {
    return Term({.text = std::move(why)});
}

Term Term::failure(std::string why) {
    return leaf(Kind::Failure, 0, std::move(why));
}

Term Term::constant(const Number& value) {
    return Term({.kind = Kind::Constant, .type = value.type, .bits = value.bits()});
}

Term Term::leaf(Kind kind, std::uint64_t bits, std::string text) {
    return Term({.kind = kind, .text = std::move(text), .bits = bits});
}

Term Term::forMachineCode() const {
    return (*this)->whyInterpreted.empty() ? *this : missing((*this)->whyInterpreted);
}

std::optional<std::int64_t> Term::integer() const {
    const Node& node = *operator->();
    return node.kind == Kind::Constant && !node.type.isReal()
               ? std::optional(static_cast<std::int64_t>(node.bits))
               : std::nullopt;
}

Term Term::load(NumberType type) const {
    return std::has_single_bit(type.bytes) ? Term({Kind::Load, type, {*this}}) : Term();
}

Term Term::bitsAs(NumberType type) const {
    return std::has_single_bit(type.bytes) ? Term({Kind::Bits, type, {*this}}) : Term();
}

Term Term::convertedTo(NumberType type) const {
    const NumberType own = (*this)->type;
    if (isMissing() || (own.kind == type.kind && own.bytes == type.bytes)) {
        return *this;
    }
    if (const auto value = integer()) {
        return constant(Number::ofInteger(*value, own).convertedTo(type));
    }
    if (!type.isReal() && !own.isReal()) {
        return bitsAs(type);
    }
    if (own.isReal()) {
        return Term({Kind::Convert, type, {*this}});
    }
    // gdb may round twice on the way to a float. That makes no difference below 2^53.
    const Term wide = bitsAs({});
    const Term fits = wide.apply("+", word(own.kind == NumberType::Kind::Signed ? 1LL << 53 : 0))
                          .bitsAs(kAddressType)
                          .apply("<", word(own.kind == NumberType::Kind::Signed ? 1LL << 54 : 1LL << 53));
    return Term({Kind::Convert, type, {own.bytes < 8 ? wide : guardedBy(fits)}});
}

Term Term::truth() const {
    const Node& node = *operator->();
    const bool isTruth = node.kind == Kind::Logical ||
                         (node.kind == Kind::Binary && (node.text == "<" || node.text.ends_with('=')));
    return isTruth ? *this : apply("!=", constant(Number::ofInteger(0, kTruthType)));
}

Term Term::negated() const {
    const NumberType type = (*this)->type;
    return type.isReal() ? bitsAs({}).apply("^", word(type.bytes == 4 ? INT32_MIN : INT64_MIN)).bitsAs(type)
                         : constant(Number::ofInteger(0, kTruthType)).apply("-", *this);
}

Term Term::absolute() const {
    const NumberType type = (*this)->type;
    if (type.kind == NumberType::Kind::Unsigned) {
        return *this;
    }
    if (type.isReal()) {
        return bitsAs({}).apply("&", word(type.bytes == 4 ? INT32_MAX : INT64_MAX)).bitsAs(type);
    }
    const Term wide = convertedTo({});
    const Term sign = wide.apply(">>", word(63));
    return wide.apply("^", sign).apply("-", sign).convertedTo(type);
}

Term Term::root() const {
    return Term({Kind::Root, {NumberType::Kind::Real}, {*this}, "sqrt"});
}

Term Term::atEntry() const {
    return Term({Kind::AtEntry, (*this)->type, {*this}});
}

Term Term::provided(const Term& condition, std::string otherwise) const {
    if (condition.integer() && !isMissing()) {
        return condition.integer() != 0 ? *this : failure(std::move(otherwise));
    }
    return Term({Kind::Checked, (*this)->type, {condition.truth(), *this}, std::move(otherwise)});
}

Term Term::guardedBy(const Term& condition) const {
    return Term({Kind::Guarded, (*this)->type, {condition.truth(), *this}});
}

Term Term::orElse(const Term& fallback) const {
    if (alwaysFails() || integer()) {
        return alwaysFails() ? fallback : *this;
    }
    return Term({Kind::Fallback, (*this)->type, {*this, fallback.convertedTo((*this)->type)}});
}

Term Term::select(const Term& ifTrue, const Term& ifFalse) const {
    const NumberType type = (ifTrue.alwaysFails() ? ifFalse : ifTrue)->type;
    return Term({Kind::Select, type, {truth(), ifTrue, ifFalse.convertedTo(type)}});
}

Term Term::reduced(const std::string& intrinsic, const std::vector<Term>& extents, Order order) const {
    std::vector<Term> operands{intrinsic == "any" ? truth() : *this};
    operands.insert(operands.end(), extents.begin(), extents.end());
    return Term({Kind::Reduction, operands[0]->type, operands, intrinsic, std::uint64_t(order)});
}

Term Term::apply(std::string_view operation, const Term& right) const {
    if (isMissing() || right.isMissing()) {
        return isMissing() ? *this : right;
    }
    if (operation == "&&" || operation == "||") {
        return Term({Kind::Logical, kTruthType, {truth(), right.truth()}, std::string(operation)});
    }
    if (operation == ">" || operation == ">=") {
        return right.apply(operation == ">" ? "<" : "<=", *this);
    }
    const bool shifts = operation == "<<" || operation == ">>";
    const NumberType type = shifts ? (*this)->type : commonType((*this)->type, right->type);
    const bool compares = operation == "<" || operation.ends_with('=');
    if (type.isReal() && (shifts || operation.find_first_of("&|^") == 0)) {
        return missing("only gdb can apply " + std::string(operation) + " to these operands");
    }
    Term one = convertedTo(type);
    Term other = right.convertedTo(type);
    if (!type.isReal() && (operation == "/" || operation == "%") && other.integer().value_or(0) <= 0) {
        // The processor faults at 0, and at -1 if the quotient overflows.
        other = other.guardedBy(other.convertedTo(kAddressType).apply("+", word(1)).apply(">", word(1)));
    }
    if (one.integer() && other.integer() && !shifts && operation != "**") {
        return constant(expression::apply(operation, Number::ofInteger(*one.integer(), type),
                                          Number::ofInteger(*other.integer(), type)));
    }
    if ((other.integer() == 0 && (operation == "+" || operation == "-")) ||
        (other.integer() == 1 && operation == "*")) {
        return one;
    }
    return Term({Kind::Binary, compares ? kTruthType : type, {one, other}, std::string(operation)});
}

} // namespace stopline::expression
