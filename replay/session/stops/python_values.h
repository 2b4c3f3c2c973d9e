// The values of Python frames, in the shapes that gdb gives those of compiled code.
#pragma once

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/session/api/session_types.h"

namespace stopline::replay {

class PythonValues {
  public:
    /// For the functions that take a handle, the scope's frame does not matter.
    PythonValues(mi::GdbSession& gdb, mi::Scope scope) : m_gdb(gdb), m_scope(scope) {}

    [[nodiscard]] static bool isHandle(const QString& handle) { return handle.startsWith(u"python "); }

    void variables(const ResultHandler<QVector<mi::Variable>>& handler) const;
    void evaluate(const QString& expression, const ResultHandler<QString>& handler) const;
    void open(const QString& expression, const ResultHandler<mi::ValueTree>& handler) const;
    void parts(const QString& handle, int from, int to,
               const ResultHandler<QVector<mi::ValueTree>>& handler) const;
    void update(const std::function<void(const QVector<mi::ValueChange>&)>& handler) const;
    void close(const QString& handle) const;
    /// Calls the counterpart in stopline_python.py of a helper for compiled code, such as "arrays.describe".
    void callCounterpart(QByteArrayView helper, const QJsonArray& arguments,
                         const ResultHandler<QJsonValue>& handler) const;

  private:
    /// The frame becomes the first argument.
    void callInFrame(const char* helper, QJsonArray arguments,
                     const ResultHandler<QJsonValue>& handler) const;

    mi::GdbSession& m_gdb;
    mi::Scope m_scope;
};

} // namespace stopline::replay
