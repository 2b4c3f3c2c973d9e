// The one decision whether anything may run from a recording. Each function that turns a recording into a
// LaunchSpec calls require(), so a feature that forgets to ask gets nothing to start.
#pragma once

#include <QObject>
#include <QString>

#include <functional>
#include <string>

namespace stopline::replay {

struct LauncherChoice;
struct RecordingFile;

/// The consent belongs to the recording's contents, and lasts as long as the process. So it also holds for
/// the sessions that a search opens for itself. Only for the main thread.
class RunConsent {
  public:
    using Answer = std::function<void(bool yes)>;
    using Asker = std::function<void(const QString& question, const Answer&)>;

    /// A process without a user sets none. It refuses, and says why on standard error.
    static void setAsker(Asker asker);
    /// For --yes. From now on nobody is asked, and each command is printed to standard error before it runs.
    static void giveInAdvance();
    [[nodiscard]] static bool wasGivenInAdvance();
    /// The text that takes the place of a question where nobody can be asked.
    [[nodiscard]] static QString refusalOf(QString question);

    /// The user's own recording has the consent from the start.
    RunConsent(const QString& path, const RecordingFile& file);

    /// `command` is shown to the user. `then` may be called at once, and is dropped with `requester`.
    void request(const QString& command, const QObject& requester, const Answer& then) const;
    /// Returns true if request() would ask the user, or refuse.
    [[nodiscard]] bool needsAnswer() const;
    /// Only a subcommand may call it, because its asker answers before it returns.
    [[nodiscard]] bool requestNow(const QString& command) const;
    /// Call it for a file that this process has just recorded. Such a file has no seal if the user's key
    /// cannot be stored.
    void assumeOwn() const;

    /// These assert that the consent is given.
    void require() const;
    static void require(const RecordingFile& file);

  private:
    struct Decision;
    static Decision& decisionOn(const RecordingFile& file);

    QString m_path;
    Decision* m_decision;
};

/// The command of recordedLaunch() as a replay runs it, for RunConsent::request().
[[nodiscard]] QString recordedLaunchLine(const RecordingFile& file, const LauncherChoice& choice);

} // namespace stopline::replay
