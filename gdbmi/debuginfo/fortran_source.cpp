#include "gdbmi/debuginfo/fortran_source.h"

#include "gdbmi/source/brackets.h"
#include "gdbmi/source/source_file.h"

#include <algorithm>
#include <array>

namespace stopline::debuginfo {

namespace {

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

/// Whether the name occurs whole, after the position `from`.
bool hasName(std::string_view text, std::string_view name, std::size_t from = 0) {
    for (std::size_t at = text.find(name, from); at != std::string_view::npos; at = text.find(name, at + 1)) {
        const std::size_t end = at + name.size();
        if ((at == 0 || !source::isWordCharacter(text[at - 1])) &&
            (end == text.size() || !source::isWordCharacter(text[end]))) {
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
        depth += source::depthChange(text[i], "()");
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

FortranSource FortranSource::read(const std::string& path) {
    const std::string text = source::readText(path);
    return {text, source::formOf(path, text, true) == source::Form::FixedFortran};
}

FortranSource::FortranSource(std::string_view text, bool fixedForm) {
    const source::SourceFile file(text, fixedForm ? source::Form::FixedFortran : source::Form::FreeFortran);
    for (const source::Statement& one : file.statementsByLine()) {
        if (!one.isDirective()) {
            m_statements.push_back({one.firstLine(), one.lastLine(), one.code(), one.isConditional()});
            std::erase(m_statements.back().text, ' ');
        }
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
        if (one->text.starts_with("endinterface")) {
            --interfaces;
        } else if (opens && one->text.find('=') == std::string::npos) {
            ++interfaces;
        }
        if (endOfCall(one->text, name) != std::string::npos) {
            lines.push_back(one->firstLine);
        }
    }
    return lines;
}

std::vector<int> FortranSource::callsBefore(int line, std::string_view name) const {
    auto one = statementFrom(line);
    if (one == m_statements.end() || one == m_statements.begin()) {
        return {};
    }
    const bool followsInternalProcedures = endsProcedure(one->text) && endsProcedure(std::prev(one)->text);
    while (followsInternalProcedures && one != m_statements.begin() && one->text != "contains") {
        --one;
    }
    std::vector<int> lines;
    while (one != m_statements.begin() && !endsProcedure(std::prev(one)->text)) {
        --one;
        if (endOfCall(one->text, name) != std::string::npos) {
            lines.insert(lines.begin(), one->firstLine);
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
        depth += source::depthChange(letter, "()[]");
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
