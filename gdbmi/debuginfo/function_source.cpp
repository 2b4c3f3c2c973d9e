#include "gdbmi/debuginfo/function_source.h"

#include "gdbmi/source/brackets.h"
#include "gdbmi/source/source_file.h"

#include <algorithm>
#include <span>

namespace stopline::debuginfo {

namespace {

using source::isWordCharacter;
using Words = std::span<const std::string>;

constexpr std::size_t kMostFunctionTokens = 400;

bool isOneOf(std::string_view word, std::initializer_list<std::string_view> choices) {
    return std::ranges::find(choices, word) != choices.end();
}

bool isIdentifier(const std::string& word) {
    return !word.empty() && isWordCharacter(word[0]) && !source::isDigit(word[0]);
}

/// The position of the bracket that closes the one at `opening`, or else the size.
std::size_t closingOf(Words words, std::size_t opening) {
    int depth = 0;
    for (std::size_t i = opening; i < words.size(); ++i) {
        depth += source::depthChange(words[i], "()[]{}");
        if (depth == 0) {
            return i;
        }
    }
    return words.size();
}

FunctionText::Tokens parameterNames(Words list) {
    FunctionText::Tokens names;
    if (list.empty() || (list.size() == 1 && list[0] == "void")) {
        return names;
    }
    names.emplace_back();
    int angles = 0;
    bool hasType = false;
    bool inDefault = false;
    for (std::size_t i = 0; i < list.size(); i = closingOf(list, i) + 1) {
        const std::string& word = list[i];
        angles += word == ">>" ? -2 : source::depthChange(word, "<>");
        inDefault = inDefault || word == "=";
        if (angles == 0 && word == ",") {
            names.emplace_back();
            hasType = inDefault = false;
        } else if (angles == 0 && !inDefault && isIdentifier(word) &&
                   !isOneOf(word,
                            {"const", "volatile", "struct", "restrict", "__restrict", "__restrict__"})) {
            const bool isType =
                !hasType || list[i - 1] == "::" || isOneOf(word, {"int", "long", "short", "char", "double"});
            names.back() = isType ? "" : word;
            hasType = true;
        }
    }
    return names;
}

std::string_view withoutTemplateArguments(std::string_view name) {
    const bool mayHaveAngle =
        name.starts_with("operator") && !name.starts_with("operator()") && !name.starts_with("operator[]");
    return mayHaveAngle ? name : name.substr(0, name.find('<'));
}

bool isAssertion(Words statement) {
    const std::string& first = statement.front();
    return statement.size() > 2 && statement[1] == "(" && closingOf(statement, 1) + 1 == statement.size() &&
           (first.find("assert") != std::string::npos || first.find("ASSERT") != std::string::npos ||
            first.starts_with("__glibcxx_requires_"));
}

FunctionText::Tokens withoutAssertions(Words body) {
    FunctionText::Tokens kept;
    for (std::size_t i = 0; i < body.size(); ++i) {
        const std::size_t end = isIdentifier(body[i]) ? closingOf(body, i + 1) + 1 : body.size();
        const bool starts = kept.empty() || isOneOf(kept.back(), {";", "{", "}"});
        if (starts && end < body.size() && body[end] == ";" && isAssertion(body.subspan(i, end - i))) {
            i = end;
        } else {
            kept.push_back(body[i]);
        }
    }
    return kept;
}

void addStatements(Words body, FunctionText& function) {
    FunctionText::Tokens statement;
    for (std::size_t i = 0; i < body.size(); ++i) {
        const std::string& word = body[i];
        if (word == "if" && i + 2 < body.size() && closingOf(body, i + 1) < body.size() &&
            std::ranges::count(body.subspan(i, closingOf(body, i + 1) - i), "this") != 0) {
            i = closingOf(body, i + 1); // the test for an assignment to itself
            function.branches = true;
        } else if (!isOneOf(word, {";", "{", "}"})) {
            function.branches = function.branches || isOneOf(word, {"if", "for", "while", "switch"});
            statement.push_back(word);
        } else {
            function.branches = function.branches || word != ";";
            if (!statement.empty() && !isAssertion(statement)) {
                function.statements.push_back(statement);
            }
            statement.clear();
        }
    }
}

/// A constant, or a variable with members and subscripts. Only the subscripts may compute.
bool isPath(Words words) {
    bool afterName = false;
    for (std::size_t i = 0; i < words.size(); ++i) {
        const std::string& word = words[i];
        if (word == "[") {
            i = closingOf(words, i);
        } else if (isWordCharacter(word[0]) ? afterName
                                            : !isOneOf(word, {".", "->", "::", ")"}) &&
                                                  (afterName || !isOneOf(word, {"(", "*", "&"}))) {
            return false;
        }
        afterName = isWordCharacter(word[0]) || word == "[" || word == ")";
    }
    return true;
}

} // namespace

FunctionText::Tokens FunctionText::returned() const {
    return !branches && statements.size() == 1 && statements[0][0] == "return"
               ? Tokens(statements[0].begin() + 1, statements[0].end())
               : Tokens();
}

bool FunctionText::isAccessor() const {
    const std::string_view sign = name.starts_with("operator") ? std::string_view(name).substr(8) : "";
    const auto handsOn = [&](Words statement) {
        if (statement[0] == "return") {
            return isPath(statement.subspan(1));
        }
        const auto assignment = std::ranges::find_if(statement, [sign](const std::string& word) {
            return word == "=" || (word == sign && isOneOf(sign, {"+=", "-=", "*=", "/="}));
        });
        const Words value(assignment == statement.end() ? assignment : assignment + 1, statement.end());
        const auto root = std::ranges::find_if(value, isIdentifier);
        return root != value.end() && std::ranges::count(parameters, *root) != 0 && isPath(value) &&
               isPath({statement.begin(), assignment});
    };
    // The call operator of a kernel is the user's statement, however short it is.
    return (sign != "()" || !returned().empty()) && std::ranges::all_of(statements, handsOn) &&
           std::ranges::all_of(initialisers, [](const Tokens& value) { return isPath(value); });
}

FunctionSource FunctionSource::read(const std::string& path) {
    return FunctionSource(source::readText(path));
}

FunctionSource::FunctionSource(std::string_view text) {
    for (source::Token& token : source::scanC(text)) {
        if (!token.inDirective || token.starts) {
            token.text.resize(token.isLiteral ? 1 : token.text.size());
            m_tokens.push_back({std::move(token.text), token.line, token.column});
        }
    }
}

std::optional<std::size_t> FunctionSource::findHead(int line, int column, std::string_view name) const {
    constexpr std::size_t kLongestName = 3; // in tokens: operator ( )
    std::vector<std::size_t> heads;
    auto first = static_cast<std::size_t>(std::ranges::lower_bound(m_tokens, line, {}, &Token::line) -
                                          m_tokens.begin());
    for (; first < m_tokens.size() && m_tokens[first].line == line; ++first) {
        std::string spelled;
        for (std::size_t end = first + 1; end <= first + kLongestName && end < m_tokens.size(); ++end) {
            spelled += m_tokens[end - 1].text;
            if (spelled != name || m_tokens[end].text != "(") {
                continue;
            }
            if (m_tokens[first].column == column) {
                return end;
            }
            heads.push_back(end);
        }
    }
    return heads.size() == 1 ? std::optional(heads.front()) : std::nullopt;
}

FunctionText::Tokens FunctionSource::tokensFrom(std::size_t head) const {
    FunctionText::Tokens own;
    for (std::size_t i = head;
         i < m_tokens.size() && own.size() < kMostFunctionTokens && m_tokens[i].text != "#"; ++i) {
        own.push_back(m_tokens[i].text);
    }
    return own;
}

std::vector<FunctionText::Tokens> FunctionSource::defaultsAt(int line, int column,
                                                             std::string_view name) const {
    const auto head = findHead(line, column, withoutTemplateArguments(name));
    const FunctionText::Tokens own = head ? tokensFrom(*head) : FunctionText::Tokens();
    const std::size_t end = closingOf(own, 0);
    std::vector<FunctionText::Tokens> defaults;
    bool inDefault = false;
    for (std::size_t i = 1; end < own.size() && i < end; i = closingOf(own, i) + 1) {
        inDefault = inDefault && own[i] != ",";
        if (inDefault) {
            defaults.back().append_range(Words(own).subspan(i, closingOf(own, i) + 1 - i));
        } else if (own[i] == "=") {
            defaults.emplace_back();
            inDefault = true;
        }
    }
    return defaults;
}

std::optional<FunctionText> FunctionSource::functionAt(int line, int column, std::string_view name) const {
    name = withoutTemplateArguments(name);
    const auto head = findHead(line, column, name);
    if (!head) {
        return std::nullopt;
    }
    const FunctionText::Tokens own = tokensFrom(*head);
    const Words words(own);
    FunctionText function{std::string(name), line};
    bool inList = false;
    for (std::size_t i = 0, end = 0; i < words.size() && words[i] != ";"; i = end + 1) {
        if (end = closingOf(words, i); end == words.size()) {
            break;
        }
        inList = inList || words[i] == ":";
        const Words inner = end > i ? words.subspan(i + 1, end - i - 1) : Words();
        if (i == 0) {
            function.parameters = parameterNames(inner);
        } else if (words[i] == "{" && (!inList || isOneOf(words[i - 1], {")", "}"}))) {
            addStatements(inner, function);
            function.body = withoutAssertions(inner);
            function.lastLine = m_tokens[*head + end].line;
            return function;
        } else if (inList && end > i) {
            function.initialisers.emplace_back(inner.begin(), inner.end());
        }
    }
    return std::nullopt;
}

const FunctionSource& FunctionSources::of(const std::string& path) {
    const auto known = m_files.find(path);
    return (known != m_files.end() ? known : m_files.emplace(path, FunctionSource::read(path)).first)->second;
}

} // namespace stopline::debuginfo
