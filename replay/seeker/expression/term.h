// An expression as a tree, from which machine code can be written. See
// resources/docs/internals/conditions.md.
#pragma once

#include "replay/seeker/expression/number.h"

#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace stopline::expression {

/// A term has the value of its expression, or else it fails. It is *missing* if that cannot be
/// guaranteed, and so is every term that is made from it. No function here throws.
class Term {
  public:
    enum class Kind : std::uint8_t {
        Missing,  ///< `text` says why
        Constant, ///< `bits`
        Register, ///< the low 8 bytes of the one with the DWARF number `bits`
        Load,     ///< from the address in the operand
        Bits,     ///< the low bytes of the operand, read as another type
        Convert,
        Binary,  ///< `text` is one of + - * / % & | ^ << >> == != < <=; both operands have one type
        Logical, ///< `text` is && or ||; the operands are 0 or 1
        Checked, ///< the second operand; it fails if the first one is 0
    };
    struct Node {
        Kind kind = Kind::Missing;
        NumberType type = {};
        std::vector<Term> operands = {};
        std::string text = {};
        std::uint64_t bits = 0;
        std::size_t size = 1; ///< of the whole tree
    };
    static constexpr const char* kOptimisedOut = "a value is optimised out";

    Term() = default;
    [[nodiscard]] static Term missing(std::string why);
    [[nodiscard]] static Term constant(const Number& value);
    [[nodiscard]] static Term word(std::int64_t value) { return constant(Number::ofInteger(value)); }
    [[nodiscard]] static Term inRegister(unsigned number);

    [[nodiscard]] const Node* operator->() const;
    [[nodiscard]] bool isMissing() const { return (*this)->kind == Kind::Missing; }
    [[nodiscard]] std::optional<std::int64_t> integer() const;

    [[nodiscard]] Term load(NumberType type) const;
    [[nodiscard]] Term bitsAs(NumberType type) const;
    [[nodiscard]] Term convertedTo(NumberType type) const;
    /// 0 or 1.
    [[nodiscard]] Term truth() const;
    [[nodiscard]] Term absolute() const;
    /// It fails unless `condition` holds.
    [[nodiscard]] Term provided(const Term& condition) const;
    /// With the conversions of C. Also takes > and >=. A shift has the type of its left operand.
    [[nodiscard]] Term apply(std::string_view operation, const Term& right) const;

  private:
    explicit Term(Node node);
    std::shared_ptr<const Node> m_node;
};

/// Where an object is: in memory, or in pieces that are values.
struct PlaceTerm {
    struct Piece {
        std::int64_t offset = 0;
        std::uint64_t bytes = 0;
        Term value;
    };
    Term address; ///< its reason also explains the gaps between pieces
    std::vector<Piece> pieces = {};

    [[nodiscard]] PlaceTerm plus(const Term& offset) const;
    [[nodiscard]] Term load(NumberType type) const;
};

/// A closure that computes a value for the seeker, with the term of the same value.
template <typename Signature, typename Description>
struct Compiled : std::function<Signature> {
    using std::function<Signature>::function;
    Compiled(std::function<Signature> run, Description described)
        : std::function<Signature>(std::move(run)), term(std::move(described)) {}

    Description term = {};
};

} // namespace stopline::expression
