// Tells when the batch system is about to end the job that Stopline runs in.
#pragma once

#include <QObject>

#include <chrono>
#include <optional>

namespace stopline::replay {

/// Reads squeue's form of a duration, [[DAYS-]HOURS:]MINUTES:SECONDS. Nothing for UNLIMITED and other words.
[[nodiscard]] std::optional<std::chrono::seconds> parseSlurmDuration(const QString& text);

/// At the limit, Slurm signals the launcher and all agents together, which leaves little time for a save.
class TimeLimit : public QObject {
    Q_OBJECT
  public:
    /// Stays silent outside a Slurm job.
    TimeLimit();

  signals:
    void approaches(qint64 secondsLeft);

  private:
    void askSlurm(const QString& job);
    void watch(qint64 end);
};

} // namespace stopline::replay
