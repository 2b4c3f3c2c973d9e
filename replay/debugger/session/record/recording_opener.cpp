#include "replay/debugger/session/record/recording_opener.h"

#include "replay/debugger/job/history/stored_history.h"
#include "replay/debugger/job/stored/kept_program.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/model/timeline/background.h"

#include <QElapsedTimer>
#include <QFileInfo>

namespace stopline::replay {

void RecordingOpener::read(const QString& path, quint64 mostEvents, const Done& done, const Updates& updates,
                           quint64 mostBytes, bool mayBePartial) {
    stopReading();
    m_path = path;
    m_cancelled = false;
    m_percent = 0;
    m_thread =
        inBackground([this, path, mostEvents, mostBytes, mayBePartial, done, updates, serial = m_serial] {
            LoadObserver observer;
            observer.preview = [&](std::unique_ptr<Recording> start) {
                if (updates.preview) {
                    post(serial, [updates, shared = std::make_shared<std::unique_ptr<Recording>>(
                                               std::move(start))] { updates.preview(std::move(*shared)); });
                }
            };
            QElapsedTimer sinceReport;
            sinceReport.start();
            observer.progress = [&](int percent) {
                constexpr int kReportEveryMs = 250;
                if (updates.progressed && sinceReport.hasExpired(kReportEveryMs)) {
                    sinceReport.restart();
                    post(serial, [this, updates, percent] {
                        m_percent = percent;
                        updates.progressed();
                    });
                }
            };
            auto loaded =
                std::make_shared<std::unique_ptr<LoadedRecording>>(std::make_unique<LoadedRecording>());
            // Any event of a long history can be visited.
            const bool mayHaveHistory = StoredHistory::mayExist(path);
            const bool needsOnlyEnd = mostEvents == kDefaultHistoryEvents && !mayHaveHistory;
            KeptTraces traces;
            if (mayBePartial && !mayHaveHistory) {
                observer.keep = [&traces](KeptTraces all) { traces = std::move(all); };
            }
            const QString error =
                loadRecording(path, **loaded, &m_cancelled, mostEvents, Tallied::No, &observer, mostBytes,
                              {.eventsWithImages = needsOnlyEnd ? kRecentEvents : 0});
            QStringList notes;
            const auto kept =
                error.isEmpty() ? KeptProgram::unpack(path, (*loaded)->file, notes, &m_cancelled) : nullptr;
            if (kept && kept->hasCode()) { // the warnings about rebuilt programs do not apply
                (*loaded)->notes.remove(0, std::ssize((*loaded)->sites.changed()));
            }
            (*loaded)->notes << notes;
            post(serial, [this, loaded, kept, traces, error, done] {
                stopReading();
                m_kept = kept;
                m_traces = traces;
                done(std::move(*loaded), error);
            });
        });
}

void RecordingOpener::post(int serial, std::function<void()> action) {
    QMetaObject::invokeMethod(
        this,
        [this, serial, run = std::move(action)] {
            if (serial == m_serial) {
                run();
            }
        },
        Qt::QueuedConnection);
}

QString RecordingOpener::progress() const {
    if (!m_thread.joinable()) {
        return {};
    }
    const QString reading = QStringLiteral("Reading %1").arg(QFileInfo(m_path).fileName());
    return m_percent == 0 ? reading : reading + QStringLiteral(", %1 %").arg(m_percent);
}

QString RecordingOpener::openedPath() const {
    return m_opened != nullptr ? m_opened->path : QString();
}

const LoadedRecording& RecordingOpener::beginReplay() {
    m_origin = std::move(m_opened);
    return *m_origin;
}

void RecordingOpener::close() {
    stopReading();
    m_kept.reset();
    m_traces.clear();
    m_origin.reset();
    m_opened.reset();
}

QString RecordingOpener::whyNot(Verb verb) const {
    if (!m_thread.joinable() && m_opened == nullptr) {
        return {};
    }
    if (m_opened == nullptr) {
        return QStringLiteral("a recording is being read; cancel that first");
    }
    const QString name = QFileInfo(m_opened->path).fileName();
    switch (verb) {
    case Verb::Go:
    case Verb::Replay:
    case Verb::Rollback:
    case Verb::Forward:
        return m_opened->file.command.empty()
                   ? QStringLiteral(
                         "%1 does not say by which command it was made: it cannot be executed again")
                         .arg(name)
                   : QString();
    case Verb::Undo:
        return QStringLiteral("there is nothing to undo");
    case Verb::Run:
    case Verb::Restart:
        return QStringLiteral("%1 is a recording, shown without its job; Replay run executes it again, a new "
                              "launch starts another job")
            .arg(name);
    default:
        return QStringLiteral("%1 is a recording: there is no job to control. Replay run, or Go to stopline, "
                              "executes it again")
            .arg(name);
    }
}

void RecordingOpener::stopReading() {
    ++m_serial;
    cancel();
    if (m_thread.joinable()) {
        m_thread.join();
    }
}

} // namespace stopline::replay
