#include "gdbmi/debuginfo/fortran_source.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <utility>

namespace stopline::debuginfo {

namespace {

std::string lowerExtension(std::string_view path) {
    std::string extension(path.substr(std::min(path.size(), path.rfind('.'))));
    std::ranges::transform(extension, extension.begin(),
                           [](unsigned char c) { return char(std::tolower(c)); });
    return extension;
}

bool isFixedForm(std::string_view path) {
    const std::string extension = lowerExtension(path);
    return extension == ".f" || extension == ".for" || extension == ".ftn" || extension == ".f77";
}

/// `quote` is that of the string which is open, or 0.
std::string significantPart(std::string_view line, char& quote) {
    std::string text;
    const std::size_t last = line.find_last_not_of(" \t\r");
    for (std::size_t i = 0; i < line.size() && (quote != 0 || line[i] != '!'); ++i) {
        const char letter = line[i];
        if (letter == quote || (quote == 0 && (letter == '"' || letter == '\''))) {
            quote = quote == 0 ? letter : '\0';
            text += '"';
        } else if (quote == 0 ? std::isspace(static_cast<unsigned char>(letter)) == 0
                              : letter == '&' && i == last) {
            text += char(std::tolower(static_cast<unsigned char>(letter)));
        }
    }
    return text;
}

/// The position after "callNAME", or npos.
std::size_t endOfCall(const std::string& text, std::string_view name) {
    const std::string call = "call" + std::string(name);
    for (std::size_t at = text.find(call); at != std::string::npos; at = text.find(call, at + 1)) {
        if (const std::size_t end = at + call.size();
            end == text.size() || text[end] == '(' || text[end] == ';') {
            return end;
        }
    }
    return std::string::npos;
}

bool endsProcedure(const std::string& text) {
    return text == "end" || text == "contains" || text.starts_with("endsubroutine") ||
           text.starts_with("endfunction") || text.starts_with("endprogram") ||
           text.starts_with("endprocedure");
}

bool isInName(char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_';
}

/// Whether the name occurs whole, after the position `from`.
bool hasName(std::string_view text, std::string_view name, std::size_t from = 0) {
    for (std::size_t at = text.find(name, from); at != std::string_view::npos; at = text.find(name, at + 1)) {
        const std::size_t end = at + name.size();
        if ((at == 0 || !isInName(text[at - 1])) && (end == text.size() || !isInName(text[end]))) {
            return true;
        }
    }
    return false;
}

/// The position of the last "=" outside of parentheses, or npos.
std::size_t assignmentSign(std::string_view text) {
    std::size_t sign = std::string_view::npos;
    int depth = 0;
    for (std::size_t i = 1; i + 1 < text.size(); ++i) {
        depth += text[i] == '(' ? 1 : text[i] == ')' ? -1 : 0;
        const bool alone = std::string_view("=<>/").find(text[i - 1]) == std::string_view::npos &&
                           text[i + 1] != '=' && text[i + 1] != '>';
        sign = depth == 0 && text[i] == '=' && alone ? i : sign;
    }
    return sign;
}

/// Empty unless it is a DO statement with a counter. It may have a label, and a name.
std::string_view counterOf(std::string_view text) {
    const std::size_t sign = text.find('=');
    if (sign == std::string_view::npos || text.find(',', sign) == std::string_view::npos) {
        return {};
    }
    text = text.substr(0, sign);
    text.remove_prefix(text.find(':') + 1);
    text.remove_prefix(std::min(text.size(), text.find_first_not_of("0123456789")));
    return text.starts_with("do")
               ? text.substr(std::min(text.size(), text.find_first_not_of("0123456789,", 2)))
               : std::string_view();
}

} // namespace

bool FortranSource::isFortranFile(std::string_view path) {
    const std::string extension = lowerExtension(path);
    return isFixedForm(path) || extension == ".f90" || extension == ".f95" || extension == ".f03" ||
           extension == ".f08";
}

FortranSource FortranSource::read(const std::string& path) {
    constexpr std::uintmax_t kMostBytes = 16 << 20;
    std::error_code error;
    const std::uintmax_t bytes = std::filesystem::file_size(path, error);
    std::string text(error || bytes > kMostBytes ? 0 : bytes, '\0');
    if (!text.empty()) {
        std::ifstream(path, std::ios::binary).read(text.data(), std::ssize(text));
    }
    return {text, isFixedForm(path)};
}

FortranSource::FortranSource(std::string_view text, bool fixedForm) {
    constexpr std::size_t kMarkColumn = 5;
    bool continued = false;
    bool directive = false;
    char quote = 0;
    for (int number = 1; !text.empty(); ++number) {
        std::string_view line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(text.size(), line.size() + 1));
        const std::size_t first = line.find_first_not_of(" \t\r");
        const bool marked =
            fixedForm && first != std::string_view::npos &&
            (line[0] == '\t' ? first == 1 && std::isdigit(static_cast<unsigned char>(line[1])) != 0
                             : first == kMarkColumn && line[first] != '0');
        if (!marked && (first == std::string_view::npos || line[first] == '!' || line[first] == '#' ||
                        (fixedForm && std::string_view("cC*").find(line[0]) != std::string_view::npos))) {
            directive = directive || (first != std::string_view::npos && line[first] == '#');
            continue;
        }
        if ((continued || marked) && !m_statements.empty()) {
            line.remove_prefix(marked || line[first] == '&' ? first + 1 : 0);
            m_statements.back().conditional |= directive;
        } else {
            m_statements.push_back({number, number, {}, false});
            quote = 0;
        }
        Statement& statement = m_statements.back();
        statement.lastLine = number;
        statement.text += significantPart(line, quote);
        continued = statement.text.ends_with('&');
        statement.text.resize(statement.text.size() - (continued ? 1 : 0));
        directive = false;
    }
}

