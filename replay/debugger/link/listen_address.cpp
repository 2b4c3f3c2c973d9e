#include "replay/debugger/link/listen_address.h"

#include "replay/protocol/agent_protocol.h"

#include <QNetworkInterface>
#include <QRegularExpression>

#include <algorithm>

namespace stopline::agent {
namespace {

QString withPort(const QString& host, quint16 port) {
    return (host.contains(u':') ? u'[' + host + u']' : host) + u':' + QString::number(port);
}

} // namespace

Result<ListenAddress> ListenAddress::parse(const QString& text) {
    if (const QHostAddress whole(text); !whole.isNull()) {
        return ListenAddress{whole};
    }
    static const QRegularExpression form(
        QStringLiteral(R"(\A(?|\[([0-9a-fA-F:.]+)\]|([A-Za-z0-9._-]{0,253}))(?::([0-9]{1,5}))?\z)"));
    const auto match = form.match(text);
    const uint number = match.captured(2).toUInt();
    if (!match.hasMatch() || number > UINT16_MAX) {
        return Error{
            ErrorCode::BadAnswer,
            QStringLiteral(
                "--listen needs ADDRESS[:PORT], such as 10.0.0.5, ib0:7000 or [fd00::5]:7000, not `%1`.")
                .arg(text)};
    }
    const QString host = match.captured(1);
    ListenAddress result{host == u"localhost" ? QHostAddress(QHostAddress::LocalHost) : QHostAddress(host),
                         quint16(number)};
    if (result.address.isNull()) {
        result.address = QNetworkInterface::interfaceFromName(host).addressEntries().value(0).ip();
    }
    if (result.address.isNull()) {
        result.address = QHostAddress::Any;
        result.name = host;
    }
    return result;
}

QString ListenAddress::announcement(quint16 boundPort) const {
    if (isLocal()) {
        return withPort(address.toString(), boundPort);
    }
    QStringList candidates;
    if (!name.isEmpty()) {
        candidates << withPort(name, boundPort);
    } else if (address.isEqual(QHostAddress::Any, QHostAddress::ConvertUnspecifiedAddress)) {
        for (const QHostAddress& own : QNetworkInterface::allAddresses()) {
            // An IPv6 link-local address needs a scope that only the other host knows.
            if (!own.isLoopback() && own.scopeId().isEmpty()) {
                candidates << withPort(own.toString(), boundPort);
            }
        }
        candidates << withPort(QStringLiteral("127.0.0.1"), boundPort);
    } else {
        candidates << withPort(address.toString(), boundPort);
    }
    return QLatin1StringView(kTlsPrefix) + candidates.join(QLatin1Char(kAddressSeparator));
}

} // namespace stopline::agent
