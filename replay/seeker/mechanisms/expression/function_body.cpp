#include "replay/seeker/mechanisms/expression/function_body.h"

#include "gdbmi/source/brackets.h"
#include "gdbmi/source/tokens.h"

#include <algorithm>
#include <map>
#include <optional>

namespace stopline::expression {

namespace {

class BodyReader {
  public:
    using Words = std::span<const std::string>;

    Syntax whole(Words body) {
        const std::optional<Syntax> result = returned(body, {}, nullptr);
        return result && result->kind != Syntax::Kind::Omitted ? *result : throw Unsupported(kDoesMore);
    }

  private:
    static constexpr const char* kDoesMore = "it does more than return an expression";
    using Locals = std::map<std::string, Syntax>;

    /// The statements after a block, with the variables that they see.
    struct Rest {
        Words words;
        const Locals& locals;
        const Rest* outer;
    };

    /// Substitutions and branches can multiply the size of a short text.
    void spend(std::size_t amount) {
        constexpr std::size_t kBudget = 3000;
        m_spent += amount;
        if (m_spent > kBudget) {
            throw Unsupported("it is too long");
        }
    }

    /// The position of the first `wanted` outside brackets, or else the size.
    static std::size_t find(Words words, std::string_view wanted) {
        int depth = 0;
        for (std::size_t i = 0; i < words.size(); ++i) {
            depth += source::depthChange(words[i], "()[]{}");
            if (depth == 0 && words[i] == wanted) {
                return i;
            }
        }
        return words.size();
    }

    /// Takes the tokens before `end` from the front, and drops that token.
    static Words takeUntil(Words& words, std::string_view end) {
        const std::size_t length = find(words, end);
        if (length == words.size()) {
            throw Unsupported(kDoesMore);
        }
        const Words taken = words.first(length);
        words = words.subspan(length + 1);
        return taken;
    }

    static bool skip(Words& words, std::string_view word) {
        const bool found = !words.empty() && words.front() == word;
        words = words.subspan(found ? 1 : 0);
        return found;
    }

    static Words takeCondition(Words& words) {
        skip(words, "constexpr");
        const Words head = !words.empty() && words.front() == "(" ? takeUntil(words, ")") : Words();
        if (words.size() > 1 && words[0] == "[" && words[1] == "[") { // an attribute
            takeUntil(words, "]");
        }
        return head.empty() ? throw Unsupported(kDoesMore) : head.subspan(1);
    }

    Words takeStatement(Words& words) {
        spend(1);
        const Words all = words;
        if (skip(words, "if")) {
            takeCondition(words);
            takeStatement(words);
            if (skip(words, "else")) {
                takeStatement(words);
            }
        } else {
            // The end of a loop is not sought.
            for (const std::string_view loop : {"for", "while", "do", "switch", "try"}) {
                if (skip(words, loop)) {
                    throw Unsupported(kDoesMore);
                }
            }
            takeUntil(words, !words.empty() && words.front() == "{" ? "}" : ";");
        }
        return all.first(all.size() - words.size());
    }

    void count(const Syntax& syntax) {
        spend(1);
        for (const Syntax& operand : syntax.operands) {
            count(operand);
        }
    }

    void substitute(Syntax& syntax, const Locals& locals) {
        if (const auto local = locals.find(syntax.text);
            syntax.kind == Syntax::Kind::Name && local != locals.end()) {
            syntax = local->second;
            count(syntax);
            return;
        }
        for (Syntax& operand : syntax.operands) {
            substitute(operand, locals);
        }
    }

    Syntax expressionOf(Words words, const Locals& locals) {
        spend(words.size());
        std::string text;
        for (const std::string& word : words) {
            text += word + ' ';
        }
        Syntax result;
        try {
            result = parse(text, Dialect::AccessorBody);
        } catch (const Unsupported&) {
            throw Unsupported(kDoesMore);
        }
        substitute(result, locals);
        return result;
    }

    static bool isName(const std::string& word) {
        return !word.empty() && source::isWordCharacter(word[0]) && !source::isDigit(word[0]);
    }

    /// The name of a number's type. It is empty for a variable that has the type of its value.
    static std::string typeIn(Words words) {
        const auto has = [words](std::string_view word) { return std::ranges::contains(words, word); };
        if (words.empty() || !isName(words[0]) || has("throw") ||
            (has("static") && !has("const") && !has("constexpr"))) {
            throw Unsupported(kDoesMore);
        }
        std::string type;
        for (const std::string& word : words) {
            if (!isName(word) && word != "::" && word != "*" && word != "&" && word != "&&") {
                throw Unsupported(kDoesMore);
            }
            if (word != "const" && word != "constexpr" && word != "static") {
                type += (type.empty() || word == "::" || type.ends_with(':') ? "" : " ") + word;
            }
        }
        return has("auto") || has("*") || has("&") || has("&&") ? "" : type;
    }

