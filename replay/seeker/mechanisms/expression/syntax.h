// The part of the expression syntax of C, C++, Fortran and Python that the seeker evaluates by itself.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

namespace stopline::expression {

/// The expression is beyond this evaluator, or wrong. gdb decides which.
struct Unsupported : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// The scope has no variable of a name in the expression, so another frame may suit it.
struct UnknownName : Unsupported {
    using Unsupported::Unsupported;
};

/// AccessorBody is the C++ in a function of the program. It adds casts, ?:, & and the operators on bits.
enum class Dialect : std::uint8_t { C, Fortran, Python, AccessorBody };

struct Syntax {
    enum class Kind : std::uint8_t {
        Integer,
        Real,
        Name,  ///< with its scopes, as in a::b
        Unary, ///< For Unary and Binary, `text` is the operator in its C spelling.
        Binary,
        Member,  ///< `text` of the only operand, which may be a pointer
        Index,   ///< a[i] or a[i, j]
        Call,    ///< f(x, y), a cast to the type f, or an element of a Fortran array; the first operand is f
        Range,   ///< FROM:TO:STEP among subscripts. Only in Fortran does it include TO.
        Omitted, ///< one of those three, or a branch of a Conditional that has no value
        Conditional, ///< The operands are a condition and two branches.
    };
    Kind kind = Kind::Name;
    std::string text = {};
    std::vector<Syntax> operands = {};
    std::int64_t integer = 0;
    double real = 0;
    bool parenthesised = false;
    bool isDefaultReal = false; ///< a literal of Fortran without the exponent d
};

/// Fortran names come out in lower case. Throws Unsupported.
[[nodiscard]] Syntax parse(const std::string& text, Dialect dialect);
[[nodiscard]] inline Syntax parse(const std::string& text, bool fortran) {
    return parse(text, fortran ? Dialect::Fortran : Dialect::C);
}

[[nodiscard]] bool hasRange(const Syntax& syntax);

} // namespace stopline::expression
