#include "app/remote/run_protocol.h"

#include <QJsonArray>
#include <QJsonDocument>

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

// Both are in the order of the enumerators.
QStringList requestKinds() {
    return {u"perform"_s, u"follow"_s, u"cancel"_s, u"status"_s, u"watch"_s, u"decide"_s};
}

QStringList eventKinds() {
    return {u"accepted"_s, u"text"_s, u"json"_s,    u"note"_s,   u"progress"_s,
            u"question"_s, u"done"_s, u"pending"_s, u"refused"_s};
}

QByteArray protocolLine(const QJsonObject& object) {
    return QJsonDocument(object).toJson(QJsonDocument::Compact) + '\n';
}

QJsonObject fieldsOf(const RunRequest& request) {
    QJsonObject fields{{u"kind"_s, requestKinds().at(qsizetype(request.kind))},
                       {u"verbs"_s, QJsonArray::fromStringList(request.verbs)},
                       {u"number"_s, request.number},
                       {u"seconds"_s, request.seconds},
                       {u"json"_s, request.json},
                       {u"echo"_s, request.echo},
                       {u"readOnly"_s, request.readOnly},
                       {u"attended"_s, request.attended},
                       {u"yes"_s, request.yes}};
    if (request.pausesDeadlock) { // an older server refuses the field
        fields.insert(u"pausesDeadlock", true);
    }
    return fields;
}

} // namespace

QByteArray RunRequest::encode() const {
    return protocolLine(fieldsOf(*this));
}

Result<RunRequest> RunRequest::decode(const QByteArray& line) {
    const QJsonObject given = QJsonDocument::fromJson(line).object();
    const qsizetype index = requestKinds().indexOf(given[u"kind"].toString());
    if (index < 0) {
        return Error{ErrorCode::BadAnswer, u"the request is not a JSON object with a known `kind`"_s};
    }
    RunRequest request{.kind = Kind(index),
                       .verbs = given[u"verbs"].toVariant().toStringList(),
                       .number = given[u"number"].toInt(),
                       .seconds = std::clamp(given[u"seconds"].toInt(), 0, kMostWaitSeconds),
                       .json = given[u"json"].toBool(),
                       .echo = given[u"echo"].toBool(),
                       .readOnly = given[u"readOnly"].toBool(),
                       .attended = given[u"attended"].toBool(),
                       .yes = given[u"yes"].toBool(),
                       .pausesDeadlock = given[u"pausesDeadlock"].toBool()};
    // A field that a newer client adds may be a restriction, so none is ignored.
    const QJsonObject understood = fieldsOf(request);
    for (auto field = given.begin(); field != given.end(); ++field) {
        if (understood.value(field.key()) != field.value()) {
            return Error{
                ErrorCode::BadAnswer,
                u"the request's field `%1` is unknown or has a bad value"_s.arg(field.key().left(40))};
        }
    }
    return request;
}

QByteArray RunEvent::encode() const {
    return protocolLine({{u"kind"_s, eventKinds().at(qsizetype(kind))},
                         {u"text"_s, text},
                         {u"number"_s, number},
                         {u"trust"_s, trust},
                         {u"focus"_s, focus}});
}

Result<RunEvent> RunEvent::decode(const QByteArray& line) {
    const QJsonObject given = QJsonDocument::fromJson(line).object();
    const qsizetype index = eventKinds().indexOf(given[u"kind"].toString());
    if (index < 0) {
        return Error{ErrorCode::BadAnswer,
                     u"the run's answer cannot be read. Use the version of Stopline that serves it."_s};
    }
    return RunEvent{Kind(index), given[u"text"].toString(), given[u"number"].toInt(),
                    given[u"trust"].toObject(), given[u"focus"].toString()};
}

} // namespace stopline::app
