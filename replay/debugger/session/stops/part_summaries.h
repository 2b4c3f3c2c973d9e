#pragma once

#include "gdbmi/gdb/gdb_session.h"

#include <QMap>

namespace stopline::replay {

/// Replaces gdb's "{...}" and "[5]" by the bounds and the first values of a part, and keeps them up to date.
/// It is a member of KeptValues.
class PartSummaries : public QObject {
  public:
    using Parts = QVector<mi::ValueTree>;
    using Changes = QVector<mi::ValueChange>;

    explicit PartSummaries(mi::GdbSession& gdb) : m_gdb(gdb) {}

    /// The handles are those of gdb's variable objects.
    void describe(const Parts& parts, const std::function<void(Parts)>& done);
    void update(const Changes& changes, const std::function<void(Changes)>& done);
    void close(const QString& handle);

  private:
    /// Passes the handles whose texts have changed. One that cannot be read gets gdb's placeholder.
    void read(const QStringList& handles, const std::function<void(const QStringList&)>& done);

    mi::GdbSession& m_gdb;
    QMap<QString, QString> m_texts; ///< The keys are handles.
};

} // namespace stopline::replay
