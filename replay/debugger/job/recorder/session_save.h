// Writes the run of a debugging session to a file.
#pragma once

#include "gdbmi/base/tasks/result.h"
#include "replay/model/recording/recording_name.h"
#include "replay/model/recording/recording_writer.h"

#include <QObject>

#include <atomic>
#include <thread>

namespace stopline::replay {

/// The base of the ways to save. Its creator owns it, and destroying it cancels the save. An earlier file of
/// that name stays until the new one is complete.
class SessionSave : public QObject {
    Q_OBJECT
  public:
    ~SessionSave() override;
    SessionSave(const SessionSave&) = delete;
    SessionSave& operator=(const SessionSave&) = delete;

    struct Target {
        QString file;
        bool isReserved = false; ///< The caller holds the file's RecordingName.
        bool isSameRun = false;  ///< The file is an earlier save of this run, which the new one supersedes.
    };
    /// finished() may come before this returns.
    void start(const Target& target);

  signals:
    void said(const QString& text); ///< The text names something that the file lacks.
    void progressed(const QString& text);
    /// It is emitted once. The value completes "Saved FILE ...".
    void finished(const stopline::Result<QString>& contents);

  protected:
    SessionSave() = default;
    virtual void begin() = 0;

    /// Returns why the chunk could not be written, or nothing. One thread at a time may call it.
    QString add(ChunkType type, std::int32_t rank, std::string_view bytes, std::uint64_t position = 0);
    [[nodiscard]] RecordingWriter& writer() { return m_writer; }
    [[nodiscard]] QString whyUnwritten() const;
    [[nodiscard]] const QString& file() const { return m_file; }
    /// The large originals of this file journal stay beside the file if it is completed. The `work` of
    /// finishWith() calls it.
    void keepOriginalsOf(const QByteArray& journal);
    void fail(const QString& why);
    /// Runs `work` on a thread, adds the End chunk with the fields that it returns, and names the file.
    /// `work` must not use the members of a derived class.
    void finishWith(const std::function<Result<FileFields>()>& work, bool signs, const QString& contents);

  private:
    [[nodiscard]] QString seal(FileFields end, bool signs);

    QString m_file;
    bool m_isSameRun = false;
    std::optional<RecordingName> m_name; ///< The name is held until finished().
    QString m_notice;                    ///< It tells of an earlier file that was moved.
    /// These large originals beside the file stay. There is no list before the file is begun.
    std::optional<QStringList> m_originals;
    QStringList m_newOriginals;
    RecordingWriter m_writer;
    bool m_over = false;
    std::atomic<bool> m_cancelled{false};
    std::thread m_finisher;
};

/// A copy of a recording with other bookmarks.
class RecordingCopy final : public SessionSave {
  public:
    /// Only a copy of the user's own recording is signed.
    RecordingCopy(QString original, std::string seal, bool isOwn, std::string places);

  private:
    void begin() override;

    QString m_original;
    std::string m_seal;
    bool m_isOwn;
    std::string m_places;
};

} // namespace stopline::replay
