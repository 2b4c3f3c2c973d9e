#include "gdbmi/base/quantities/quantities.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <span>

namespace stopline::quantity {

namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz";

// Durations are computed in nanoseconds.
constexpr double kSecond = 1e9;
constexpr double kMinute = 60 * kSecond;
constexpr double kHour = 60 * kMinute;
constexpr double kDay = 24 * kHour;

struct UnitOfMeasure {
    std::string_view names; ///< Each name stands between two blanks.
    double factor = 1;
};

constexpr auto kTimeUnits =
    std::to_array<UnitOfMeasure>({{.names = " d day days ", .factor = kDay},
                                  {.names = " h hr hrs hour hours ", .factor = kHour},
                                  {.names = " m min mins minute minutes ", .factor = kMinute},
                                  {.names = " s sec secs second seconds ", .factor = kSecond},
                                  {.names = " ms msec millisecond milliseconds ", .factor = 1e6},
                                  {.names = " us usec microsecond microseconds ", .factor = 1e3},
                                  {.names = " ns nsec nanosecond nanoseconds ", .factor = 1}});

constexpr auto kSizeUnits = std::to_array<UnitOfMeasure>({{.names = " b byte bytes ", .factor = 1},
                                                          {.names = " k kb ki kib ", .factor = 0x1p10},
                                                          {.names = " m mb mi mib ", .factor = 0x1p20},
                                                          {.names = " g gb gi gib ", .factor = 0x1p30},
                                                          {.names = " t tb ti tib ", .factor = 0x1p40},
                                                          {.names = " p pb pi pib ", .factor = 0x1p50}});

std::optional<double> factorOf(std::span<const UnitOfMeasure> units, std::string_view name) {
    const std::string word = ' ' + std::string(name) + ' ';
    const auto unit =
        std::ranges::find_if(units, [&word](const UnitOfMeasure& one) { return one.names.contains(word); });
    return unit == units.end() ? std::nullopt : std::optional(unit->factor);
}

std::unexpected<std::string> refusal(std::string cause = {}) {
    return std::unexpected(std::move(cause));
}

/// Removes the longest prefix that consists of these characters, and returns it.
std::string_view takeAll(std::string_view& text, std::string_view characters) {
    const std::string_view taken = text.substr(0, text.find_first_not_of(characters));
    text.remove_prefix(taken.size());
    return taken;
}

bool takeOne(std::string_view& text, char character) {
    const bool found = text.starts_with(character);
    text.remove_prefix(found ? 1 : 0);
    return found;
}

/// It allows for the blanks and the case with which people type and paste.
std::string normalForm(std::string_view text) {
    struct Spelling {
        std::string_view typed;
        char plain = ' ';
    };
    // These are the spaces that typography puts before a unit, and the two signs for micro.
    static constexpr auto kSpellings = std::to_array<Spelling>({{.typed = "\u00a0"},
                                                                {.typed = "\u2009"},
                                                                {.typed = "\u202f"},
                                                                {.typed = "\u00b5", .plain = 'u'},
                                                                {.typed = "\u03bc", .plain = 'u'}});
    std::string normal;
    while (!text.empty()) {
        const auto* special = std::ranges::find_if(
            kSpellings, [text](const Spelling& one) { return text.starts_with(one.typed); });
        char character = special == kSpellings.end() ? text.front() : special->plain;
        text.remove_prefix(special == kSpellings.end() ? 1 : special->typed.size());
        if (character >= 'A' && character <= 'Z') {
            character = kLetters[std::size_t(character - 'A')];
        } else if (character >= '\t' && character <= '\r') {
            character = ' ';
        }
        if (character != ' ' || !(normal.empty() || normal.ends_with(' '))) {
            normal += character;
        }
    }
    if (normal.ends_with(' ')) {
        normal.pop_back();
    }
    return normal;
}

bool hasCommaInNumber(std::string_view text) {
    for (std::size_t at = 1; at + 1 < text.size(); ++at) {
        if (text[at] == ',' && kDigits.contains(text[at - 1]) && kDigits.contains(text[at + 1])) {
            return true;
        }
    }
    return false;
}

std::unexpected<std::string> commaIsAmbiguous() {
    return refusal("a comma can be a decimal point or separate thousands; write 1.5 or 1500");
}

/// A number with its unit, which may be empty.
struct Part {
    double number = 0;
    std::string_view digits;
    std::string_view unit;
};

Reading<Part> takePart(std::string_view& text) {
    if (text.empty() || !(kDigits.contains(text.front()) || text.front() == '.')) {
        return refusal();
    }
    Part part;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), part.number);
    if (error != std::errc()) {
        return refusal(error == std::errc::result_out_of_range ? "the number is out of range" : "");
    }
    part.digits = {text.begin(), end};
    text.remove_prefix(part.digits.size());
    takeOne(text, ' ');
    part.unit = takeAll(text, kLetters);
    takeOne(text, ' ');
    return part;
}

