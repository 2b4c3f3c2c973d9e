#pragma once

#include <QObject>
#include <QStringList>
#include <QThreadPool>

#include <functional>
#include <memory>
#include <set>

namespace stopline::files {
class StoreLease;
}

namespace stopline::replay {

struct FileFindings;

/// The debugger's side of the file store. Requests run in order on a worker thread, because they may copy
/// large files. Callbacks come from the event loop. JobFiles owns it.
class FileProtection : public QObject {
  public:
    FileProtection(QString agent, std::function<void(const QString&)> warn);
    ~FileProtection() override;

    /// Closes the present store and creates one for a job in `directory`.
    void open(const QString& directory, bool publishes, const QStringList& launcherFiles = {});
    /// Loads the journal of a recording into the new store.
    void load(const QByteArray& archive, const QString& recording);
    /// Ends the present run and prepares the next. `then` gets the ranks' STOPLINE_FILES, which is empty if
    /// files are not protected.
    void beginRun(bool replay, const std::function<void(const QByteArray&)>& then);
    /// Declares the present replay the furthest execution, and publishes its files so far.
    void publish(const std::function<void()>& then);
    /// The present replay has done everything that earlier executions did, so their other files are stale.
    void noteFinished();
    /// A rank of the present replay has failed where the furthest execution may have written more.
    void noteCutShort();
    /// The present replay has repeated the furthest execution or differed from it. The real files stay.
    void noteRepetition(bool differs);
    /// The live ranks have ended. Publishes their files for the last time.
    void finishRun();
    /// Call when the run's processes are gone.
    void endRun();
    /// The job ran between these times; see findUnseenWrites().
    void check(qint64 fromNs, qint64 toNs, const std::function<void(const FileFindings&)>& then);
    /// Waits for all requests and calls their callbacks.
    void flush();
    /// Ends the run, removes the store and waits for that.
    void close();

  private:
    void post(std::function<void()> call);
    void endRunNow();
    void postWarnings(const std::vector<std::string>& warnings);

    QString m_agent; ///< This is the path of stopline-agent.
    std::function<void(const QString&)> m_warn;
    // Only the worker uses the members from here to m_warned.
    std::unique_ptr<files::StoreLease> m_lease;
    QString m_directory;
    QStringList m_launcherFiles; ///< A replay does not write the files that match these wildcard patterns.
    QString m_whyUnprotected;
    std::uint64_t m_run = 0;
    bool m_lacksResult = false;     ///< The files of the furthest execution could not be published.
    std::set<std::string> m_warned; ///< These warnings were given about the present run.
    QThreadPool m_worker;
};

} // namespace stopline::replay
