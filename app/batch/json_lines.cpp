#include "app/batch/json_lines.h"

#include <QJsonDocument>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QString compact(const QJsonObject& object) {
    return QString::fromUtf8(QJsonDocument(object).toJson(QJsonDocument::Compact));
}

QJsonObject errorObject(const QString& code, const QString& message) {
    return {{u"code"_s, code}, {u"message"_s, message}};
}

QString errorCodeName(ErrorCode code) {
    switch (code) {
    case ErrorCode::TimedOut:
        return u"timeout"_s;
    case ErrorCode::Cancelled:
        return u"cancelled"_s;
    default:
        return u"failed"_s;
    }
}

QJsonObject errorObject(const Error& error) {
    return errorObject(errorCodeName(error.code), error.text);
}

} // namespace

QString replyJsonLine(const ScriptLine& line, const Reply& reply) {
    QJsonObject object{{u"line"_s, line.number},  {u"command"_s, line.text},
                       {u"verb"_s, line.name},    {u"ok"_s, !reply.error},
                       {u"data"_s, reply.data()}, {u"text"_s, QJsonArray::fromStringList(reply.text)}};
    if (reply.error) {
        object.insert(u"error", errorObject(*reply.error));
    }
    return compact(object);
}

QString invalidJsonLine(int number, const QString& message) {
    return compact({{u"line"_s, number}, {u"ok"_s, false}, {u"error"_s, errorObject(u"invalid"_s, message)}});
}

QString failureJsonLine(const Error& error, int request) {
    QJsonObject object{{u"ok"_s, false}, {u"error"_s, errorObject(error)}};
    if (request > 0) {
        object.insert(u"request", request);
    }
    return compact(object);
}

} // namespace stopline::app
