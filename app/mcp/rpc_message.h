// JSON-RPC 2.0, as the Model Context Protocol uses it.
#pragma once

#include <QJsonObject>

#include <optional>

namespace stopline::app {

struct RpcError {
    enum Code {
        Parse = -32700,
        InvalidRequest = -32600,
        UnknownMethod = -32601,
        InvalidParameters = -32602,
        UnsupportedVersion = -32022,
    };
    Code code;
    QString message;
    QJsonObject data{};
};

struct RpcMessage {
    QJsonValue id{};  ///< It is null in a notification, a response, or a message without a valid one.
    QString method{}; ///< It is empty in a response.
    QJsonObject parameters{};
    std::optional<RpcError> error{};

    [[nodiscard]] static RpcMessage parse(const QByteArray& line);
};

[[nodiscard]] QByteArray rpcResultLine(const QJsonValue& id, const QJsonObject& result);
[[nodiscard]] QByteArray rpcErrorLine(const QJsonValue& id, const RpcError& error);

} // namespace stopline::app
