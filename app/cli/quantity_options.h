// Options whose values are durations or sizes. Each reader leaves its result alone if the option is not set,
// and returns what is wrong, or an empty string.
#pragma once

#include "app/script/quantities.h"

#include <QCommandLineParser>

namespace stopline::app {

/// For the options that count in seconds unless they get a unit. The time is at least a millisecond.
[[nodiscard]] QString readSecondsOption(const QCommandLineParser& parser, const QString& name,
                                        std::chrono::milliseconds& time);
/// The same in whole seconds, rounded up.
[[nodiscard]] QString readSecondsOption(const QCommandLineParser& parser, const QString& name, int least,
                                        int& seconds);
/// For the options that need a unit, since Slurm's users could mean minutes.
[[nodiscard]] QString readTimeOption(const QCommandLineParser& parser, const QString& name, bool allowsZero,
                                     std::chrono::milliseconds& time);

struct SizeRange {
    quint64 least = 0;
    quint64 most = ~quint64{0};
    bool allowsZero = false;
    QStringView description; ///< It follows "needs a size".
};
inline constexpr SizeRange kAtLeastOneMebibyte{.least = quint64{1} << 20,
                                               .description = u"of at least 1M, such as 512M or 4G"};

[[nodiscard]] QString readSizeOption(const QCommandLineParser& parser, const QString& name,
                                     const SizeRange& range, quint64& bytes);

} // namespace stopline::app
