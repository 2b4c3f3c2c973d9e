#pragma once

#include "app/remote/line_reader.h"
#include "app/remote/run_protocol.h"

#include <QLocalSocket>

#include <functional>

namespace stopline::app {

/// The server's end of one connection. It checks the peer, reads one request, and deletes itself when the
/// connection ends.
class ClientConnection : public QObject {
  public:
    using Handler = std::function<void(ClientConnection&, const RunRequest&)>;

    ClientConnection(int descriptor, QObject* parent, Handler handler);
    ~ClientConnection() override;

    /// The last event ends the connection.
    void send(const RunEvent& event);
    void refuse(const QString& why) { send({RunEvent::Kind::Refused, why}); }
    [[nodiscard]] qint64 unsentBytes() const { return m_socket.bytesToWrite(); }

  private:
    void receive();

    QLocalSocket m_socket;
    LineReader m_reader{kMostRequestBytes};
    Handler m_handler; ///< It is empty once no request is expected.
    bool m_ended = false;
};

} // namespace stopline::app
