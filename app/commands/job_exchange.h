// The private folder through which the Stopline that runs a command, and the Stoplines that replace the
// command's launchers, exchange the options and the results.
#pragma once

#include <QFile>
#include <QJsonObject>
#include <QProcessEnvironment>
#include <QTemporaryDir>

#include <optional>

namespace stopline::app {

/// The side that runs the command.
class JobExchange {
  public:
    /// `arguments` are Stopline's own.
    explicit JobExchange(const QStringList& arguments);

    /// Empty if it is usable.
    [[nodiscard]] const QString& problem() const { return m_problem; }
    /// In this environment, a launcher becomes Stopline.
    [[nodiscard]] QProcessEnvironment trapping(QProcessEnvironment environment) const;

    /// Jobs are numbered from 1, in the order in which they start.
    [[nodiscard]] int jobCount() const;
    /// Its Stopline has not ended.
    [[nodiscard]] bool isAtWork(int job) const;
    /// What it has posted last.
    [[nodiscard]] QJsonObject postOf(int job) const;
    /// Empty unless the job has run as usual because its Stopline could not start.
    [[nodiscard]] QStringList plainCommandOf(int job) const;
    /// False if a job has run that could not get a number.
    [[nodiscard]] bool hasCountedAll() const;
    /// The names of the MPI programs that have run outside the jobs.
    [[nodiscard]] QStringList unhandledPrograms() const;
    /// Later launchers run as usual. JobPost::awaitEnd() goes on waiting.
    void remove() { m_folder.remove(); }

  private:
    QTemporaryDir m_folder;
    QFile m_request; ///< locked while this exists
    QString m_library;
    QString m_problem;
};

/// The side of one launcher.
class JobPost {
  public:
    /// Takes the trap out of this process's environment.
    JobPost();

    /// Empty if the command's Stopline has gone.
    [[nodiscard]] QStringList arguments() const;
    /// In which those arguments were given.
    [[nodiscard]] QString directory() const;
    /// Gives the job the next number. 0 if that fails.
    int claimNumber();
    /// The job runs without a number.
    void noteUncounted() const;
    void post(const QJsonObject& state) const;
    /// Blocks until the command's Stopline has ended.
    void awaitEnd() const;
    [[nodiscard]] QString pathOf(const QString& suffix) const;

  private:
    QString m_folder;
    QFile m_requestFile;
    QJsonObject m_request;
    QFile m_claim; ///< locked while the job is at work
    int m_number = 0;
};

} // namespace stopline::app
