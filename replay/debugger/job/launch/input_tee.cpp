#include "replay/debugger/job/launch/input_tee.h"

#include "gdbmi/base/process/descriptors.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>
#include <utility>

namespace stopline::replay {

namespace {
constexpr int kOfferLookMs = 10;
constexpr int kLaterMs = 200;

/// Reading a terminal that another job has would stop us.
bool isOthersTerminal(int fd) {
    const pid_t group = ::tcgetpgrp(fd);
    return group >= 0 && group != ::getpgrp();
}

/// The next bytes, which stay in the input. Empty at its end, and for a terminal.
QByteArray peekInput(int fd) {
    std::array<char, PIPE_BUF> bytes{};
    const off_t at = ::lseek(fd, 0, SEEK_CUR);
    ssize_t got = at >= 0 ? ::pread(fd, bytes.data(), bytes.size(), at) : ::recv(fd, bytes.data(), bytes.size(), MSG_PEEK | MSG_DONTWAIT);
    if (std::array<int, 2> copy{}; got < 0 && ::pipe2(copy.data(), O_CLOEXEC) == 0) {
        got = ::tee(fd, copy[1], bytes.size(), SPLICE_F_NONBLOCK) > 0 ? ::read(copy[0], bytes.data(), bytes.size()) : 0;
        ::close(copy[0]);
        ::close(copy[1]);
    }
    return {bytes.data(), std::max<qsizetype>(got, 0)};
}
} // namespace

InputTee::InputTee(int fd, QProcess& launcher, QObject* parent) : QObject(parent), m_fd(::fcntl(fd, F_GETFD) < 0 ? -1 : fd) {
    if (::pipe2(m_pipe.data(), O_CLOEXEC | O_NONBLOCK) != 0) {
        launcher.setInputChannelMode(QProcess::ForwardedInputChannel);
        return;
    }
    launcher.setStandardInputFile(QString::fromStdString(process::ownDescriptorLink(m_pipe[0]))); // opened anew, so it blocks
    m_writable.setSocket(m_pipe[1]);
    m_later.setSingleShot(true);
    m_later.callOnTimeout(this, [this] { m_readable.setEnabled(true); });
    m_offerWatch.callOnTimeout(this, &InputTee::settleOffer);
    connect(&m_readable, &QSocketNotifier::activated, this, &InputTee::read);
    connect(&m_writable, &QSocketNotifier::activated, this, &InputTee::write);
    connect(&launcher, &QProcess::stateChanged, this, [this](QProcess::ProcessState state) {
        if (state == QProcess::NotRunning) { // before finished(), at which the recording is written
            settleOffer();
            m_offerWatch.stop();
            m_later.stop();
            m_readable.setEnabled(false);
            m_writable.setEnabled(false);
        }
    });
}

InputTee::~InputTee() {
    m_writable.setEnabled(false);
    for (const int one : m_pipe) {
        if (one >= 0) {
            ::close(one);
        }
    }
}

void InputTee::start() {
    if (m_pipe[1] < 0) {
        return;
    }
    if (m_fd < 0) { // started without any
        end();
        return;
    }
    m_readable.setSocket(m_fd);
    m_readable.setEnabled(true);
}

void InputTee::read() {
    m_readable.setEnabled(false);
    if (isOthersTerminal(m_fd)) {
        m_later.start(kLaterMs);
        return;
    }
    m_offer = m_bytes.isEmpty() ? peekInput(m_fd) : QByteArray();
    if (!m_offer.isEmpty() && ::write(m_pipe[1], m_offer.constData(), std::size_t(m_offer.size())) > 0) { // all or nothing
        m_offerWatch.start(kOfferLookMs);
        return;
    }
    m_offer.clear();
    std::array<char, 64 << 10> buffer{};
    const ssize_t got = ::read(m_fd, buffer.data(), buffer.size());
    if (got > 0) {
        m_unwritten = QByteArray(buffer.data(), got);
        keep(m_unwritten);
        write();
    } else if (got < 0 && (errno == EAGAIN || errno == EINTR)) {
        m_readable.setEnabled(true);
    } else {
        end();
    }
}

void InputTee::write() {
    const ssize_t sent = ::write(m_pipe[1], m_unwritten.constData(), std::size_t(m_unwritten.size()));
    m_unwritten.remove(0, std::max<qsizetype>(sent, 0));
    m_writable.setEnabled(!m_unwritten.isEmpty());
    m_readable.setEnabled(m_unwritten.isEmpty());
}

void InputTee::keep(QByteArrayView bytes) {
    const qsizetype room = kMostBytes - m_bytes.size();
    m_bytes.append(bytes.first(std::min(bytes.size(), room)));
    m_cutShort = m_cutShort || bytes.size() > room;
}

/// Takes from our input as much as the launcher has read.
void InputTee::settleOffer() {
    int unread = 0;
    if (m_offer.isEmpty() || ::ioctl(m_pipe[0], FIONREAD, &unread) != 0 || unread >= m_offer.size()) {
        m_offerWatch.setInterval(std::min(m_offerWatch.interval() + 1, kLaterMs));
        return;
    }
    const qsizetype taken = m_offer.size() - unread;
    keep(m_offer.first(taken));
    if (pollfd input{m_fd, POLLIN, 0}; ::poll(&input, 1, 0) > 0) { // another reader may have been faster
        [[maybe_unused]] const ssize_t got = ::read(m_fd, m_offer.data(), std::size_t(taken));
    }
    m_offer.remove(0, taken);
    if (m_offer.isEmpty()) {
        m_offerWatch.stop();
        m_readable.setEnabled(true);
    }
}

/// The launcher gets the end behind all that it has not taken yet.
void InputTee::end() {
    m_ended = true;
    ::close(std::exchange(m_pipe[1], -1));
}

} // namespace stopline::replay
