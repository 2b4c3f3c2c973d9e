#include "replay/debugger/job/recorder/output_relay.h"

#include "gdbmi/base/process/descriptors.h"
#include "tracelib/files/room_request.h"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::replay {

namespace {

/// Returns an errno, or 0. The bytes that were not written stay in `bytes`.
int writeWhole(int descriptor, QByteArrayView& bytes) {
    while (!bytes.empty()) {
        if (const ssize_t done = ::write(descriptor, bytes.data(), std::size_t(bytes.size())); done >= 0) {
            bytes = bytes.sliced(done);
        } else if (pollfd room{descriptor, POLLOUT, 0}; errno == EAGAIN) {
            ::poll(&room, 1, -1);
        } else if (errno != EINTR) {
            return errno;
        }
    }
    return 0;
}

} // namespace

OutputRelay::OutputRelay(QProcess& launcher, const QString& pattern) : m_pattern(pattern) {
    // Two pipes would not keep the order of the streams.
    launcher.setProcessChannelMode(process::ownOutputsShareFile() ? QProcess::MergedChannels
                                                                  : QProcess::SeparateChannels);
    connect(&launcher, &QProcess::readyReadStandardOutput, this,
            [this, &launcher] { pass(launcher, QProcess::StandardOutput); });
    connect(&launcher, &QProcess::readyReadStandardError, this,
            [this, &launcher] { pass(launcher, QProcess::StandardError); });
}

void OutputRelay::pass(QProcess& launcher, QProcess::ProcessChannel channel) {
    const bool errors = channel == QProcess::StandardError;
    const QByteArray bytes = errors ? launcher.readAllStandardError() : launcher.readAllStandardOutput();
    const int error = writeWithRoom(errors ? STDERR_FILENO : STDOUT_FILENO, bytes);
    if (error == EPIPE) {
        launcher.closeReadChannel(channel); // the launcher learns that its reader has gone
    } else if ((files::isLackOfRoom(error) || error == EFBIG) && !std::exchange(m_hasLostOutput, true)) {
        emit said(tr("A part of the job's output is lost, because it cannot be written (%1).")
                      .arg(qt_error_string(error)));
    }
    m_tail += bytes;
    if (m_tail.size() > 2 * kKeptBytes) {
        m_tail = tail();
    }
    if (searches()) {
        search(m_unfinished.at(errors ? 1 : 0), bytes);
    }
}

/// Returns an errno, or 0. The launcher's pipe holds its further output back meanwhile.
int OutputRelay::writeWithRoom(int descriptor, QByteArrayView bytes) {
    int error = writeWhole(descriptor, bytes);
    struct stat file {};
    if (!files::isLackOfRoom(error) || ::fstat(descriptor, &file) != 0) {
        return error;
    }
    files::RoomRequest request(file.st_dev, m_store ? &*m_store : nullptr);
    while (files::isLackOfRoom(error) && request.awaitRoom()) {
        error = writeWhole(descriptor, bytes);
        if (files::isLackOfRoom(error)) {
            emit needsRoom(file.st_dev);
        }
    }
    return error;
}

void OutputRelay::search(QByteArray& unfinished, const QByteArray& bytes) {
    constexpr qsizetype kLongestLine = 64 << 10;
    QByteArrayList lines = (unfinished + bytes).split('\n');
    unfinished = lines.takeLast().right(kLongestLine);
    if (std::ranges::any_of(lines, [this](const QByteArray& line) {
            return m_pattern.match(QString::fromUtf8(line.endsWith('\r') ? line.chopped(1) : line))
                .hasMatch();
        })) {
        m_pattern = {};
        emit matched();
    }
}

} // namespace stopline::replay
