#include "replay/seeker/expression/term.h"

#include <algorithm>
#include <bit>

namespace stopline::expression {

namespace {

constexpr NumberType kTruthType{NumberType::Kind::Signed, 4};
constexpr NumberType kAddressType{NumberType::Kind::Unsigned, 8};

} // namespace

Term::Term(Node node) {
    constexpr std::size_t kLargest = 1500;
    for (const Term& operand : node.operands) {
        if (operand.isMissing()) {
            m_node = operand.m_node;
            return;
        }
        node.size += operand->size;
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

Term Term::constant(const Number& value) {
    const auto bits = !value.type.isReal()    ? static_cast<std::uint64_t>(value.integer)
                      : value.type.bytes == 4 ? std::bit_cast<std::uint32_t>(static_cast<float>(value.real))
                                              : std::bit_cast<std::uint64_t>(value.real);
    return Term({.kind = Kind::Constant, .type = value.type, .bits = bits});
}

Term Term::inRegister(unsigned number) {
    return Term({.kind = Kind::Register, .bits = number});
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
    if (!type.isReal()) {
        return own.isReal() ? missing("it converts a real number to an integer") : bitsAs(type);
    }
    if (own.isReal()) {
        return Term({Kind::Convert, type, {*this}});
    }
    // gdb may round twice on the way to a float. That makes no difference below 2^53.
    const Term wide = bitsAs({});
    const Term fits = wide.apply("+", word(own.kind == NumberType::Kind::Signed ? 1LL << 53 : 0))
                          .bitsAs(kAddressType)
                          .apply("<", word(own.kind == NumberType::Kind::Signed ? 1LL << 54 : 1LL << 53));
    return Term({Kind::Convert, type, {own.bytes < 8 ? wide : wide.provided(fits)}});
}

Term Term::truth() const {
    const Node& node = *operator->();
    const bool isTruth = node.kind == Kind::Logical ||
                         (node.kind == Kind::Binary && (node.text == "<" || node.text.ends_with('=')));
    return isTruth ? *this : apply("!=", constant(Number::ofInteger(0, kTruthType)));
}

Term Term::absolute() const {
    const NumberType type = (*this)->type;
    if (type.isReal()) {
        return bitsAs({}).apply("&", word(type.bytes == 4 ? INT32_MAX : INT64_MAX)).bitsAs(type);
    }
    const Term wide = convertedTo({});
    const Term sign = wide.apply(">>", word(63));
    return wide.apply("^", sign).apply("-", sign).convertedTo(type);
}

Term Term::provided(const Term& condition) const {
    return Term({Kind::Checked, (*this)->type, {condition.truth(), *this}});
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
    const bool known =
        shifts ? !type.isReal() && std::uint64_t(right.integer().value_or(-1)) < 8UL * type.bytes
               : compares || (operation.size() == 1 &&
                              std::string_view(type.isReal() ? "+-*/" : "+-*/%&|^").find(operation) !=
                                  std::string_view::npos);
    if (!known) {
        return missing("only gdb can apply " + std::string(operation) + " to these operands");
    }
    Term one = convertedTo(type);
    Term other = right.convertedTo(type);
    if (!type.isReal() && (operation == "/" || operation == "%") && other.integer().value_or(0) <= 0) {
        // The processor faults at 0, and at -1 if the quotient overflows.
        other = other.provided(other.convertedTo(kAddressType).apply("+", word(1)).apply(">", word(1)));
    }
    if (one.integer() && other.integer() && !shifts) {
        return constant(expression::apply(operation, Number::ofInteger(*one.integer(), type),
                                          Number::ofInteger(*other.integer(), type)));
    }
    if ((other.integer() == 0 && (operation == "+" || operation == "-")) ||
        (other.integer() == 1 && operation == "*")) {
        return one;
    }
    return Term({Kind::Binary, compares ? kTruthType : type, {one, other}, std::string(operation)});
}

PlaceTerm PlaceTerm::plus(const Term& offset) const {
    PlaceTerm moved{address.apply("+", offset)};
    const auto distance = offset.integer();
    if (!pieces.empty() && !distance) {
        return {Term::missing("an array is kept in registers")};
    }
    for (const Piece& piece : pieces) {
        moved.pieces.push_back({piece.offset - distance.value_or(0), piece.bytes, piece.value});
    }
    return moved;
}

Term PlaceTerm::load(NumberType type) const {
    const auto first = std::ranges::find(pieces, 0, &Piece::offset);
    return first != pieces.end() && first->bytes >= type.bytes ? first->value.bitsAs(type)
                                                               : address.load(type);
}

} // namespace stopline::expression
