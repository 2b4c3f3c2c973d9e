#include "replay/seeker/mechanisms/expression/section_syntax.h"

#include "gdbmi/source/brackets.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <cctype>

namespace stopline::expression {

namespace {

std::string withoutBlanks(std::string_view text) {
    const std::size_t first = text.find_first_not_of(" \t");
    return first == std::string_view::npos
               ? std::string()
               : std::string(text.substr(first, text.find_last_not_of(" \t") - first + 1));
}

constexpr std::string_view kSubscriptBrackets = "()[]";

/// True at the colons of `mesh::n`, but not at those of `1::n` and `i::2`.
bool isScopeAt(std::string_view text, std::size_t at) {
    const auto beginsName = [](unsigned char c) { return std::isalpha(c) != 0 || c == '_'; };
    if (!text.substr(at).starts_with("::") || at + 2 == text.size() ||
        !beginsName(static_cast<unsigned char>(text[at + 2]))) {
        return false;
    }
    const std::size_t last = text.substr(0, at).find_last_not_of("0123456789");
    return last != std::string_view::npos && beginsName(static_cast<unsigned char>(text[last]));
}

/// Splits outside brackets, and not within `std::`. With `keepsScopes`, the same holds for any scope.
std::vector<std::string> splitOutside(std::string_view text, std::string_view separator,
                                      bool keepsScopes = false) {
    constexpr std::string_view kStd = "std::";
    std::vector<std::string> parts;
    std::size_t start = 0;
    int depth = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        depth += source::depthChange(text[at], kSubscriptBrackets);
        if (text.substr(at).starts_with(kStd)) {
            at += kStd.size() - 1;
        } else if (keepsScopes && isScopeAt(text, at)) {
            ++at;
        } else if (depth == 0 && at >= start && text.substr(at).starts_with(separator)) {
            parts.push_back(withoutBlanks(text.substr(start, at - start)));
            start = at + separator.size();
        }
    }
    parts.push_back(withoutBlanks(text.substr(start)));
    return parts;
}

SectionLoop loopOf(const std::string& counter, const std::string& range) {
    std::vector<std::string> bounds = splitOutside(range, ":", true);
    if (bounds.size() == 1) { // `first::step`
        bounds = splitOutside(range, ":");
    }
    if (bounds.size() < 2 || bounds.size() > 3) {
        throw Unsupported("`" + range + "` is not FROM:TO or FROM:TO:STEP");
    }
    bounds.resize(3);
    return {counter, bounds[0], bounds[1], bounds[2].empty() ? "1" : bounds[2]};
}

/// Appends a bracketed list of subscripts to the element.
void addSubscripts(SectionSyntax& section, const std::vector<std::string>& subscripts, bool fortran) {
    const std::string array = section.element;
    const auto outer = std::ssize(section.loops);
    for (std::size_t i = 0; i < subscripts.size(); ++i) {
        const char opening = fortran ? '(' : '[';
        section.element += i > 0 ? ',' : opening;
        if (splitOutside(subscripts[i], ":").size() == 1) {
            section.element += subscripts[i];
            continue;
        }
        SectionLoop loop = loopOf("range_" + std::to_string(section.loops.size()) + "_", subscripts[i]);
        const std::string dimension = array + "," + std::to_string(i + 1) + ")";
        if (loop.first.empty()) {
            loop.first = fortran ? "lbound(" + dimension : "0";
        }
        if (loop.end.empty()) {
            loop.end = fortran ? "ubound(" + dimension : array + ".size()";
        }
        section.element += loop.counter;
        section.loops.insert(section.loops.begin() + outer, loop); // Fortran's first subscript runs fastest
    }
    section.element += fortran ? ')' : ']';
}

bool isIdentifier(const std::string& text) {
    return !text.empty() && std::isdigit(static_cast<unsigned char>(text[0])) == 0 &&
           std::ranges::all_of(text, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
}

void addNamedLoops(SectionSyntax& section, const std::string& list) {
    for (const std::string& one : splitOutside(list, ",")) {
        const std::size_t sign = one.find('=');
        const std::string counter = withoutBlanks(one.substr(0, sign));
        if (sign == std::string::npos || !isIdentifier(counter) ||
            std::ranges::count(section.loops, counter, &SectionLoop::counter) != 0) {
            throw Unsupported("`for` needs counters with different names, as in `for j = 0:m, i = 0:n`");
        }
        section.loops.push_back(loopOf(counter, one.substr(sign + 1)));
        if (section.loops.back().first.empty() || section.loops.back().end.empty()) {
            throw Unsupported("the counter `" + counter + "` needs both bounds");
        }
    }
    section.namedLoops = section.loops.size();
}

} // namespace

SectionSyntax parseSection(const std::string& text, bool fortran) {
    std::string whole = text;
    for (char& c : whole) {
        c = fortran ? static_cast<char>(std::tolower(static_cast<unsigned char>(c))) : c;
    }
    const std::vector<std::string> parts = splitOutside(whole, " for ");
    if (parts.size() > 2) {
        throw Unsupported("a section has one `for`, with commas between its counters");
    }
    SectionSyntax section;
    if (parts.size() == 2) {
        addNamedLoops(section, parts[1]);
    }
    const std::string& element = parts[0];
    bool computes = false;
    for (std::size_t at = 0; at < element.size(); ++at) {
        std::size_t end = at;
        for (int depth = source::depthChange(element[at], kSubscriptBrackets); depth > 0;
             depth += source::depthChange(element[end], kSubscriptBrackets)) {
            if (++end == element.size()) {
                throw Unsupported("a bracket is not closed");
            }
        }
        if (element[at] == (fortran ? '(' : '[') && element[end] == (fortran ? ')' : ']') && at > 0) {
            addSubscripts(section, splitOutside(element.substr(at + 1, end - at - 1), ","), fortran);
        } else {
            computes = computes || (std::string_view("+-*/").find(element[at]) != std::string_view::npos &&
                                    !element.substr(at).starts_with("->"));
            section.element += element.substr(at, end - at + 1);
        }
        at = end;
    }
    if (computes && section.loops.size() > section.namedLoops) {
        throw Unsupported("arithmetic needs a counter, as in `a[i] * b[i] for i = 0:n`");
    }
    return section;
}

void addWholeRanges(SectionSyntax& section, std::size_t dimensions, bool fortran) {
    addSubscripts(section, std::vector<std::string>(dimensions, ":"), fortran);
}

} // namespace stopline::expression
