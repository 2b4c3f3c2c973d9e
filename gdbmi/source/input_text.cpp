#include "gdbmi/source/input_text.h"

#include "gdbmi/source/number_scanner.h"
#include "gdbmi/source/tokens.h"

#include <algorithm>
#include <cmath>

namespace stopline::source {

namespace {

std::size_t endOfRun(std::string_view text, std::size_t at, bool (*belongs)(char)) {
    while (at < text.size() && belongs(text[at])) {
        ++at;
    }
    return at;
}

bool hasOneOf(std::string_view text, std::size_t at, std::string_view characters) {
    return at < text.size() && characters.find(text[at]) != std::string_view::npos;
}

/// In an input, stars are a decoration, and "inf" is as likely a name.
bool isInputNumber(const NumberField& field) {
    using enum NumberField::Kind;
    return field.kind == Whole || field.kind == Real || field.spelling().ends_with("nan");
}

} // namespace

bool isPlainText(std::string_view bytes) {
    constexpr std::size_t kSample = 4096;
    return std::ranges::none_of(bytes.substr(0, kSample),
                                [](char c) { return c != ' ' && isBlank(c) && (c < '\t' || c > '\r'); });
}

std::vector<std::string_view> inputLines(std::string_view text) {
    std::vector<std::string_view> lines;
    while (!text.empty()) {
        lines.push_back(text.substr(0, std::min(text.find('\n'), text.size()) + 1));
        text.remove_prefix(lines.back().size());
    }
    return lines;
}

std::string tidyLine(std::string_view line) {
    std::string tidy;
    for (std::size_t at = endOfRun(line, 0, isBlank); at < line.size();) {
        const std::size_t end = endOfRun(line, at, [](char c) { return !isBlank(c); });
        tidy.append(tidy.empty() ? "" : " ").append(line.substr(at, end - at));
        at = endOfRun(line, end, isBlank);
    }
    return tidy;
}

std::string lowerCase(std::string_view text) {
    std::string lower(text);
    std::ranges::transform(lower, lower.begin(),
                           [](char c) { return c >= 'A' && c <= 'Z' ? char(c - 'A' + 'a') : c; });
    return lower;
}

std::string_view withoutComment(std::string_view line) {
    const std::size_t slashes = line.find("//");
    const bool isPath = slashes != std::string_view::npos && slashes > 0 && !isBlank(line[slashes - 1]);
    return line.substr(0, std::min(line.find_first_of("#!"), isPath ? line.size() : slashes));
}

std::vector<std::string> inputWords(std::string_view line) {
    line = withoutComment(line);
    std::vector<std::string> words;
    const NumberScanner scanner(line, '.');
    for (std::size_t at = 0; at < line.size();) {
        const std::optional<NumberField> number = scanner.fieldAt(at);
        const std::size_t end = std::max(number && isInputNumber(*number) ? number->end() : at,
                                         endOfRun(line, at, isWordCharacter));
        if (end > at) {
            words.push_back(lowerCase(line.substr(at, end - at)));
        }
        at = std::max(end, at + 1);
    }
    return words;
}

std::vector<std::string_view> inputKeys(std::string_view line) {
    line = withoutComment(line);
    const bool assigns = line.find('=') != std::string_view::npos;
    const std::size_t first = line.find_first_not_of(" \t\"");
    std::vector<std::string_view> keys;
    for (std::size_t at = 0; at < line.size();) {
        const std::size_t end = endOfRun(line, at, isWordCharacter);
        if (end > at && !isDigit(line[at]) &&
            (assigns ? hasOneOf(line, endOfRun(line, end, isBlank), "=([") : at == first)) {
            keys.push_back(line.substr(at, end - at));
        }
        at = end + 1;
    }
    return keys;
}

std::vector<InputNumber> inputNumbers(std::string_view text) {
    std::vector<InputNumber> numbers;
    for (NumberScanner scanner(text, '.'); const auto field = scanner.next();) {
        if (isInputNumber(*field)) {
            numbers.push_back({.offset = field->begin, .text = field->text});
        }
    }
    return numbers;
}

double valueOfNumber(std::string_view number) {
    const NumberField field{.kind = NumberField::Kind::Real, .text = number};
    const bool isOutOfRange = std::isnan(field.value()) && !field.spelling().ends_with("nan");
    return isOutOfRange ? HUGE_VAL : field.value();
}

std::string nudgedNumber(std::string_view number) {
    constexpr int kSignificantDigits = 3; // the change must survive in a float
    std::string nudged(number);
    char* digit = nullptr;
    int significant = 0;
    for (std::size_t i = 0; i < nudged.size() && !hasOneOf(number, i, "eEdD"); ++i) {
        if (isDigit(nudged[i]) && significant < kSignificantDigits) {
            digit = &nudged[i];
            significant += significant > 0 || *digit != '0' ? 1 : 0;
        }
    }
    if (digit == nullptr) {
        std::ranges::fill(nudged, '1');
    } else {
        *digit = *digit == '9' ? '8' : char(*digit + 1);
    }
    return nudged;
}

} // namespace stopline::source
