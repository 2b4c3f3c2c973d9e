// The addresses at which the debugger waits for agents.
#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QHostAddress>
#include <QString>

namespace stopline::agent {

struct ListenAddress {
    QHostAddress address = QHostAddress::LocalHost; ///< The server binds to it.
    quint16 port = 0;                               ///< With 0, any free port is taken.
    QString name{};                                 ///< A host name that the agents resolve themselves.

    /// Reads ADDRESS[:PORT]. ADDRESS is an IP address (IPv6 with a port in brackets), an interface, a host
    /// name, or empty for all addresses.
    [[nodiscard]] static Result<ListenAddress> parse(const QString& text);

    [[nodiscard]] bool isLocal() const { return address.isLoopback(); }
    /// The value of kConnectVariable once the port is known.
    [[nodiscard]] QString announcement(quint16 boundPort) const;
};

} // namespace stopline::agent
