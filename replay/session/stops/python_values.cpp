#include "replay/session/stops/python_values.h"

#include "replay/job/user_frames.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// A row has a name, a type, a value, a number of parts, and a handle or whether it is an argument.
mi::ValueTree treeOfRow(const QJsonValue& row) {
    return {row[4].toString(), row[0].toString(), row[1].toString(), row[2].toString(), row[3].toInt()};
}

mi::Variable variableOfRow(const QJsonValue& row) {
    return {row[0].toString(), row[1].toString(), row[2].toString(), row[4].toBool(), row[3].toInt() > 0};
}

template <typename T>
ResultHandler<QJsonValue> convertingRows(T (*convert)(const QJsonValue&),
                                         const ResultHandler<QVector<T>>& handler) {
    return [convert, handler](const Result<QJsonValue>& rows) {
        QVector<T> converted;
        for (const QJsonValue row : rows ? rows.value().toArray() : QJsonArray()) {
            converted << convert(row);
        }
        handler(rows ? Result<QVector<T>>(converted) : rows.error());
    };
}

} // namespace

void PythonValues::callInFrame(const char* helper, QJsonArray arguments,
                               const ResultHandler<QJsonValue>& handler) const {
    arguments.prepend(m_scope.frame - kFirstPythonLevel);
    mi::callHelper(m_gdb, {m_scope.thread, 0}, helper, arguments, handler);
}

void PythonValues::variables(const ResultHandler<QVector<mi::Variable>>& handler) const {
    callInFrame("python.variables", {}, convertingRows(variableOfRow, handler));
}

void PythonValues::evaluate(const QString& expression, const ResultHandler<QString>& handler) const {
    callInFrame("python.evaluate", {expression}, [handler](const Result<QJsonValue>& text) {
        handler(text ? Result<QString>(text.value().toString()) : text.error());
    });
}

void PythonValues::open(const QString& expression, const ResultHandler<mi::ValueTree>& handler) const {
    callInFrame("python.open_value", {expression}, [handler](const Result<QJsonValue>& row) {
        handler(row ? Result<mi::ValueTree>(treeOfRow(row.value())) : row.error());
    });
}

void PythonValues::parts(const QString& handle, int from, int to,
                         const ResultHandler<QVector<mi::ValueTree>>& handler) const {
    mi::callHelper(m_gdb, {m_scope.thread, 0}, "python.parts", {handle, from, to},
                   convertingRows(treeOfRow, handler));
}

void PythonValues::update(const std::function<void(const QVector<mi::ValueChange>&)>& handler) const {
    if (!runsPython(m_gdb)) {
        handler({});
        return;
    }
    mi::callHelper(
        m_gdb, {m_scope.thread, 0}, "python.changes", {}, [handler](const Result<QJsonValue>& listed) {
            QVector<mi::ValueChange> changes;
            for (const QJsonValue one : listed ? listed.value().toArray() : QJsonArray()) {
                const bool reshaped = one[u"reshaped"].toBool();
                changes.append({one[u"handle"].toString(), one[u"value"].toString(),
                                reshaped ? one[u"type"].toString() : QString(),
                                reshaped ? one[u"parts"].toInt() : -1, !one[u"gone"].toBool(), reshaped});
            }
            handler(changes);
        });
}

void PythonValues::close(const QString& handle) const {
    mi::callHelper(m_gdb, {}, "python.close", {handle}, [](const Result<QJsonValue>&) {});
}

void PythonValues::callCounterpart(QByteArrayView helper, const QJsonArray& arguments,
                                   const ResultHandler<QJsonValue>& handler) const {
    constexpr std::pair<QByteArrayView, const char*> kCounterparts[] = {
        {"arrays.describe", "python.describe"},
        {"breakpoints.locate", "python.watched_memory"},
        {"origin.explain", "python.explain"},
        {"origin.locate", "python.locate"}};
    for (const auto& [native, python] : kCounterparts) {
        if (native == helper) {
            callInFrame(python, arguments, handler);
            return;
        }
    }
    QMetaObject::invokeMethod(
        &m_gdb,
        [handler] {
            handler(Error{ErrorCode::GdbError, u"This does not work in a Python frame."_s});
        },
        Qt::QueuedConnection);
}

} // namespace stopline::replay
