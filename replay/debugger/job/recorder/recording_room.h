// Makes a recording give way when the job needs its disk. The unfinished file moves to a temporary folder on
// another file system, and leaves a symbolic link. Without such a folder it is deleted, because the job's own
// results come first. The RecordingJob owns this object, and its writer outlives it.
#pragma once

#include "tracelib/files/disk_flag.h"

#include <QElapsedTimer>
#include <QTimer>

#include <functional>
#include <optional>

namespace stopline::replay {

class RecordingWriter;

class RecordingRoom : public QObject {
    Q_OBJECT
  public:
    /// The writer must be open. `isBusy` is true while agents write images into its file.
    RecordingRoom(RecordingWriter& writer, std::function<bool()> isBusy);

    /// An operation of the job waits for room on this file system. Call it again as long as that lasts.
    void giveWayOn(dev_t device);
    /// Call it when the job is over and the file is complete. A file that has moved returns if it fits.
    void bringBack();
    [[nodiscard]] bool isDeleted() const { return m_isDeleted; }

  signals:
    void said(const QString& text);

  private:
    void look();
    [[nodiscard]] bool takesRoom() const;
    [[nodiscard]] bool moveAway();
    /// Returns a new private file in this folder that the writer now uses, or nothing.
    [[nodiscard]] QString continueIn(const QString& folder);

    RecordingWriter& m_writer;
    std::function<bool()> m_isBusy;
    dev_t m_device;
    std::optional<files::DiskFlag> m_holdsDisk; ///< It makes the job's operations wait.
    QTimer m_look;
    QElapsedTimer m_sinceFirstRequest; ///< Of the present series of requests.
    QElapsedTimer m_sinceLastRequest;
    QString m_refuge; ///< The file's path while it is away.
    bool m_isDeleted = false;
};

} // namespace stopline::replay
