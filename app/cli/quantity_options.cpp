#include "app/cli/quantity_options.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr std::chrono::seconds kLongestWait(1'000'000);

} // namespace

QString readSecondsOption(const QCommandLineParser& parser, const QString& name,
                          std::chrono::milliseconds& time) {
    if (!parser.isSet(name)) {
        return {};
    }
    const auto given = readDuration(parser.value(name), BareNumber::IsSeconds);
    if (!given || given.value().count() == 0 || given.value() > kLongestWait) {
        return u"--%1 needs a number of seconds above 0 and up to %2, or a time such as 10m, not %3."_s.arg(
            name, QString::number(kLongestWait.count()), refusedText(parser.value(name), given));
    }
    time = given.value();
    return {};
}

QString readSecondsOption(const QCommandLineParser& parser, const QString& name, int least, int& seconds) {
    if (!parser.isSet(name)) {
        return {};
    }
    const auto given = readDuration(parser.value(name), BareNumber::IsSeconds);
    if (!given || given.value() < std::chrono::seconds(least) || given.value() > kLongestWait) {
        return u"--%1 needs a number of seconds from %2 to %3, or a time such as 10m, not %4."_s.arg(
            name, QString::number(least), QString::number(kLongestWait.count()),
            refusedText(parser.value(name), given));
    }
    seconds = int(std::chrono::ceil<std::chrono::seconds>(given.value()).count());
    return {};
}

QString readTimeOption(const QCommandLineParser& parser, const QString& name, bool allowsZero,
                       std::chrono::milliseconds& time) {
    if (!parser.isSet(name)) {
        return {};
    }
    const auto given = readDuration(parser.value(name), BareNumber::IsRefused);
    if (!given || (given.value().count() == 0 && !allowsZero)) {
        return u"--%1 needs a time such as 500ms, 90s or 3h10m, not %2."_s.arg(
            name, refusedText(parser.value(name), given));
    }
    time = given.value();
    return {};
}

QString readSizeOption(const QCommandLineParser& parser, const QString& name, const SizeRange& range,
                       quint64& bytes) {
    if (!parser.isSet(name)) {
        return {};
    }
    const Result<quint64> given = readSize(parser.value(name));
    const bool fits = given && ((given.value() >= range.least && given.value() <= range.most) ||
                                (range.allowsZero && given.value() == 0));
    if (!fits) {
        return u"--%1 needs a size %2, not %3."_s.arg(name, range.description,
                                                      refusedText(parser.value(name), given));
    }
    bytes = given.value();
    return {};
}

} // namespace stopline::app
