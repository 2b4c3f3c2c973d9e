#pragma once

#include "gdbmi/gdb/gdb_process.h"
#include "replay/job/rank_view.h"
#include "replay/session/api/uses.h"

namespace stopline::replay {

/// The source files and functions of a program and its own libraries. A gdb of its own reads them, so this
/// works before the first run and delays no rank.
class SourceIndex : public QObject {
    Q_OBJECT
  public:
    SourceIndex(Uses<RankApi, JobApi, InspectorApi> session, const QString& program);
    [[nodiscard]] bool done() const { return m_pending == 0; }
    /// A file has no function and line 0.
    [[nodiscard]] const QVector<SourceLocation>& entries() const { return m_entries; }
    /// Why gdb has failed to read one of the files; empty if the entries are complete.
    [[nodiscard]] const QString& problem() const { return m_problem; }

  signals:
    void finished();

  private:
    void add(const QVector<mi::Frame>& functions);
    mi::GdbProcess m_process;
    mi::GdbSession m_gdb{&m_process};
    QVector<SourceLocation> m_entries;
    QString m_problem;
    qsizetype m_pending = 0;
};

/// The entries whose name has the letters of `pattern` in order. Exact names come first, then prefixes and
/// substrings.
[[nodiscard]] QVector<SourceLocation> matchSources(const QVector<SourceLocation>& entries,
                                                   const QString& pattern);

} // namespace stopline::replay
