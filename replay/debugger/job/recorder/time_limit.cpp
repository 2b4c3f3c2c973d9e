#include "replay/debugger/job/recorder/time_limit.h"

#include "replay/debugger/launcher/launcher_options.h"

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

std::chrono::seconds saveMargin(std::chrono::seconds span, std::chrono::milliseconds saveDuration) {
    using std::chrono::seconds;
    const seconds least = std::min(seconds(60), (span + seconds(3)) / 4);
    // A save that cannot finish in any case must still show a late state.
    const seconds most = std::max(least, span / 2);
    return std::clamp(std::chrono::ceil<seconds>(saveDuration) + least / 2, least, most);
}

TimeLimit::TimeLimit(Estimate saveDuration) : m_saveDuration(std::move(saveDuration)) {
    m_timer.callOnTimeout(this, &TimeLimit::watch);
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
    const qint64 endMs = QDateTime::currentMSecsSinceEpoch() + 1000 * left.count();
    if (left.count() > 0 && endMs < m_endMs) {
        m_endMs = endMs;
        m_span = left;
        m_timer.start(0);
    }
}

void TimeLimit::watch() {
    using std::chrono::milliseconds;
    constexpr milliseconds kLookPeriod(2000);
    const milliseconds left(std::max<qint64>(m_endMs - QDateTime::currentMSecsSinceEpoch(), 0));
    const milliseconds margin = saveMargin(m_span, m_saveDuration());
    if (left > margin) {
        m_timer.start(std::min(left - margin, kLookPeriod));
    } else {
        emit approaches(std::chrono::ceil<std::chrono::seconds>(left).count());
    }
}

} // namespace stopline::replay