std::vector<FortranSource::Statement>::const_iterator FortranSource::statementFrom(int line) const {
    return std::ranges::lower_bound(m_statements, line, {}, &Statement::lastLine);
}

std::vector<int> FortranSource::callsFrom(int line, std::string_view name) const {
    std::vector<int> lines;
    int interfaces = 0;
    for (auto one = statementFrom(line);
         one != m_statements.end() && (interfaces > 0 || !endsProcedure(one->text)); ++one) {
        const bool opens = one->text.starts_with("interface") || one->text == "abstractinterface";
        interfaces += one->text.starts_with("endinterface")               ? -1
                      : opens && one->text.find('=') == std::string::npos ? 1
                                                                          : 0;
        if (endOfCall(one->text, name) != std::string::npos) {
            lines.push_back(one->firstLine);
        }
    }
    return lines;
}

bool FortranSource::mentions(int line, std::string_view name) const {
    const auto one = statementFrom(line);
    return one != m_statements.end() && one->firstLine <= line && one->text.find(name) != std::string::npos;
}

std::optional<int> FortranSource::argumentCount(int line, std::string_view name) const {
    const auto one = statementFrom(line);
    const std::size_t start =
        mentions(line, name) && !one->conditional ? endOfCall(one->text, name) : std::string::npos;
    if (start == std::string::npos) {
        return std::nullopt;
    }
    const std::string_view list = std::string_view(one->text).substr(start);
    if (!list.starts_with('(') || list.starts_with("()")) {
        return 0;
    }
    int count = 1;
    int depth = 0;
    for (const char letter : list) {
        depth += letter == '(' || letter == '[' ? 1 : letter == ')' || letter == ']' ? -1 : 0;
        count += letter == ',' && depth == 1 ? 1 : 0;
        if (depth == 0) {
            return count;
        }
    }
    return std::nullopt;
}

bool FortranSource::isScalarAssignment(int line) const {
    const auto one = statementFrom(line);
    if (one == m_statements.end() || one->firstLine > line) {
        return false;
    }
    const std::string& text = one->text;
    const std::size_t sign = assignmentSign(text);
    const auto isCalled = [&text](const char* name) {
        return hasName(text, name) && text.find(std::string(name) + '(') != std::string::npos;
    };
    if (sign == std::string::npos || text.find(':') != std::string::npos ||
        std::ranges::any_of(std::array{"sum", "product", "dot_product", "matmul", "norm2", "maxval", "minval",
                                       "maxloc", "minloc", "count", "any", "all", "where"},
                            isCalled)) {
        return false;
    }
    bool scalar = text[sign - 1] == ')';
    for (auto before = std::make_reverse_iterator(one);
         !scalar && before != m_statements.rend() && !endsProcedure(before->text); ++before) {
        const std::string_view counter = counterOf(before->text);
        scalar = !counter.empty() && hasName(text, counter, text.find('('));
    }
    return scalar;
}

} // namespace stopline::debuginfo
