// Array sections: `u[1:n][0:m].x`, `u(1:n,:)`, and `u[j * w + i] for j = 1:n, i = 0:m`.
#pragma once

#include <string>
#include <vector>

namespace stopline::expression {

/// The texts are expressions. In C and C++, a range excludes its end.
struct SectionLoop {
    std::string counter;
    std::string first;
    std::string end;
    std::string step;

    friend bool operator==(const SectionLoop&, const SectionLoop&) = default;
};

struct SectionSyntax {
    std::string element;            ///< with a counter in place of each range
    std::vector<SectionLoop> loops; ///< the outermost first
    std::size_t namedLoops = 0;     ///< those after `for`, which come first
};

/// The expressions are not checked. Throws Unsupported.
[[nodiscard]] SectionSyntax parseSection(const std::string& text, bool fortran);
/// Appends whole ranges to the element, for an array with so many dimensions. In C, that must be 1.
void addWholeRanges(SectionSyntax& section, std::size_t dimensions, bool fortran);

} // namespace stopline::expression
