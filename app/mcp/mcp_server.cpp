#include "app/mcp/mcp_server.h"

#include "app/mcp/rpc_message.h"
#include "app/mcp/tool_call.h"

#include <QCoreApplication>
#include <QJsonArray>
#include <QSocketNotifier>

#include <cerrno>
#include <cstdio>
#include <map>
#include <unistd.h>

#include <stopline_version.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

/// The revisions that begin with `initialize`, newest first. 2025-03-26 is left out: it requires batches.
QStringList handshakeRevisions() {
    return {u"2025-11-25"_s, u"2025-06-18"_s, u"2024-11-05"_s};
}

QJsonArray allRevisions() {
    return QJsonArray::fromStringList(QStringList{u"2026-07-28"_s} + handshakeRevisions());
}

/// Undefined in the revisions with a handshake.
QJsonValue revisionOf(const RpcMessage& message) {
    return message.parameters[u"_meta"][u"io.modelcontextprotocol/protocolVersion"];
}

QJsonObject serverIdentity() {
    return {{u"name"_s, u"stopline"_s}, {u"version"_s, QStringLiteral(STOPLINE_VERSION)}};
}

QJsonObject withOffer(QJsonObject result) {
    result.insert(u"capabilities", QJsonObject{{u"tools"_s, QJsonObject()}});
    result.insert(u"instructions", assistantInstructions());
    return result;
}

QJsonObject uncached(QJsonObject result) {
    result.insert(u"ttlMs", 0);
    result.insert(u"cacheScope", u"private"_s);
    return result;
}

void sendRpcLine(const QByteArray& line) {
    if (std::fwrite(line.constData(), std::size_t(line.size()), 1, stdout) != 1 || std::fflush(stdout) != 0) {
        QCoreApplication::exit(1);
    }
}

void sendResult(const RpcMessage& request, QJsonObject result) {
    if (!revisionOf(request).isUndefined()) {
        result.insert(u"resultType", u"complete"_s);
        result.insert(u"_meta", QJsonObject{{u"io.modelcontextprotocol/serverInfo"_s, serverIdentity()}});
    }
    sendRpcLine(rpcResultLine(request.id, result));
}

void sendToolResult(const RpcMessage& request, const QString& text, bool failed) {
    const QJsonObject content{{u"type"_s, u"text"_s}, {u"text"_s, text}};
    sendResult(request, {{u"content"_s, QJsonArray{content}}, {u"isError"_s, failed}});
}

class McpServer : public QObject {
  public:
    McpServer() { connect(&m_input, &QSocketNotifier::activated, this, &McpServer::receive); }

  private:
    void receive() {
        QByteArray bytes(1 << 16, Qt::Uninitialized);
        const ssize_t count = ::read(STDIN_FILENO, bytes.data(), std::size_t(bytes.size()));
        if (count < 0 && (errno == EINTR || errno == EAGAIN)) {
            return;
        }
        if (count <= 0) {
            m_input.setEnabled(false);
            QCoreApplication::quit();
            return;
        }
        for (const Result<QByteArray>& line : m_reader.take(bytes.first(count))) {
            if (!line) {
                sendRpcLine(rpcErrorLine({}, {RpcError::InvalidRequest, line.error().text}));
            } else if (!line.value().trimmed().isEmpty()) {
                dispatch(RpcMessage::parse(line.value()));
            }
        }
    }

    void dispatch(const RpcMessage& message) {
        if (message.error) {
            sendRpcLine(rpcErrorLine(message.id, *message.error));
        } else if (!message.id.isNull()) {
            if (const std::optional<RpcError> error = serve(message)) {
                sendRpcLine(rpcErrorLine(message.id, *error));
            }
        } else if (message.method == u"notifications/cancelled") {
            if (const auto call = m_calls.extract(keyOf(message.parameters[u"requestId"]))) {
                call.mapped()->cancel();
            }
        }
    }

    std::optional<RpcError> serve(const RpcMessage& request) {
        if (const QJsonValue wanted = revisionOf(request);
            !wanted.isUndefined() && !allRevisions().contains(wanted)) {
            return RpcError{RpcError::UnsupportedVersion,
                            u"Unsupported protocol version"_s,
                            {{u"supported"_s, allRevisions()}, {u"requested"_s, wanted}}};
        }
        if (request.method == u"initialize") {
            const QString wanted = request.parameters[u"protocolVersion"].toString();
            const QString chosen =
                handshakeRevisions().contains(wanted) ? wanted : handshakeRevisions().constFirst();
            sendResult(request,
                       withOffer({{u"protocolVersion"_s, chosen}, {u"serverInfo"_s, serverIdentity()}}));
        } else if (request.method == u"server/discover") {
            sendResult(request, uncached(withOffer({{u"supportedVersions"_s, allRevisions()}})));
        } else if (request.method == u"ping") {
            sendResult(request, {});
        } else if (request.method == u"tools/list") {
            QJsonArray tools;
            for (const Tool& tool : assistantTools()) {
                tools << tool.declaration();
            }
            sendResult(request, uncached({{u"tools"_s, tools}}));
        } else if (request.method == u"tools/call") {
            return callTool(request);
        } else {
            return RpcError{RpcError::UnknownMethod, u"Unknown method: "_s + request.method.left(80)};
        }
        return std::nullopt;
    }

    std::optional<RpcError> callTool(const RpcMessage& request) {
        const QString name = request.parameters[u"name"].toString();
        const QJsonValue arguments = request.parameters[u"arguments"];
        const auto tool = std::ranges::find(assistantTools(), QStringView(name), &Tool::name);
        if (tool == assistantTools().end()) {
            return RpcError{RpcError::InvalidParameters, u"Unknown tool: "_s + name.left(80)};
        }
        if (!arguments.isObject() && !arguments.isUndefined() && !arguments.isNull()) {
            return RpcError{RpcError::InvalidParameters, u"`arguments` must be an object."_s};
        }
        const QString key = keyOf(request.id);
        if (m_calls.contains(key)) {
            return RpcError{RpcError::InvalidRequest, u"A request with this id is under way."_s};
        }
        const Result<ToolPlan> plan = tool->plan(arguments.toObject());
        if (!plan) {
            sendToolResult(request, plan.error().text, true);
            return std::nullopt;
        }
        auto* owner = new QObject(this);
        m_calls[key] = new ToolCall(plan.value(), owner, [=, this](const QString& text, bool failed) {
            if (const auto call = m_calls.find(key);
                call != m_calls.end() && call->second->parent() == owner) {
                m_calls.erase(call);
                sendToolResult(request, text, failed);
            }
            owner->deleteLater();
        });
        return std::nullopt;
    }

    static QString keyOf(const QJsonValue& id) {
        return id.isString() ? u"\"%1"_s.arg(id.toString()) : id.toVariant().toString();
    }

    QSocketNotifier m_input{STDIN_FILENO, QSocketNotifier::Read};
    LineReader m_reader{kMostRequestBytes};
    std::map<QString, ToolCall*> m_calls; ///< those that owe a reply, which a cancelled one does not
};

} // namespace

int runMcpServer() {
    McpServer server;
    return QCoreApplication::exec();
}

} // namespace stopline::app
