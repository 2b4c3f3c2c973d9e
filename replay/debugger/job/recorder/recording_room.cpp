#include "replay/debugger/job/recorder/recording_room.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/model/recording/recording_writer.h"
#include "tracelib/files/disk_space.h"

#include <QDir>
#include <QTemporaryFile>

#include <filesystem>

namespace stopline::replay {

using namespace std::chrono_literals;
using namespace Qt::StringLiterals;

RecordingRoom::RecordingRoom(RecordingWriter& writer, std::function<bool()> isBusy)
    : m_writer(writer), m_isBusy(std::move(isBusy)),
      m_device(files::DiskSpace::of(writer.partName().c_str()).device) {
    m_look.callOnTimeout(this, &RecordingRoom::look);
    m_look.start(400ms);
}

/// A job that fills the disk by itself keeps a small recording of its failure.
bool RecordingRoom::takesRoom() const {
    constexpr std::uint64_t kNegligibleBytes = 256 << 10;
    return m_refuge.isEmpty() && !m_isDeleted && m_writer.bytesWritten() > kNegligibleBytes;
}

void RecordingRoom::look() {
    if (!takesRoom()) {
        m_holdsDisk.reset();
        return;
    }
    if (!m_holdsDisk) {
        m_holdsDisk.emplace(files::DiskFlag::Meaning::HoldsLog, m_device);
    }
    m_holdsDisk->raise();
    if (files::DiskFlag(files::DiskFlag::Meaning::NeedsRoom, m_device).isRaised()) {
        giveWayOn(m_device);
    }
}

/// The operation waits for 5 s. Logs and histories go within the first two, which often suffices.
void RecordingRoom::giveWayOn(dev_t device) {
    constexpr qint64 kSeriesGapMs = 1000;
    constexpr qint64 kMoveAfterMs = 1500;
    constexpr qint64 kDeleteAfterMs = 3000;
    if (device != m_device || !takesRoom() || m_isBusy()) {
        return;
    }
    if (!m_sinceLastRequest.isValid() || m_sinceLastRequest.hasExpired(kSeriesGapMs)) {
        m_sinceFirstRequest.start();
    }
    m_sinceLastRequest.start();
    const QString part = fromNative(m_writer.partName());
    if (m_sinceFirstRequest.hasExpired(kMoveAfterMs) && moveAway()) {
        emit said(tr("The disk is full, so %1 has moved to %2. The job goes on.").arg(part, m_refuge));
    } else if (m_sinceFirstRequest.hasExpired(kDeleteAfterMs)) {
        m_writer.discard();
        m_isDeleted = true;
        emit said(
            tr("The disk is full, and no temporary folder can take %1, so it is deleted. The job goes on.")
                .arg(part));
    }
}

bool RecordingRoom::moveAway() {
    // A larger file could not be copied while the job waits, and one in memory would take that from the job.
    constexpr std::uint64_t kMostMovedBytes = std::uint64_t{1} << 30;
    const std::uint64_t bytes = m_writer.bytesWritten();
    for (const QString& folder : {QDir::tempPath(), u"/var/tmp"_s}) {
        const files::DiskSpace space = files::DiskSpace::of(toNative(folder).c_str());
        if (m_refuge.isEmpty() && space.device != m_device && !space.isInMemory &&
            bytes <= std::min(kMostMovedBytes, files::fairShare(space.freeBytes, 0))) {
            m_refuge = continueIn(folder);
        }
    }
    if (m_refuge.isEmpty()) {
        return false;
    }
    m_writer.releaseReserve();
    const QString part = fromNative(m_writer.partName());
    QFile::remove(part);
    QFile::link(m_refuge, part);
    return true;
}

QString RecordingRoom::continueIn(const QString& folder) {
    QTemporaryFile copy(QDir(folder).absoluteFilePath(u"stopline-recording-XXXXXX"_s));
    if (!copy.open()) {
        return {};
    }
    std::error_code error;
    std::filesystem::copy_file(toNative(m_refuge.isEmpty() ? fromNative(m_writer.partName()) : m_refuge),
                               toNative(copy.fileName()), std::filesystem::copy_options::overwrite_existing,
                               error);
    // A QTemporaryFile would move its descriptor back to the start when it closes.
    QFile opened(copy.fileName());
    if (error || !opened.open(QIODevice::ReadWrite) || !m_writer.continueIn(opened.handle())) {
        return {};
    }
    copy.setAutoRemove(false);
    return copy.fileName();
}

void RecordingRoom::bringBack() {
    m_look.stop();
    if (m_refuge.isEmpty()) {
        return;
    }
    const QString folder = QFileInfo(fromNative(m_writer.partName())).path();
    const bool fits = m_writer.bytesWritten() <= files::DiskSpace::of(toNative(folder).c_str()).freeBytes;
    const QString returned = fits ? continueIn(folder) : QString();
    if (returned.isEmpty()) {
        emit said(
            tr("The disk has no room for the recording, which stays in %1. Copy it before that folder is "
               "cleaned.")
                .arg(m_refuge));
    } else if (std::rename(toNative(returned).c_str(), m_writer.partName().c_str()) == 0) {
        QFile::remove(std::exchange(m_refuge, {}));
    }
}

} // namespace stopline::replay
