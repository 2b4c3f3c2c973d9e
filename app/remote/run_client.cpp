#include "app/remote/run_client.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

RunClient::RunClient(RunAddress address, const RunRequest& request, QObject* parent, Handler handler)
    : QObject(parent), m_address(std::move(address)), m_handler(std::move(handler)) {
    constexpr int kGraceSeconds = 4;
    connect(&m_socket, &QLocalSocket::connected, this, [this, request] { send(request); });
    connect(&m_socket, &QLocalSocket::readyRead, this, &RunClient::receive);
    connect(
        &m_socket, &QLocalSocket::errorOccurred, this,
        [this] {
            deliver({RunEvent::Kind::Refused,
                     u"the run `%1` has gone. Its log is %2."_s.arg(m_address.name, m_address.log())});
        },
        Qt::QueuedConnection);
    m_silence.callOnTimeout(this, [this] {
        if (!m_socket.waitForReadyRead(0)) { // a pager may have blocked this process instead
            deliver(
                {RunEvent::Kind::Refused, u"the run `%1` does not answer. It may still perform the request; "
                                          u"`stopline runs` lists it."_s.arg(m_address.name)});
        }
    });
    if (request.seconds > 0) {
        m_silence.setTimerType(Qt::PreciseTimer);
        m_silence.start(std::chrono::seconds(request.seconds + kGraceSeconds));
    }
    QTimer::singleShot(0, this, [this] { m_socket.connectToServer(m_address.socket()); });
}

RunClient::~RunClient() {
    m_socket.disconnect(this);
}

void RunClient::send(const RunRequest& request) {
    const QByteArray line = request.encode();
    if (!peerIsSameUser(m_socket.socketDescriptor())) {
        deliver({RunEvent::Kind::Refused, u"another user listens on "_s + m_address.socket()});
    } else if (line.size() > kMostRequestBytes) {
        deliver({RunEvent::Kind::Refused,
                 u"the verbs are longer than 1 MiB. Put them into a file, and use `source FILE`."_s});
    } else {
        m_socket.write(line);
    }
}

void RunClient::cancel() {
    m_cancelled = true;
    if (m_number > 0) {
        new RunClient(m_address, {.kind = RunRequest::Kind::Cancel, .number = m_number}, this);
    }
}

void RunClient::receive() {
    for (const Result<QByteArray>& line : m_reader.take(m_socket.readAll())) {
        const Result<RunEvent> event = line ? RunEvent::decode(line.value()) : line.error();
        deliver(event ? event.value() : RunEvent{RunEvent::Kind::Refused, event.error().text});
    }
}

void RunClient::deliver(const RunEvent& event) {
    if (m_ended) {
        return;
    }
    if (event.kind == RunEvent::Kind::Accepted) {
        m_number = event.number;
        if (m_cancelled) {
            cancel();
        }
    }
    if (event.isLast()) {
        m_ended = true;
        deleteLater();
    }
    if (m_handler) {
        m_handler(event);
    }
}

} // namespace stopline::app
