// Tells when the batch system is about to end the job that Stopline runs in.
#pragma once

#include <QObject>
#include <QProcessEnvironment>
#include <QTimer>

#include <chrono>
#include <functional>
#include <optional>

namespace stopline::replay {

/// Reads squeue's form of a duration, [[DAYS-]HOURS:]MINUTES:SECONDS. Nothing for UNLIMITED and other words.
[[nodiscard]] std::optional<std::chrono::seconds> parseSlurmDuration(const QString& text);

/// Reads the value of `srun --time`, and rounds it up as Slurm does. Nothing if it sets no limit.
[[nodiscard]] std::optional<std::chrono::minutes> parseSlurmLimit(const QString& text);

/// The limit of the step that this command starts, if its launcher is srun.
[[nodiscard]] std::optional<std::chrono::minutes> stepLimitOf(const QStringList& command,
                                                              const QProcessEnvironment& environment);

/// How long before the limit a save of this duration starts, in a job that runs for `span`.
[[nodiscard]] std::chrono::seconds saveMargin(std::chrono::seconds span,
                                              std::chrono::milliseconds saveDuration);

/// At the limit, Slurm signals the launcher and all agents together, which leaves little time for a save.
class TimeLimit : public QObject {
    Q_OBJECT
  public:
    using Estimate = std::function<std::chrono::milliseconds()>;
    /// Stays silent outside a Slurm job. `saveDuration` is asked repeatedly, since the ranks may grow.
    explicit TimeLimit(Estimate saveDuration = [] { return std::chrono::milliseconds(0); });

    /// Adds a limit. Only the earliest one is announced.
    void endsIn(std::chrono::seconds left);

  signals:
    void approaches(qint64 secondsLeft);

  private:
    void askSlurm(const QString& job);
    void watch();

    Estimate m_saveDuration;
    qint64 m_endMs = std::numeric_limits<qint64>::max(); ///< It counts from the epoch.
    std::chrono::seconds m_span{0};                      ///< This time was left when the limit became known.
    QTimer m_timer;
};

} // namespace stopline::replay
