// The one representation of expressions and locations. A term is interpreted, or written as machine code. See
// resources/docs/internals/expressions.md.
#pragma once

#include "replay/seeker/mechanisms/expression/number.h"
#include "replay/seeker/mechanisms/expression/thread_view.h"

#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace stopline::expression {

/// A term has the value of its expression, or else it fails. It is *missing* if that cannot be guaranteed,
/// and so is every term that is made from it. Making a term never throws. Terms are immutable values whose
/// copies share their nodes.
class Term {
  public:
    enum class Kind : std::uint8_t {
        Missing,  ///< `text` says why
        Constant, ///< `bits`
        Register, ///< the low 8 bytes of the one with the DWARF number `bits`
        Load,     ///< from the address in the operand
        Bits,     ///< the low bytes of the operand, read as another type
        Convert,
        Binary,   ///< `text` is one of + - * / % ** & | ^ << >> == != < <=; both operands have one type
        Logical,  ///< `text` is && or ||; the operands are 0 or 1
        Checked,  ///< the second operand; it fails for the reason `text` if the first one is 0
        Guarded,  ///< as Checked, but only machine code needs the check
        Fallback, ///< the second operand if the first one fails; machine code just fails
        // There is no machine code for the following kinds.
        Failure,   ///< `text` says why
        UpperHalf, ///< as Register, for the next 8 bytes of a vector register
        AtEntry,   ///< the operand, when the function was entered
        Select,    ///< the second operand if the first one is not 0, or else the third
        Root,      ///< the square root
        Counter,   ///< ThreadView::counters[bits]
        Position,  ///< in dimension `bits` of the innermost Reduction, from 0
        Reduction, ///< `text` is a Fortran intrinsic, and `bits` an Order; the operands are an element and
                   ///< the extents
        Input,     ///< gdb's helpers supply it: `text` is "object", "frame", or "variable" with the id `bits`
    };
    /// Says which dimension of an array varies fastest.
    enum class Order : std::uint8_t { FirstFastest, LastFastest };
    /// Gets the Number::bits() of some consecutive elements.
    using ElementVisitor = std::function<void(std::span<const std::uint64_t>)>;
    struct Node {
        Kind kind = Kind::Missing;
        NumberType type = {};
        std::vector<Term> operands = {};
        std::string text = {};
        std::uint64_t bits = 0;
        std::string whyInterpreted = {}; ///< empty if machine code can be written for the whole tree
        std::size_t size = 1;            ///< of the whole tree
        bool varies = false;             ///< it depends on a Position
    };

    Term() = default;
    [[nodiscard]] static Term missing(std::string why);
    [[nodiscard]] static Term failure(std::string why);
    [[nodiscard]] static Term optimisedOut() { return failure("optimised out"); }
    [[nodiscard]] static Term constant(const Number& value);
    [[nodiscard]] static Term word(std::int64_t value) { return constant(Number::ofInteger(value)); }
    [[nodiscard]] static Term inRegister(unsigned number) { return leaf(Kind::Register, number); }
    /// A word of a kind that has no operands.
    [[nodiscard]] static Term leaf(Kind kind, std::uint64_t bits, std::string text = {});

    [[nodiscard]] const Node* operator->() const;
    [[nodiscard]] bool isMissing() const { return (*this)->kind == Kind::Missing; }
    [[nodiscard]] bool alwaysFails() const { return (*this)->kind == Kind::Failure; }
    [[nodiscard]] std::optional<std::int64_t> integer() const;

    /// Interprets it. This does not use libdw, so it may run on any thread. Throws NoValue.
    [[nodiscard]] Number operator()(const ThreadView& thread) const;
    /// Interprets it at each Position within the extents. Throws NoValue.
    void forEachElement(const ThreadView& thread, std::span<const Term> extents, Order order,
                        const ElementVisitor& visit) const;
    /// Returns this term, or a missing one if there is no machine code for it.
    [[nodiscard]] Term forMachineCode() const;

    [[nodiscard]] Term load(NumberType type) const;
    [[nodiscard]] Term bitsAs(NumberType type) const;
    [[nodiscard]] Term convertedTo(NumberType type) const;
    /// The result has the value 0 or 1.
    [[nodiscard]] Term truth() const;
    [[nodiscard]] Term negated() const;
    [[nodiscard]] Term absolute() const;
    [[nodiscard]] Term root() const;
    [[nodiscard]] Term atEntry() const;
    /// It fails with `otherwise` unless `condition` holds.
    [[nodiscard]] Term provided(const Term& condition, std::string otherwise) const;
    [[nodiscard]] Term orElse(const Term& fallback) const;
    /// This term is the condition.
    [[nodiscard]] Term select(const Term& ifTrue, const Term& ifFalse) const;
    /// `intrinsic` is maxval, minval, sum or any.
    [[nodiscard]] Term reduced(const std::string& intrinsic, const std::vector<Term>& extents,
                               Order order) const;
    /// With the conversions of C. Also takes > and >=. A shift has the type of its left operand.
    [[nodiscard]] Term apply(std::string_view operation, const Term& right) const;

  private:
    explicit Term(Node node);
    [[nodiscard]] Term guardedBy(const Term& condition) const;

    std::shared_ptr<const Node> m_node;
};

} // namespace stopline::expression
