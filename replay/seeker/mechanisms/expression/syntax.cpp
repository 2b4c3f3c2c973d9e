#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <span>
#include <utility>

namespace stopline::expression {

namespace {

struct OperatorSpelling {
    std::string_view written;
    std::string_view meaning;
    int precedence;
};

// A spelling comes before those that are its prefixes.
constexpr OperatorSpelling kCOperators[] = {
    {"||", "||", 1}, {"&&", "&&", 2}, {"==", "==", 4}, {"!=", "!=", 4}, {"<=", "<=", 5},
    {">=", ">=", 5}, {"<", "<", 5},   {">", ">", 5},   {"+", "+", 6},   {"-", "-", 6},
    {"*", "*", 7},   {"/", "/", 7},   {"%", "%", 7}};
constexpr OperatorSpelling kFortranOperators[] = {
    {".or.", "||", 1}, {".and.", "&&", 2}, {".eq.", "==", 4}, {".ne.", "!=", 4}, {".le.", "<=", 4},
    {".ge.", ">=", 4}, {".lt.", "<", 4},   {".gt.", ">", 4},  {"==", "==", 4},   {"/=", "!=", 4},
    {"<=", "<=", 4},   {">=", ">=", 4},    {"<", "<", 4},     {">", ">", 4},     {"+", "+", 6},
    {"-", "-", 6},     {"**", "**", 10},   {"*", "*", 7},     {"/", "/", 7}};
constexpr OperatorSpelling kPythonOperators[] = {
    {"or", "||", 1},  {"and", "&&", 2}, {"==", "==", 4}, {"!=", "!=", 4}, {"<=", "<=", 4}, {">=", ">=", 4},
    {"<", "<", 4},    {">", ">", 4},    {"|", "|", 5},   {"&", "&", 6},   {"+", "+", 7},   {"-", "-", 7},
    {"**", "**", 10}, {"*", "*", 8},    {"//", "//", 8}, {"/", "/", 8},   {"%", "%", 8}};
constexpr OperatorSpelling kBodyOperators[] = {
    {"||", "||", 1}, {"&&", "&&", 2}, {"|", "|", 3},   {"^", "^", 4},   {"&", "&", 5},   {"==", "==", 6},
    {"!=", "!=", 6}, {"<<", "<<", 8}, {">>", ">>", 8}, {"<=", "<=", 7}, {">=", ">=", 7}, {"<", "<", 7},
    {">", ">", 7},   {"+", "+", 9},   {"-", "-", 9},   {"*", "*", 10},  {"/", "/", 10},  {"%", "%", 10}};
constexpr int kBodySignPrecedence = 11;
constexpr int kNotPrecedence = 3;
constexpr int kPythonComparison = 4;
constexpr int kSignPrecedence = 9;

bool isDigit(char c) {
    return c >= '0' && c <= '9';
}

bool isNameCharacter(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

class Parser {
  public:
    Parser(std::string text, Dialect dialect)
        : m_text(std::move(text)), m_fortran(dialect == Dialect::Fortran),
          m_python(dialect == Dialect::Python), m_body(dialect == Dialect::AccessorBody) {
        constexpr std::size_t kLongest = 1000; // this also bounds the recursion
        if (m_text.size() > kLongest) {
            throw Unsupported("the expression is too long");
        }
        for (char& c : m_text) {
            c = m_fortran ? static_cast<char>(std::tolower(static_cast<unsigned char>(c))) : c;
        }
    }

    Syntax whole() {
        Syntax result = binary(0);
        if (!rest().empty()) {
            fail();
        }
        return result;
    }

  private:
    [[noreturn]] void fail() const {
        throw Unsupported(m_at >= m_text.size() ? "it ends too early"
                                                : "it has unknown syntax at `" + m_text.substr(m_at) + "`");
    }

    std::string_view rest() {
        m_at = std::min(m_text.find_first_not_of(" \t", m_at), m_text.size());
        return std::string_view(m_text).substr(m_at);
    }

    /// A word must not be the start of a longer name.
    bool isAt(std::string_view token) {
        const std::string_view text = rest();
        return text.starts_with(token) && !(isNameCharacter(token.back()) && text.size() > token.size() &&
                                            isNameCharacter(text[token.size()]));
    }

    bool accept(std::string_view token) {
        const bool found = isAt(token);
        m_at += found ? token.size() : 0;
        return found;
    }

    void expect(std::string_view token) {
        if (!accept(token)) {
            fail();
        }
    }

    /// C has increments and shifts, which must not be read as two operators.
    void refuseDoubledOperator() {
        for (const std::string_view token : {"++", "--", "<<", ">>"}) {
            if (rest().starts_with(token) && (!m_body || token == "++" || token == "--")) {
                fail();
            }
        }
    }

    static Syntax node(Syntax::Kind kind, std::string_view text, Syntax first) {
        Syntax result{kind, std::string(text)};
        result.operands.push_back(std::move(first));
        return result;
    }

    [[nodiscard]] std::span<const OperatorSpelling> spellings() const {
        if (m_python) {
            return kPythonOperators;
        }
        if (m_body) {
            return kBodyOperators;
        }
        return m_fortran ? std::span<const OperatorSpelling>(kFortranOperators) : kCOperators;
    }

    Syntax binary(int least) {
        const std::span<const OperatorSpelling> operators = spellings();
        int previous = 0;
        for (Syntax left = unary();;) {
            refuseDoubledOperator();
            const auto found = std::ranges::find_if(
                operators, [this](const OperatorSpelling& one) { return isAt(one.written); });
            if (found == operators.end() || found->precedence < least) {
                return m_body && least == 0 && accept("?") ? conditional(std::move(left)) : left;
            }
            if (m_python && previous == kPythonComparison && found->precedence == kPythonComparison) {
                throw Unsupported("comparisons are chained; write (a < b) & (b < c)");
            }
            previous = found->precedence;
            expect(found->written);
            left = node(Syntax::Kind::Binary, found->meaning, std::move(left));
            left.operands.push_back(binary(found->precedence + (found->meaning == "**" ? 0 : 1)));
        }
    }

    Syntax conditional(Syntax condition) {
        Syntax result = node(Syntax::Kind::Conditional, "", std::move(condition));
        result.operands.push_back(binary(0));
        expect(":");
        result.operands.push_back(binary(0));
        return result;
    }

    static Syntax cast(std::string type, Syntax value) {
        Syntax result = node(Syntax::Kind::Call, "", {.kind = Syntax::Kind::Name, .text = std::move(type)});
        result.operands.push_back(std::move(value));
        return result;
    }

    [[nodiscard]] bool isAtWord() { return !rest().empty() && isNameCharacter(rest().front()); }

    /// Reads names such as `unsigned long` or `std::size_t`. The result is empty if there are none.
    std::string typeName() {
        std::string text;
        while (isAtWord() && !isDigit(rest().front())) {
            const std::string word = qualifiedName();
            if (word != "const") {
                text += (text.empty() ? "" : " ") + word;
            }
        }
        return text;
    }

    Syntax unaryInBody() {
        for (const std::string_view sign : {"!", "-", "+", "*", "&", "~"}) {
            if (accept(sign)) {
                return node(Syntax::Kind::Unary, sign, binary(kBodySignPrecedence));
            }
        }
        if (accept("static_cast")) {
            expect("<");
            std::string type = typeName();
            expect(">");
            return cast(std::move(type), primary());
        }
        if (accept("nullptr") || accept("NULL")) {
            return {.kind = Syntax::Kind::Integer};
        }
        const std::size_t start = m_at;
        if (std::string type = accept("(") ? typeName() : "";
            !type.empty() && accept(")") && (isAtWord() || (type.contains(' ') && isAt("(")))) {
            return cast(std::move(type), binary(kBodySignPrecedence));
        }
        m_at = start;
        return postfix(primary());
    }

    Syntax unary() {
        refuseDoubledOperator();
        if (m_body) {
            return unaryInBody();
        }
        if (m_python && accept("not")) {
            return node(Syntax::Kind::Unary, "!", binary(kNotPrecedence));
        }
        if (!m_python && accept(m_fortran ? ".not." : "!")) {
            return node(Syntax::Kind::Unary, "!", binary(m_fortran ? kNotPrecedence : kSignPrecedence));
        }
        for (const std::string_view sign : {"-", "+", "*"}) {
            if (!((m_fortran || m_python) && sign == "*") && accept(sign)) {
                return node(Syntax::Kind::Unary, sign, binary(kSignPrecedence));
            }
        }
        return postfix(primary());
    }

    Syntax postfix(Syntax result) {
        while (true) {
            if (m_fortran ? accept("%") : accept("->") || accept(".")) {
                result = node(Syntax::Kind::Member, name(), std::move(result));
            } else if (!m_fortran && accept("[")) {
                result = node(Syntax::Kind::Index, "", std::move(result));
                do {
                    result.operands.push_back(subscript());
                } while (accept(","));
                expect("]");
            } else if (accept("(")) {
                result = node(Syntax::Kind::Call, "", std::move(result));
                while (!accept(")")) {
                    if (result.operands.size() > 1) {
                        expect(",");
                    }
                    result.operands.push_back(m_fortran ? subscript() : binary(0));
                }
            } else {
                return result;
            }
        }
    }

    /// C++ has `a[::n]`, which is no range.
    bool isAtGlobalName() { return !m_fortran && isAtScope(); }

    /// The colons of `a(i::2)` are no scope.
    bool isAtScope() {
        const std::string_view text = rest();
        return !m_python && text.starts_with("::") && text.size() > 2 && !isDigit(text[2]);
    }

    Syntax subscript() {
        const auto part = [this] {
            return rest().find_first_of(":,)]") == 0 ? Syntax{Syntax::Kind::Omitted} : binary(0);
        };
        Syntax first = rest().starts_with(':') && !isAtGlobalName() ? part() : binary(0);
        if (!accept(":")) {
            return first;
        }
        Syntax range = node(Syntax::Kind::Range, ":", std::move(first));
        range.operands.push_back(part());
        range.operands.push_back(accept(":") ? binary(0) : Syntax{Syntax::Kind::Omitted});
        if (!m_fortran && !m_python && accept("of")) {
            range.operands.push_back(binary(0));
        }
        return range;
    }

    std::string qualifiedName() {
        std::string text = !m_fortran && accept("::") ? "::" : "";
        text += name();
        while (isAtScope()) {
            expect("::");
            text += "::" + name();
        }
        return text;
    }

    std::string name() {
        const std::string_view text = rest();
        const auto length =
            static_cast<std::size_t>(std::ranges::find_if_not(text, isNameCharacter) - text.begin());
        if (length == 0 || isDigit(text.front())) {
            fail();
        }
        m_at += length;
        return std::string(text.substr(0, length));
    }

    Syntax primary() {
        if (accept("(")) {
            Syntax inner = binary(0);
            expect(")");
            inner.parenthesised = true;
            return inner;
        }
        for (const bool truth : {false, true}) {
            if ((m_fortran && accept(truth ? ".true." : ".false.")) ||
                (m_python && accept(truth ? "True" : "False"))) {
                return {Syntax::Kind::Integer, {}, {}, truth ? 1 : 0};
            }
        }
        const std::string_view text = rest();
        if (!text.empty() && (isDigit(text[0]) || (text.size() > 1 && text[0] == '.' && isDigit(text[1])))) {
            return number();
        }
        if (m_python && text.find_first_of("'\"") == 0) {
            return key();
        }
        return {Syntax::Kind::Name, qualifiedName()};
    }

    /// The key of a dictionary is a name in single quotes.
    Syntax key() {
        const std::size_t end = m_text.find(m_text[m_at], m_at + 1);
        if (end == std::string::npos) {
            fail();
        }
        const std::size_t first = std::exchange(m_at, end + 1) + 1;
        return {.kind = Syntax::Kind::Name, .text = '\'' + m_text.substr(first, end - first) + '\''};
    }

    Syntax number() {
        const auto at = [this](std::size_t offset) {
            return m_at + offset < m_text.size() ? m_text[m_at + offset] : '\0';
        };
        std::string digits;
        const auto takeDigits = [&] {
            for (; isDigit(at(0)); ++m_at) {
                digits += at(0);
            }
        };
        const auto exponentAt = [&](std::size_t offset) {
            const char sign = at(offset + 1);
            return (at(offset) == 'e' || at(offset) == 'E' || (m_fortran && at(offset) == 'd')) &&
                   (isDigit(sign) || sign == '-' || sign == '+');
        };
        takeDigits();
        const std::size_t integerDigits = digits.size();
        if (at(0) == '.' && (isDigit(at(1)) || !isNameCharacter(at(1)) || exponentAt(1))) { // not 1.eq.2
            digits += m_text[m_at++];
            takeDigits();
        }
        const bool isDouble = !m_fortran || at(0) == 'd';
        if (exponentAt(0)) {
            digits += {'e', at(1)};
            m_at += 2;
            takeDigits();
        }
        Syntax result{digits.size() == integerDigits ? Syntax::Kind::Integer : Syntax::Kind::Real};
        result.isDefaultReal = result.kind == Syntax::Kind::Real && !isDouble;
        const char* end = digits.data() + digits.size();
        const auto parsed = result.kind == Syntax::Kind::Integer
                                ? std::from_chars(digits.data(), end, result.integer)
                                : std::from_chars(digits.data(), end, result.real);
        const bool octal =
            !m_fortran && result.kind == Syntax::Kind::Integer && digits.size() > 1 && digits[0] == '0';
        if (parsed.ec != std::errc() || parsed.ptr != end || (isNameCharacter(at(0)) && !m_body) || octal) {
            fail();
        }
        return isNameCharacter(at(0)) ? withSuffix(std::move(result)) : result;
    }

    Syntax withSuffix(Syntax literal) {
        std::string suffix = name();
        std::ranges::transform(suffix, suffix.begin(), [](unsigned char c) { return char(std::tolower(c)); });
        if (literal.kind == Syntax::Kind::Real && suffix == "f") {
            return cast("float", std::move(literal));
        }
        if (literal.kind == Syntax::Kind::Real || suffix.find_first_not_of("ulz") != std::string::npos) {
            fail();
        }
        const bool isLong = suffix != "u" || literal.integer > UINT32_MAX;
        return cast(std::string(suffix.contains('u') ? "unsigned " : "") + (isLong ? "long" : "int"),
                    std::move(literal));
    }

    std::string m_text;
    bool m_fortran;
    bool m_python;
    bool m_body;
    std::size_t m_at = 0;
};

} // namespace

Syntax parse(const std::string& text, Dialect dialect) {
    return Parser(text, dialect).whole();
}

bool hasRange(const Syntax& syntax) {
    return syntax.kind == Syntax::Kind::Range || std::ranges::any_of(syntax.operands, hasRange);
}

} // namespace stopline::expression
