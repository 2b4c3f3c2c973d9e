#pragma once

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/session/api/session_types.h"

namespace stopline::replay {

/// Presents each Fortran module of one gdb as a value whose parts are the module's variables. The value's
/// expression and handle are both "module NAME".
class FortranModules : public QObject {
    Q_OBJECT
  public:
    /// The instance that belongs to this gdb and ends with it.
    static FortranModules& of(mi::GdbSession& gdb);
    [[nodiscard]] static bool isModule(const QString& name) { return name.startsWith(u"module "); }

    /// Empty unless the frame is Fortran.
    void list(mi::Scope scope, const ResultHandler<QVector<mi::Variable>>& handler);
    /// Adds "module::" to the names that the frame cannot see.
    void qualify(mi::Scope scope, const QString& expression, const ResultHandler<QString>& handler);
    void open(mi::Scope scope, const QString& name, const ResultHandler<mi::ValueTree>& handler);
    void parts(const QString& name, int from, int to, const ResultHandler<QVector<mi::ValueTree>>& handler);
    /// Reports the open modules in which an array was allocated or resized, which gdb does not notice.
    void update(const std::function<void(const QVector<mi::ValueChange>&)>& handler);
    void close(const QString& name);

  private:
    explicit FortranModules(mi::GdbSession& gdb) : QObject(&gdb), m_gdb(gdb) {}
    struct Opened {
        QJsonArray layout;
        QStringList handles;
    };
    mi::GdbSession& m_gdb;
    mi::Scope m_scope; ///< the frame last looked at
    std::map<QString, Opened> m_opened;
};

} // namespace stopline::replay
