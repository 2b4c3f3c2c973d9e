#include "replay/job/recorder/time_limit.h"

#include <QDateTime>
#include <QProcess>
#include <QRegularExpression>
#include <QTimer>

namespace stopline::replay {

using namespace Qt::StringLiterals;

std::optional<std::chrono::seconds> parseSlurmDuration(const QString& text) {
    static const QRegularExpression form(uR"(^(?:(?:(\d{1,5})-)?(\d\d?):)?(\d\d?):(\d\d)$)"_s);
    const QRegularExpressionMatch match = form.match(text.trimmed());
    if (!match.hasMatch()) {
        return std::nullopt;
    }
    const auto part = [&match](int number) { return match.captured(number).toInt(); };
    return std::chrono::days(part(1)) + std::chrono::hours(part(2)) + std::chrono::minutes(part(3)) +
           std::chrono::seconds(part(4));
}

TimeLimit::TimeLimit() {
    if (const qint64 end = qEnvironmentVariable("SLURM_JOB_END_TIME").toLongLong(); end > 0) {
        watch(end);
    } else if (const QString job = qEnvironmentVariable("SLURM_JOB_ID"); job.toLongLong() > 0) {
        askSlurm(job); // older versions do not set the end time
    }
}

/// It asks only once, because many jobs share one controller.
void TimeLimit::askSlurm(const QString& job) {
    auto* squeue = new QProcess(this);
    connect(squeue, &QProcess::finished, this, [this, squeue, job] {
        // The id of an array's last task also selects the other tasks.
        for (const QString& line : QString::fromLatin1(squeue->readAllStandardOutput()).split(u'\n')) {
            if (const auto left = parseSlurmDuration(line.section(u' ', 1));
                left && line.section(u' ', 0, 0) == job) {
                watch(QDateTime::currentSecsSinceEpoch() + left->count());
            }
        }
    });
    squeue->start(u"squeue"_s, {u"--noheader"_s, u"--jobs"_s, job, u"--format"_s, u"%A %L"_s});
}

/// `end` is in seconds since the epoch.
void TimeLimit::watch(qint64 end) {
    constexpr qint64 kMarginSeconds = 60;
    constexpr qint64 kLookSeconds = 3600; // a timer's range is 24 days
    const qint64 left = end - QDateTime::currentSecsSinceEpoch();
    if (left > 2 * kLookSeconds) {
        QTimer::singleShot(std::chrono::seconds(kLookSeconds), this, [this, end] { watch(end); });
    } else if (left > 0) {
        const qint64 margin = std::min(kMarginSeconds, (left + 3) / 4);
        QTimer::singleShot(std::chrono::seconds(left - margin), Qt::PreciseTimer, this,
                           [this, margin] { emit approaches(margin); });
    }
}

} // namespace stopline::replay
