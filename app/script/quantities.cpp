#include "app/script/quantities.h"

#include "gdbmi/base/tasks/task.h"

#include <QRegularExpression>

#include <array>
#include <cmath>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr double kMinute = 60;
constexpr double kHour = 60 * kMinute;
constexpr double kDay = 24 * kHour;

/// It allows for the spaces and the case with which people type and paste.
QString normalQuantity(const QString& text) {
    return text.simplified().toLower();
}

Error commaIsAmbiguous() {
    return failure(u"a comma can be a decimal point or separate thousands; write 1.5 or 1500"_s);
}

bool hasCommaInNumber(const QString& text) {
    static const QRegularExpression kComma(uR"([0-9],[0-9])"_s);
    return text.contains(kComma);
}

/// Slurm's forms are HOURS:MINUTES:SECONDS, and DAYS-HOURS with optional minutes and seconds.
Result<double> secondsOfClock(const QString& text) {
    static const QRegularExpression kClock(
        uR"(\A(?:([0-9]{1,4})-)?([0-9]{1,6})(?::([0-9]{1,2}))?(?::([0-9]{1,2}(?:\.[0-9]+)?))?\z)"_s);
    const QRegularExpressionMatch parts = kClock.match(text);
    if (!parts.hasMatch()) {
        return failure({});
    }
    if (parts.captured(1).isEmpty() && parts.captured(4).isEmpty()) {
        return failure(u"it can mean hours and minutes, or minutes and seconds; write %1h%2m or %1m%2s"_s.arg(
            parts.captured(2), parts.captured(3)));
    }
    const double minutes = parts.captured(3).toDouble();
    const double seconds = parts.captured(4).toDouble();
    if (minutes >= 60 || seconds >= 60) {
        return failure(u"its minutes and seconds must be below 60"_s);
    }
    return parts.captured(1).toDouble() * kDay + parts.captured(2).toDouble() * kHour + minutes * kMinute +
           seconds;
}

/// Each part has a smaller unit than the one before it.
Result<double> secondsOfParts(const QString& text) {
    struct TimeUnit {
        QStringView names;
        double seconds;
    };
    static constexpr std::array kUnits =
        std::to_array<TimeUnit>({{.names = u"d day days", .seconds = kDay},
                                 {.names = u"h hr hrs hour hours", .seconds = kHour},
                                 {.names = u"m min mins minute minutes", .seconds = kMinute},
                                 {.names = u"s sec secs second seconds", .seconds = 1},
                                 {.names = u"ms msec millisecond milliseconds", .seconds = 0.001}});
    static const QRegularExpression kPart(uR"(\G([0-9]+\.?[0-9]*|\.[0-9]+) ?([a-z]*) ?)"_s);
    double total = 0;
    double previous = HUGE_VAL;
    for (qsizetype at = 0; at < text.size();) {
        const QRegularExpressionMatch part = kPart.match(text, at);
        if (!part.hasMatch()) {
            return failure({});
        }
        const QStringView name = part.capturedView(2);
        if (name.isEmpty()) {
            return failure(u"%1 has no unit"_s.arg(part.captured(1)));
        }
        const auto* unit = std::ranges::find_if(
            kUnits, [name](const TimeUnit& one) { return one.names.split(u' ').contains(name); });
        if (unit == kUnits.end()) {
            return failure(u"%1 is none of the units d, h, m, s and ms"_s.arg(name));
        }
        if (unit->seconds >= previous) {
            return failure(u"each unit must be smaller than the one before it"_s);
        }
        previous = unit->seconds;
        total += part.capturedView(1).toDouble() * unit->seconds;
        at = part.capturedEnd();
    }
    return total;
}

Result<double> secondsOf(const QString& text, BareNumber bare) {
    bool isNumber = false;
    const double number = text.toDouble(&isNumber);
    if (hasCommaInNumber(text)) {
        return commaIsAmbiguous();
    }
    if (text.isEmpty() || (isNumber && !(number >= 0))) {
        return failure({});
    }
    if (isNumber && (number == 0 || bare == BareNumber::IsSeconds)) {
        return number;
    }
    return text.contains(u':') || text.contains(u'-') ? secondsOfClock(text) : secondsOfParts(text);
}

} // namespace

Result<std::chrono::milliseconds> readDuration(const QString& text, BareNumber bare) {
    constexpr double kLongestSeconds = 10'000 * kDay;
    const Result<double> seconds = secondsOf(normalQuantity(text), bare);
    if (!seconds) {
        return seconds.error();
    }
    if (seconds.value() > kLongestSeconds) {
        return failure(u"it is too long"_s);
    }
    return std::chrono::milliseconds(std::llround(seconds.value() * 1000));
}

Result<quint64> readSize(const QString& text) {
    static const QRegularExpression kSize(uR"(\A([0-9]+\.?[0-9]*|\.[0-9]+) ?([a-z]*)\z)"_s);
    static const QRegularExpression kUnit(uR"(\A(?:([kmgtp])(?:i?b|i)?|b|bytes?|)\z)"_s);
    const QString normal = normalQuantity(text);
    if (hasCommaInNumber(normal)) {
        return commaIsAmbiguous();
    }
    const QRegularExpressionMatch parts = kSize.match(normal);
    if (!parts.hasMatch()) {
        return failure({});
    }
    const QRegularExpressionMatch unit = kUnit.match(parts.captured(2));
    if (!unit.hasMatch()) {
        return failure(u"%1 is none of the units K, M, G, T and P"_s.arg(parts.captured(2)));
    }
    const qsizetype power = unit.captured(1).isEmpty() ? 0 : u"kmgtp"_s.indexOf(unit.captured(1)) + 1;
    const double bytes = std::ldexp(parts.capturedView(1).toDouble(), int(10 * power));
    if (bytes >= std::ldexp(1.0, 62) || parts.capturedLength(1) > 30) {
        return failure(u"it is too large"_s);
    }
    if (power == 0 && bytes != std::floor(bytes)) {
        return failure(u"a fraction needs a unit"_s);
    }
    return quint64(std::llround(bytes));
}

} // namespace stopline::app
