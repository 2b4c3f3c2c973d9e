#include "gdbmi/source/source_file.h"

#include "gdbmi/source/input_text.h"
#include "gdbmi/source/kept_sources.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

namespace stopline::source {

namespace {

constexpr std::array kFixedExtensions{".f", ".for", ".ftn", ".f77", ".fpp"};
constexpr std::array kFreeExtensions{".f90", ".f95", ".f03", ".f08", ".f18", ".fypp", ".cuf"};

bool hasExtension(std::string_view path, std::span<const char* const> extensions) {
    return std::ranges::any_of(extensions,
                               [name = lowerCase(path)](const char* one) { return name.ends_with(one); });
}

template <typename Spell>
std::string joined(const Statement& statement, Spell spell) {
    std::string text;
    for (const Token& token : statement.tokens) {
        if (token.inDirective == statement.isDirective()) {
            text.append(token.isSpaced && !text.empty() ? " " : "").append(spell(token));
        }
    }
    std::ranges::replace_if(text, isBlank, ' ');
    return text;
}

bool joins(const Statement& earlier, const Statement& later) {
    return later.firstLine() <= earlier.lastLine() || (later.tokens.front().inHead && !earlier.isDirective());
}

} // namespace

bool isFortranFile(std::string_view path) {
    return hasExtension(path, kFixedExtensions) || hasExtension(path, kFreeExtensions);
}

Form formOf(std::string_view path, std::string_view text, bool isFortran) {
    if (!isFortran && !isFortranFile(path)) {
        return Form::C;
    }
    return hasExtension(path, kFreeExtensions) || needsFreeForm(text) ? Form::FreeFortran
                                                                      : Form::FixedFortran;
}

std::string readText(const std::string& path) {
    constexpr std::uintmax_t kMostBytes = 16 << 20;
    std::error_code error;
    const std::string file = keptPathOf(path);
    const std::uintmax_t bytes = std::filesystem::file_size(file, error);
    std::string text(error || bytes > kMostBytes ? 0 : bytes, '\0');
    if (!text.empty() && !std::ifstream(file, std::ios::binary).read(text.data(), std::ssize(text))) {
        text.clear();
    }
    return text;
}

bool Statement::isConditional() const {
    return !isDirective() && std::ranges::any_of(tokens, &Token::inDirective);
}

std::string Statement::text() const {
    return joined(*this, [](const Token& token) { return token.text; });
}

std::string Statement::code() const {
    return joined(*this, [this](const Token& token) {
        if (token.isLiteral) {
            return std::string("\"\"");
        }
        return ignoresCase ? lowerCase(token.text) : token.text;
    });
}

std::string Statement::key() const {
    std::string key;
    for (const Token& token : tokens) {
        key += ignoresCase && !token.isLiteral ? lowerCase(token.text) : token.text;
    }
    return key;
}

SourceFile::SourceFile(std::string_view text, Form form)
    : m_form(form), m_tokens(form == Form::C ? scanC(text) : scanFortran(text, form)) {}

std::vector<Statement> SourceFile::statements() const& {
    std::vector<Statement> all;
    for (const Token& token : m_tokens) {
        if (token.starts || all.empty()) {
            all.push_back({{&token, 1}, m_form != Form::C});
            continue;
        }
        while (!token.inDirective && all.size() > 1 && all.back().isDirective()) {
            all.pop_back(); // it has turned out to lie inside a statement
        }
        all.back().tokens = {all.back().tokens.data(), &token + 1};
    }
    return all;
}

std::vector<Statement> SourceFile::statementsByLine() const& {
    std::vector<Statement> all;
    for (const Statement& one : statements()) {
        if (all.empty() || !joins(all.back(), one)) {
            all.push_back(one);
        } else {
            all.back().tokens = {all.back().tokens.data(), &one.tokens.back() + 1};
        }
    }
    return all;
}

std::string SourceFile::listing() const {
    std::string text;
    const Statement* earlier = nullptr;
    int joinedLine = 0;
    const std::vector<Statement> all = statements();
    for (const Statement& one : all) {
        joinedLine = earlier != nullptr && joins(*earlier, one) ? joinedLine : one.firstLine();
        earlier = &one;
        for (const int number : {one.firstLine(), one.lastLine(), one.tokens.back().column, joinedLine}) {
            text.append(std::to_string(number)).append("\t");
        }
        text.append(one.tokens.front().isSpaced ? " " : "").append(one.text()).append("\t");
        text.append(one.isDirective() ? "" : one.code()).append("\n");
    }
    return text;
}

} // namespace stopline::source
