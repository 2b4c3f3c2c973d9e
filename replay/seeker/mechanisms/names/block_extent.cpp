#include "replay/seeker/mechanisms/names/block_extent.h"

#include "gdbmi/source/brackets.h"

#include <algorithm>

namespace stopline::names {

namespace {

/// The token of the name if the tokens begin with its static declaration, and otherwise null.
const source::Token* staticDeclarator(std::span<const source::Token> tokens, std::string_view name) {
    int depth = 0;
    bool inInitialiser = false;
    for (std::size_t i = 1; tokens[0].text == "static" && i + 1 < tokens.size() && tokens[i].text != ";";
         ++i) {
        const std::string& text = tokens[i].text;
        if (depth == 0 && !inInitialiser && text == name && tokens[i + 1].text.find_first_of("=;,[{") == 0) {
            return &tokens[i];
        }
        depth += source::depthChange(text.substr(0, 1), "()[]{}");
        inInitialiser = depth == 0 && (text == "=" || text == ",") ? text == "=" : inInitialiser;
        if (depth < 0 || (depth == 0 && text == "}" && tokens[i + 1].text != ",")) {
            // as in schedule(static), or after a function's body
            break;
        }
    }
    return nullptr;
}

} // namespace

bool declaresStaticAt(std::span<const source::Token> tokens, int line, std::string_view name) {
    for (; !tokens.empty() && tokens[0].line <= line; tokens = tokens.subspan(1)) {
        if (const source::Token* found = staticDeclarator(tokens, name);
            found != nullptr && found->line == line) {
            return true;
        }
    }
    return false;
}

bool hasStaticMember(std::span<const source::Token> tokens, int line, std::string_view name) {
    for (int depth = 0; !tokens.empty(); tokens = tokens.subspan(1)) {
        if (tokens[0].line < line || tokens[0].inDirective) {
            continue;
        }
        if (depth == 1 && staticDeclarator(tokens, name) != nullptr) {
            return true;
        }
        depth += int(tokens[0].text == "{");
        if (tokens[0].text == "}" && --depth <= 0) {
            break;
        }
    }
    return false;
}

std::optional<int> lastLineOfScope(std::span<const source::Token> tokens, int line, std::string_view name) {
    int braces = 0;
    int parentheses = 0; // negative after the head of a loop or condition that declares the variable
    for (auto token = std::ranges::find_if(
             tokens, [&](const source::Token& one) { return one.line == line && one.text == name; });
         token != tokens.end(); ++token) {
        const std::string& text = token->text;
        if (token->inDirective) {
            if (text == "else" || text == "elif") {
                break;
            }
            continue;
        }
        braces += source::depthChange(text, "{}");
        parentheses += source::depthChange(text, "()");
        const bool endsBody = parentheses < 0 && braces == 0 && (text == ";" || text == "}") &&
                              (token + 1 == tokens.end() || token[1].text != "else");
        if (braces < 0 || endsBody) {
            return token->line;
        }
    }
    return std::nullopt;
}

} // namespace stopline::names
