#include "gdbmi/source/number_scanner.h"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace stopline::source {

namespace {

bool isDecimal(char c) {
    return c >= '0' && c <= '9';
}

bool isSign(char c) {
    return c == '-' || c == '+';
}

char lowered(char c) {
    return c >= 'A' && c <= 'Z' ? char(c - 'A' + 'a') : c;
}

bool isInWord(char c) {
    return isDecimal(c) || c == '_' || (lowered(c) >= 'a' && lowered(c) <= 'z');
}

template <typename Number>
bool readAll(std::string_view text, Number& value) {
    text.remove_prefix(text.starts_with('+') ? 1 : 0);
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    return error == std::errc() && end == text.data() + text.size();
}

} // namespace

std::string NumberField::spelling() const {
    std::string plain;
    for (const char c : text) {
        if (isSign(c) && !plain.empty() && plain.back() != 'e') {
            plain += 'e';
        }
        plain += c == ',' ? '.' : lowered(c);
        plain.back() = plain.back() == 'd' ? 'e' : plain.back();
    }
    return plain;
}

double NumberField::value() const {
    double number = 0;
    return readAll(text, number) || readAll(spelling(), number) ? number : std::nan("");
}

double NumberField::rounding() const {
    constexpr double kMostShare = 1e-4;
    if (kind != Kind::Real) {
        return 0;
    }
    const std::string plain = spelling();
    const std::size_t mark = std::min(plain.find('e'), plain.size());
    const std::size_t point = std::min(plain.find('.'), mark - 1);
    int exponent = 0;
    readAll(std::string_view(plain).substr(std::min(mark + 1, plain.size())), exponent);
    const double unit = std::pow(10.0, exponent - double(mark - point - 1));
    return unit < kMostShare * std::abs(value()) ? 1.5 * unit : 0;
}

// A table with decimal commas has semicolons between its columns.
NumberScanner::NumberScanner(std::string_view line) : m_line(line) {
    if (line.find(';') != std::string_view::npos &&
        line.find_first_not_of("0123456789,;+-eEdD \t\r\n") == std::string_view::npos) {
        m_point = ',';
    }
}

std::size_t NumberScanner::endOfDigits(std::size_t index) const {
    while (isDecimal(at(index))) {
        ++index;
    }
    return index;
}

// Touching columns, as in 12.500137.250, have as many decimals as the last one.
std::size_t NumberScanner::endOfFraction(std::size_t first) const {
    constexpr int kMostColumns = 64;
    const std::size_t end = endOfDigits(first);
    std::size_t decimals = 0;
    std::size_t point = end;
    for (int column = 0; column < kMostColumns && at(point) == m_point && isDecimal(at(point + 1));
         ++column) {
        decimals = endOfDigits(point + 1) - point - 1;
        point += decimals + 1;
    }
    return decimals > 1 && decimals < end - first ? first + decimals : end;
}

std::size_t NumberScanner::endOfExponent(std::size_t index, bool hasPoint) const {
    const bool hasLetter = lowered(at(index)) == 'e' || lowered(at(index)) == 'd';
    const std::size_t sign = index + (hasLetter ? 1 : 0);
    const std::size_t first = sign + (isSign(at(sign)) ? 1 : 0);
    const std::size_t end = endOfDigits(first);
    const bool touchesNext = at(end) == m_point && isDecimal(at(end + 1));
    if (hasLetter && end > first) {
        return touchesNext && end - first > 2 ? end - 1 : end;
    }
    // Fortran drops the letter before three digits.
    return hasPoint && first > sign && end - first == 3 && at(end) != m_point && at(first) <= '3' ? end
                                                                                                  : index;
}

std::optional<NumberField> NumberScanner::fieldAt(std::size_t begin) const {
    using enum NumberField::Kind;
    const auto upTo = [&](std::size_t end, NumberField::Kind kind) {
        return NumberField{kind, m_line.substr(begin, end - begin), begin};
    };
    const std::size_t first = begin + (isSign(at(begin)) ? 1 : 0);
    const std::size_t point = endOfDigits(first);
    const bool hasPoint = at(point) == m_point;
    if (point > first || (hasPoint && isDecimal(at(point + 1)))) {
        const std::size_t end = endOfExponent(hasPoint ? endOfFraction(point + 1) : point, hasPoint);
        return upTo(end, end == point ? Whole : Real);
    }
    if (m_line.substr(begin).starts_with("***")) {
        return upTo(m_line.find_first_not_of('*', begin), Overflow);
    }
    for (const std::string_view word : {"nan", "inf", "infinity"}) {
        if (std::ranges::equal(m_line.substr(first, word.size()), word, {}, lowered) &&
            !isInWord(at(first + word.size()))) {
            return upTo(first + word.size(), NotFinite);
        }
    }
    return std::nullopt;
}

std::optional<NumberField> NumberScanner::next() {
    using enum NumberField::Kind;
    const std::size_t from = m_last ? m_last->end() : 0;
    for (std::size_t index = from; index < m_line.size(); ++index) {
        const char before = at(index - 1);
        const bool isApart = !isInWord(before) && before != '.' && before != '-';
        const bool touches = m_last && index == from && at(index) != m_point;
        const auto field = at(index) != ' ' && (isApart || touches) ? fieldAt(index) : std::nullopt;
        // Two integers with a dash are rather a date or a range.
        if (field && (isApart || field->kind != Whole || m_last->kind != Whole)) {
            return m_last = field;
        }
    }
    return std::nullopt;
}

} // namespace stopline::source
