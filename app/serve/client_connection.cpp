#include "app/serve/client_connection.h"

#include "app/remote/run_folder.h"

#include <QTimer>

namespace stopline::app {

using namespace Qt::StringLiterals;

ClientConnection::ClientConnection(int descriptor, QObject* parent, Handler handler)
    : QObject(parent), m_handler(std::move(handler)) {
    m_socket.setSocketDescriptor(descriptor);
    connect(&m_socket, &QLocalSocket::disconnected, this, &QObject::deleteLater);
    connect(&m_socket, &QLocalSocket::readyRead, this, &ClientConnection::receive);
    if (!peerIsSameUser(descriptor)) {
        refuse(u"the run belongs to another user"_s);
    }
    QTimer::singleShot(std::chrono::seconds(5), this, [this] {
        if (m_handler) {
            m_socket.waitForReadyRead(0); // this process may have been the slow one
        }
        if (m_handler) {
            refuse(u"no complete request has come within 5 s"_s);
        }
    });
}

ClientConnection::~ClientConnection() {
    constexpr int kPatienceMs = 1000;
    m_socket.disconnect(this);
    // Only when the run quits is a connection deleted before it has ended.
    while (m_ended && unsentBytes() > 0 && m_socket.waitForBytesWritten(kPatienceMs)) {
    }
}

void ClientConnection::receive() {
    const std::vector<Result<QByteArray>> lines = m_reader.take(m_socket.readAll());
    if (lines.empty() || !m_handler) {
        return;
    }
    const Result<QByteArray>& line = lines.front();
    if (const Result<RunRequest> request = line ? RunRequest::decode(line.value()) : line.error()) {
        std::exchange(m_handler, {})(*this, request.value());
    } else {
        refuse(request.error().text);
    }
}

void ClientConnection::send(const RunEvent& event) {
    if (m_ended || m_socket.state() != QLocalSocket::ConnectedState) {
        return;
    }
    m_socket.write(event.encode());
    if (event.isLast()) {
        m_ended = true;
        m_handler = {};
        m_socket.disconnectFromServer();
    }
}

} // namespace stopline::app
