// The private folder through which the Stopline that runs a command, and the Stoplines that replace the
// command's launchers, exchange the options and the results.
#pragma once

#include <QFile>
#include <QJsonObject>
#include <QProcessEnvironment>
#include <QTemporaryDir>

#include <optional>

namespace stopline::app {

/// The side that runs the command. ChosenJob and runEachJob() each own one. It owns the folder.
class JobExchange {
  public:
    /// `arguments` are Stopline's own.
    explicit JobExchange(const QStringList& arguments);

    /// Returns the reason why the exchange is not usable, or an empty string.
    [[nodiscard]] const QString& problem() const { return m_problem; }
    /// In this environment, a launcher becomes Stopline.
    [[nodiscard]] QProcessEnvironment trapping(QProcessEnvironment environment) const;

    /// Jobs are numbered from 1, in the order in which they start.
    [[nodiscard]] int jobCount() const;
    /// Returns true while the job's Stopline has not ended.
    [[nodiscard]] bool isAtWork(int job) const;
    /// Returns the state that the job has posted last.
    [[nodiscard]] QJsonObject postOf(int job) const;
    /// The result is empty unless the job has run as usual because its Stopline could not start.
    [[nodiscard]] QStringList plainCommandOf(int job) const;
    /// Returns false if a job has run that could not get a number.
    [[nodiscard]] bool hasCountedAll() const;
    /// Returns the names of the MPI programs that have run outside the jobs.
    [[nodiscard]] QStringList unhandledPrograms() const;
    /// Later launchers run as usual. JobPost::awaitEnd() goes on waiting.
    void remove() { m_folder.remove(); }

  private:
    QTemporaryDir m_folder;
    QFile m_request; ///< It is locked while this exists.
    QString m_library;
    QString m_problem;
};

/// The side of one launcher. The Stopline that replaces that launcher owns it.
class JobPost {
  public:
    /// Takes the trap out of this process's environment.
    JobPost();

    /// The result is empty if the command's Stopline has gone.
    [[nodiscard]] QStringList arguments() const;
    /// Returns the directory in which those arguments were given.
    [[nodiscard]] QString directory() const;
    /// Gives the job the next number. Returns 0 if that fails.
    int claimNumber();
    /// Notes that the job runs without a number.
    void noteUncounted() const;
    void post(const QJsonObject& state) const;
    /// Blocks until the command's Stopline has ended.
    void awaitEnd() const;
    [[nodiscard]] QString pathOf(const QString& suffix) const;

  private:
    QString m_folder;
    QFile m_requestFile;
    QJsonObject m_request;
    QFile m_claim; ///< It is locked while the job is at work.
    int m_number = 0;
};

} // namespace stopline::app
