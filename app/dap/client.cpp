#include "app/dap/client.h"

#include <cerrno>
#include <climits>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;

namespace {

int privateCopy(int descriptor) {
    return ::fcntl(descriptor, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
}

bool writable(qintptr descriptor, int timeoutMs) {
    pollfd wanted{int(descriptor), POLLOUT, 0};
    return ::poll(&wanted, 1, timeoutMs) > 0;
}

bool isTransient(ssize_t result) {
    return result < 0 && (errno == EINTR || errno == EAGAIN);
}

QJsonObject responseTo(const QJsonObject& request, bool success, const QJsonObject& body) {
    return {{u"type"_s, u"response"_s},
            {u"request_seq"_s, request[u"seq"].toInteger()},
            {u"command"_s, request[u"command"].toString()},
            {u"success"_s, success},
            {u"body"_s, body}};
}

} // namespace

Client::Client()
    : m_input(privateCopy(STDIN_FILENO), QSocketNotifier::Read),
      m_output(privateCopy(STDOUT_FILENO), QSocketNotifier::Write) {
    if (const int nothing = ::open("/dev/null", O_RDONLY | O_CLOEXEC); nothing >= 0) {
        ::dup2(nothing, STDIN_FILENO);
        ::close(nothing);
    }
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    m_output.setEnabled(false);
    connect(&m_input, &QSocketNotifier::activated, this, &Client::readAvailable);
    connect(&m_output, &QSocketNotifier::activated, this, &Client::writePending);
    if (!m_input.isValid() || !m_output.isValid()) {
        close();
    }
}

Client::~Client() {
    constexpr int kPatienceMs = 1000;
    while (!m_pending.isEmpty() && writable(m_output.socket(), kPatienceMs)) {
        writePending();
    }
}

void Client::respond(const QJsonObject& request, const QJsonObject& body) {
    send(responseTo(request, true, body));
}

void Client::refuse(const QJsonObject& request, const Error& error, bool prominent) {
    const bool cancelled = error.code == ErrorCode::Cancelled;
    const QJsonObject details{
        {u"id"_s, int(error.code)}, {u"format"_s, error.text}, {u"showUser"_s, prominent && !cancelled}};
    QJsonObject response = responseTo(request, false, {{u"error"_s, details}});
    response[u"message"] = cancelled ? u"cancelled"_s : error.text;
    send(response);
}

void Client::notify(const QString& name, const QJsonObject& body) {
    if (name.startsWith(u"stopline/") && !isVsCode() && !supports(u"supportsStoplineEvents")) {
        return; // other clients complain of events that they do not know
    }
    send({{u"type"_s, u"event"_s}, {u"event"_s, name}, {u"body"_s, body}});
}

void Client::print(const QString& lines, const QString& category) {
    notify(u"output"_s, {{u"category"_s, category}, {u"output"_s, QString(lines + u'\n')}});
}

bool Client::congested() const {
    return m_pending.size() > kMaxMessageBytes;
}

void Client::send(QJsonObject message) {
    if (m_output.isValid()) {
        message[u"seq"] = ++m_sent;
        m_pending += framed(message);
        writePending();
    }
}

void Client::readAvailable() {
    QByteArray bytes(1 << 16, Qt::Uninitialized);
    const ssize_t count = ::read(int(m_input.socket()), bytes.data(), std::size_t(bytes.size()));
    if (count <= 0) {
        if (!isTransient(count)) {
            close();
        }
        return;
    }
    m_reader.append(bytes.first(count));
    while (const std::optional<Incoming> incoming = m_reader.next()) {
        emit received(*incoming);
    }
}

/// O_NONBLOCK would also affect other holders of the pipe. A writable pipe takes PIPE_BUF bytes at once.
void Client::writePending() {
    while (!m_pending.isEmpty() && writable(m_output.socket(), 0)) {
        const auto size = std::min<std::size_t>(std::size_t(m_pending.size()), PIPE_BUF);
        const ssize_t count = ::write(int(m_output.socket()), m_pending.constData(), size);
        if (count >= 0) {
            m_pending.remove(0, count);
        } else if (!isTransient(count)) {
            m_pending.clear();
            close();
        }
    }
    m_output.setEnabled(!m_pending.isEmpty());
}

void Client::close() {
    m_input.setEnabled(false);
    if (!std::exchange(m_closed, true)) {
        QMetaObject::invokeMethod(this, &Client::gone, Qt::QueuedConnection);
    }
}

} // namespace stopline::app::dap
