#include "replay/job/recorder/time_limit.h"

#include "gdbmi/agent/launcher/launcher_options.h"

#include <QDateTime>
#include <QProcess>
#include <QRegularExpression>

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

std::optional<std::chrono::minutes> parseSlurmLimit(const QString& text) {
    using namespace std::chrono;
    static const QRegularExpression form(uR"(^(?:(\d{1,9})-)?(\d{1,9})(?::(\d{1,9}))?(?::(\d{1,9}))?$)"_s);
    const QRegularExpressionMatch match = form.match(text);
    const auto part = [&match](int number) { return match.captured(number).toInt(); };
    const bool startsWithHours = match.hasCaptured(1) || match.hasCaptured(4);
    const seconds limit = startsWithHours
                              ? days(part(1)) + hours(part(2)) + minutes(part(3)) + seconds(part(4))
                              : minutes(part(2)) + seconds(part(3));
    return limit.count() > 0 ? std::optional(ceil<minutes>(limit)) : std::nullopt;
}

std::optional<std::chrono::minutes> stepLimitOf(const QStringList& command,
                                                const QProcessEnvironment& environment) {
    constexpr auto kSrun = agent::LauncherKind::Srun;
    const Result<agent::LauncherCommand> parsed = agent::parseCommand(command, kSrun);
    if (!parsed || agent::kindFromName(command.first()) != kSrun) {
        return std::nullopt;
    }
    QString value = environment.value(u"SLURM_TIMELIMIT"_s);
    std::optional<std::chrono::minutes> shortest;
    for (const agent::AppContext& context : parsed.value().contexts) {
        for (qsizetype i = 0; i < context.options.size(); ++i) {
            const agent::OptionInfo option = agent::optionInfo(kSrun, context.options[i]);
            i += std::max(option.values, 0);
            if (option.role == agent::OptionRole::Time) {
                value = option.values > 0 ? context.options.value(i) : option.attached;
            }
        }
        if (const auto limit = parseSlurmLimit(value)) {
            shortest = std::min(*limit, shortest.value_or(*limit));
        }
    }
    return shortest;
}

TimeLimit::TimeLimit() {
    m_timer.setSingleShot(true);
    m_timer.setTimerType(Qt::PreciseTimer);
    if (const qint64 end = qEnvironmentVariable("SLURM_JOB_END_TIME").toLongLong(); end > 0) {
        endsIn(std::chrono::seconds(end - QDateTime::currentSecsSinceEpoch()));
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
                endsIn(*left);
            }
        }
    });
    squeue->start(u"squeue"_s, {u"--noheader"_s, u"--jobs"_s, job, u"--format"_s, u"%A %L"_s});
}

void TimeLimit::endsIn(std::chrono::seconds left) {
    const qint64 end = QDateTime::currentSecsSinceEpoch() + left.count();
    if (left.count() > 0 && end < m_end) {
        m_end = end;
        watch();
    }
}

void TimeLimit::watch() {
    constexpr qint64 kMarginSeconds = 60;
    constexpr qint64 kLookSeconds = 3600; // a timer's range is 24 days
    const qint64 left = std::max<qint64>(m_end - QDateTime::currentSecsSinceEpoch(), 0);
    m_timer.disconnect(this);
    if (left > 2 * kLookSeconds) {
        m_timer.callOnTimeout(this, &TimeLimit::watch);
        m_timer.start(std::chrono::seconds(kLookSeconds));
    } else {
        const qint64 margin = std::min(kMarginSeconds, (left + 3) / 4);
        m_timer.callOnTimeout(this, [this, margin] { emit approaches(margin); });
        m_timer.start(std::chrono::seconds(left - margin));
    }
}

} // namespace stopline::replay
