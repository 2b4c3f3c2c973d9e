#include "app/mcp/rpc_message.h"

#include <QJsonDocument>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QByteArray rpcLine(const QJsonValue& id, const QString& key, const QJsonObject& body) {
    QJsonObject message{{u"jsonrpc"_s, u"2.0"_s}, {key, body}};
    if (!id.isNull()) {
        message.insert(u"id", id);
    }
    return QJsonDocument(message).toJson(QJsonDocument::Compact) + '\n';
}

} // namespace

RpcMessage RpcMessage::parse(const QByteArray& line) {
    QJsonParseError syntax;
    const QJsonObject object = QJsonDocument::fromJson(line, &syntax).object();
    if (syntax.error != QJsonParseError::NoError) {
        return {.error = RpcError{RpcError::Parse, u"The message is not JSON: "_s + syntax.errorString()}};
    }
    if (!object.contains(u"method") && (object.contains(u"result") || object.contains(u"error"))) {
        return {};
    }
    const QJsonValue given = object[u"id"];
    const bool hasId = given.isString() || given.isDouble();
    RpcMessage message{hasId ? given : QJsonValue(), object[u"method"].toString(),
                       object[u"params"].toObject()};
    if (object[u"jsonrpc"].toString() != u"2.0" || message.method.isEmpty() ||
        (!hasId && !given.isUndefined()) || (object.contains(u"params") && !object[u"params"].isObject())) {
        message.error =
            RpcError{RpcError::InvalidRequest, u"The message is not one request of JSON-RPC 2.0."_s};
    }
    return message;
}

QByteArray rpcResultLine(const QJsonValue& id, const QJsonObject& result) {
    return rpcLine(id, u"result"_s, result);
}

QByteArray rpcErrorLine(const QJsonValue& id, const RpcError& error) {
    QJsonObject body{{u"code"_s, int(error.code)}, {u"message"_s, error.message}};
    if (!error.data.isEmpty()) {
        body.insert(u"data", error.data);
    }
    return rpcLine(id, u"error"_s, body);
}

} // namespace stopline::app
