#include "replay/seeker/names/block_extent.h"

#include <algorithm>

namespace stopline::names {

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
        braces += text == "{" ? 1 : text == "}" ? -1 : 0;
        parentheses += text == "(" ? 1 : text == ")" ? -1 : 0;
        const bool endsBody = parentheses < 0 && braces == 0 && (text == ";" || text == "}") &&
                              (token + 1 == tokens.end() || token[1].text != "else");
        if (braces < 0 || endsBody) {
            return token->line;
        }
    }
    return std::nullopt;
}

} // namespace stopline::names
