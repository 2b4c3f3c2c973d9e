#pragma once

#include <QDateTime>
#include <QString>
#include <QTimer>

#include <vector>

namespace stopline::replay {

/// Reserves the name of a recording for one run, and with it all names that derive from it, such as NAME.part
/// and NAME.files. A run that starts alone gets the name that it asks for, and replaces an earlier recording.
/// While other runs use that name, it gets the first unused one of run.stopline, run.2.stopline and so on.
///
/// The reservation is the hidden file .NAME.lock. It also works between hosts whose file system has no common
/// locks. It lasts until the object is destroyed.
class RecordingName {
  public:
    enum class Choice {
        Free,  ///< The run gets the wanted name or a numbered one, as described above.
        Exact, ///< The run gets only the wanted name; see isTaken().
        /// The result is a numbered name that no file has. It is held only briefly, and any thread may ask
        /// for it.
        Unused,
    };

    /// Where no file can be created, the result is `wanted`, and the writer of the recording reports the
    /// reason.
    explicit RecordingName(const QString& wanted, Choice choice = Choice::Free);
    ~RecordingName();
    RecordingName(const RecordingName&) = delete;
    RecordingName& operator=(const RecordingName&) = delete;

    [[nodiscard]] const QString& path() const { return m_path; }
    /// Returns true if a running job has the name. This applies only to Choice::Exact.
    [[nodiscard]] bool isTaken() const { return m_isTaken; }
    /// Returns true if another run has used the wanted name, or a numbered form of it, since this one began.
    [[nodiscard]] bool shared() const;

  private:
    enum class Claim { Granted, Taken, Impossible };
    /// Reserves the first name from this number on that is not in use.
    void claimFrom(int first);
    [[nodiscard]] Claim claim(const QString& path);
    [[nodiscard]] bool takeOver(const QString& lock);
    void release();
    [[nodiscard]] QString numbered(int number) const;
    /// Returns the other forms of the name that have a recording or a reservation.
    [[nodiscard]] std::vector<QString> siblings() const;

    QString m_wanted;
    QString m_path;
    int m_lock = -1;
    /// This is the file that proves that this run has inherited an abandoned reservation.
    QString m_takeover;
    QDateTime m_began; ///< This time is read from the file system's clock.
    bool m_hadCompany = false;
    bool m_isTaken = false;
    QTimer m_heartbeat;
};

} // namespace stopline::replay