    /// Returns the values of the declared variables.
    std::vector<Syntax> declare(Words statement, Locals& locals) {
        const auto opening = std::ranges::find_if(
            statement, [](const std::string& word) { return word == "=" || word == "{"; });
        const auto nameAt = std::size_t(std::max<std::ptrdiff_t>(opening - statement.begin() - 1, 0));
        const std::string type = typeIn(statement.first(nameAt));
        std::vector<Syntax> values;
        for (Words rest = statement.subspan(nameAt); !rest.empty(); skip(rest, ",")) {
            const Words one = rest.first(find(rest, ","));
            rest = rest.subspan(one.size());
            const bool isBraced = one.size() > 3 && one[1] == "{" && one.back() == "}";
            if (one.size() < 3 || !isName(one[0]) || (one[1] != "=" && !isBraced)) {
                throw Unsupported(kDoesMore);
            }
            Syntax value = expressionOf(one.subspan(2, one.size() - (isBraced ? 3 : 2)), locals);
            if (!type.empty()) {
                Syntax cast{.kind = Syntax::Kind::Call};
                cast.operands.push_back({.kind = Syntax::Kind::Name, .text = type});
                cast.operands.push_back(std::move(value));
                value = std::move(cast);
            }
            values.push_back(locals[one[0]] = value);
        }
        return values;
    }

    Syntax branch(Words statement, const Locals& locals, const Rest& rest) {
        try {
            return returned(statement, locals, &rest).value_or(Syntax{.kind = Syntax::Kind::Omitted});
        } catch (const Unsupported&) {
            spend(0); // an exhausted budget ends all branches
            return {.kind = Syntax::Kind::Omitted};
        }
    }

    /// `statement` follows the word `if`.
    Syntax conditional(Words statement, const Locals& locals, const Rest& rest) {
        Syntax result{.kind = Syntax::Kind::Conditional};
        const Words condition = takeCondition(statement);
        if (statement.size() == 4 &&
            statement[0] == "__builtin_unreachable") { // this only informs the compiler
            return branch({}, locals, rest);
        }
        result.operands.push_back(expressionOf(condition, locals));
        result.operands.push_back(branch(takeStatement(statement), locals, rest));
        skip(statement, "else");
        result.operands.push_back(branch(statement, locals, rest));
        if (result.operands[1].kind == Syntax::Kind::Omitted &&
            result.operands[2].kind == Syntax::Kind::Omitted) {
            throw Unsupported(kDoesMore);
        }
        return result;
    }

    /// Nothing if the function ends without a value.
    std::optional<Syntax> returned(Words words, Locals locals, const Rest* outer) {
        if (words.empty()) {
            return outer != nullptr ? returned(outer->words, outer->locals, outer->outer) : std::nullopt;
        }
        Words statement = takeStatement(words);
        if (skip(statement, "if")) {
            return conditional(statement, locals, {.words = words, .locals = locals, .outer = outer});
        }
        statement = statement.first(statement.size() - 1);
        if (skip(statement, "{")) {
            const Rest rest{.words = words, .locals = locals, .outer = outer};
            return returned(statement, locals, &rest);
        }
        if (skip(statement, "return")) {
            return expressionOf(statement, locals);
        }
        const bool isIdle = statement.empty() || (statement.size() == 4 && statement[1] == "void");
        std::vector<Syntax> values = isIdle ? std::vector<Syntax>() : declare(statement, locals);
        std::optional<Syntax> result = returned(words, std::move(locals), outer);
        // A value that is never used must still be shown to have no side effects.
        for (std::size_t i = 0; result && i < values.size(); ++i) {
            Syntax both{.kind = Syntax::Kind::Binary, .text = ","};
            both.operands.push_back(std::move(values[i]));
            both.operands.push_back(*std::move(result));
            result = std::move(both);
        }
        return result;
    }

    std::size_t m_spent = 0;
};

} // namespace

Syntax returnedExpression(std::span<const std::string> body) {
    constexpr std::size_t kMostTokens = 400; // this also bounds the recursion
    return body.size() <= kMostTokens ? BodyReader().whole(body) : throw Unsupported("it is too long");
}

} // namespace stopline::expression
