#pragma once

#include "replay/debugger/job/rank_view.h"
#include "replay/model/recording/loaded_recording.h"

#include <QObject>
#include <QString>

#include <atomic>
#include <functional>
#include <memory>
#include <thread>
#include <utility>

namespace stopline::replay {

class KeptProgram;

/// Reads a recording file on a worker thread, and keeps the file's metadata while it is shown or replayed.
/// RecordSystem owns it.
class RecordingOpener : public QObject {

  public:
    using Done = std::function<void(std::unique_ptr<LoadedRecording> loaded, const QString& error)>;
    /// News from a read that takes long; see LoadObserver.
    struct Updates {
        std::function<void(std::unique_ptr<Recording> start)> preview;
        std::function<void()> progressed;
    };
    ~RecordingOpener() override { stopReading(); }

    /// Calls `done` from the event loop, unless close() or another read() comes first. With `mayBePartial`, a
    /// large file gives only its last events.
    void read(const QString& path, quint64 mostEvents, const Done& done, const Updates& updates = {},
              quint64 mostBytes = 0, bool mayBePartial = false);
    /// Returns the traces of the file that was read last. It is empty unless that has given only its last
    /// events.
    [[nodiscard]] KeptTraces takeTraces() { return std::exchange(m_traces, {}); }
    /// Makes the read fail early.
    void cancel() { m_cancelled = true; }
    /// Empty unless a file is being read.
    [[nodiscard]] QString progress() const;

    void show(std::unique_ptr<LoadedRecording> loaded) { m_opened = std::move(loaded); }
    /// The file that is shown without a job, or null.
    [[nodiscard]] const LoadedRecording* opened() const { return m_opened.get(); }
    /// The file that is shown or that the job replays, or null.
    [[nodiscard]] const LoadedRecording* file() const { return m_opened ? m_opened.get() : m_origin.get(); }
    [[nodiscard]] QString openedPath() const;
    /// The kept program of the file that was read last. It is null unless that has copies of files that have
    /// changed.
    [[nodiscard]] const std::shared_ptr<const KeptProgram>& kept() const { return m_kept; }
    /// A job is about to replay the opened file.
    const LoadedRecording& beginReplay();
    void close();
    /// Why the file rules out `verb`; empty if it does not.
    [[nodiscard]] QString whyNot(Verb verb) const;

  private:
    void stopReading();
    /// Runs `action` in the event loop, unless the read `serial` has been given up by then.
    void post(int serial, std::function<void()> action);

    std::unique_ptr<LoadedRecording> m_opened;
    std::unique_ptr<LoadedRecording> m_origin;
    std::shared_ptr<const KeptProgram> m_kept;
    KeptTraces m_traces;
    QString m_path;
    int m_percent = 0;
    int m_serial = 0; ///< The results of earlier reads are dropped.
    std::atomic<bool> m_cancelled{false};
    std::thread m_thread;
};

} // namespace stopline::replay
