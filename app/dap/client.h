#pragma once

#include "app/dap/framing.h"
#include "gdbmi/base/tasks/result.h"

#include <QSocketNotifier>

namespace stopline::app::dap {

/// The editor at the other end of standard input and output. Sending never blocks. Adapter owns it.
class Client : public QObject {
    Q_OBJECT
  public:
    /// Takes both descriptors over, so that no library and no child process can use them.
    Client();
    ~Client() override;

    /// Takes the arguments of the `initialize` request.
    void setFeatures(const QJsonObject& features) { m_features = features; }
    [[nodiscard]] bool supports(QStringView feature) const { return m_features[feature].toBool(); }
    [[nodiscard]] bool isVsCode() const { return m_features[u"clientID"].toString() == u"vscode"; }
    /// These return the client's numbers of the first line and the first column.
    [[nodiscard]] int firstLine() const { return int(m_features[u"linesStartAt1"].toBool(true)); }
    [[nodiscard]] int firstColumn() const { return int(m_features[u"columnsStartAt1"].toBool(true)); }

    void respond(const QJsonObject& request, const QJsonObject& body);
    /// With `prominent`, the client is asked to show the error in a notification.
    void refuse(const QJsonObject& request, const Error& error, bool prominent = false);
    void notify(const QString& name, const QJsonObject& body = {});
    /// Writes lines to the debug console.
    void print(const QString& lines, const QString& category = QStringLiteral("console"));
    /// Returns true if the client reads more slowly than it is sent to, and much is waiting.
    [[nodiscard]] bool congested() const;

  signals:
    void received(const stopline::app::dap::Incoming& incoming);
    /// Either direction has been closed.
    void gone();

  private:
    void send(QJsonObject message);
    void readAvailable();
    void writePending();
    void close();

    QSocketNotifier m_input;
    QSocketNotifier m_output;
    MessageReader m_reader;
    QByteArray m_pending;
    QJsonObject m_features;
    qint64 m_sent = 0;
    bool m_closed = false;
};

} // namespace stopline::app::dap