/// Slurm's forms are HOURS:MINUTES:SECONDS, and DAYS-HOURS with optional minutes and seconds.
Reading<double> nanosecondsOfClock(std::string_view text) {
    constexpr double kSixty = 60;
    const bool hasDays = text.contains('-');
    const std::string_view days = hasDays ? takeAll(text, kDigits) : "0";
    takeOne(text, '-');
    const std::string_view hours = takeAll(text, kDigits);
    const std::string_view minutes = takeOne(text, ':') ? takeAll(text, kDigits) : "0";
    const bool hasSeconds = takeOne(text, ':');
    const std::string_view seconds = hasSeconds ? takeAll(text, "0123456789.") : "0";

    std::array fields{days, hours, minutes, seconds};
    std::array<double, fields.size()> numbers{};
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const Reading<Part> part = takePart(fields[i]);
        if (!part || !fields[i].empty() || !text.empty()) {
            return refusal();
        }
        numbers[i] = part->number;
    }
    if (!hasDays && !hasSeconds) {
        const std::string first(hours);
        const std::string second(minutes);
        return refusal("it can mean hours and minutes, or minutes and seconds; write " + first + 'h' +
                       second + "m or " + first + 'm' + second + 's');
    }
    if (numbers[2] >= kSixty || numbers[3] >= kSixty) {
        return refusal("its minutes and seconds must be below 60");
    }
    return numbers[0] * kDay + numbers[1] * kHour + numbers[2] * kMinute + numbers[3] * kSecond;
}

/// Each part has a smaller unit than the one before it.
Reading<double> nanosecondsOfParts(std::string_view text, BareNumber bare) {
    double total = 0;
    std::optional<double> previous;
    while (!text.empty() || !previous) {
        const Reading<Part> part = takePart(text);
        if (!part) {
            return refusal(part.error());
        }
        if (part->unit.empty()) {
            const bool isAlone = text.empty() && !previous;
            if (isAlone && (part->number == 0 || bare == BareNumber::IsSeconds)) {
                return part->number * kSecond;
            }
            return refusal(std::string(part->digits) + " has no unit");
        }
        const std::optional<double> factor = factorOf(kTimeUnits, part->unit);
        if (!factor) {
            return refusal(std::string(part->unit) + " is none of the units d, h, m, s, ms, us and ns");
        }
        if (previous && *factor >= *previous) {
            return refusal("each unit must be smaller than the one before it");
        }
        previous = factor;
        total += part->number * *factor;
    }
    return total;
}

} // namespace

Reading<std::chrono::nanoseconds> durationOf(std::string_view text, BareNumber bare) {
    const std::string normal = normalForm(text);
    if (hasCommaInNumber(normal)) {
        return commaIsAmbiguous();
    }
    const bool isClock = normal.find_first_of(":-") != std::string::npos &&
                         normal.find_first_of(kLetters) == std::string::npos;
    const Reading<double> total = isClock ? nanosecondsOfClock(normal) : nanosecondsOfParts(normal, bare);
    if (!total) {
        return refusal(total.error());
    }
    if (*total > double(kLongestDuration.count()) * kSecond) {
        return refusal("it is too long");
    }
    return std::chrono::nanoseconds(std::llround(*total));
}

Reading<std::uint64_t> bytesOf(std::string_view text) {
    constexpr double kTooManyBytes = 0x1p62;
    const std::string normal = normalForm(text);
    if (hasCommaInNumber(normal)) {
        return commaIsAmbiguous();
    }
    std::string_view rest = normal;
    const Reading<Part> part = takePart(rest);
    if (!part || !rest.empty()) {
        return refusal(part.error_or(std::string()));
    }
    const std::optional<double> factor = part->unit.empty() ? 1.0 : factorOf(kSizeUnits, part->unit);
    if (!factor) {
        return refusal(std::string(part->unit) + " is none of the units K, M, G, T and P");
    }
    const double bytes = part->number * *factor;
    if (bytes >= kTooManyBytes) {
        return refusal("it is too large");
    }
    if (*factor == 1 && bytes != std::floor(bytes)) {
        return refusal("a fraction needs a unit");
    }
    return std::uint64_t(std::llround(bytes));
}

Reading<std::chrono::seconds> wholeSecondsOf(std::string_view text) {
    return durationOf(text, BareNumber::IsSeconds).transform([](std::chrono::nanoseconds time) {
        return std::chrono::ceil<std::chrono::seconds>(time);
    });
}

std::optional<std::chrono::seconds> secondsInVariable(const char* name) {
    const char* text = std::getenv(name);
    const Reading<std::chrono::seconds> seconds = wholeSecondsOf(text != nullptr ? text : "");
    return seconds ? std::optional(*seconds) : std::nullopt;
}

} // namespace stopline::quantity
