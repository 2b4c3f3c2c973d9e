#pragma once

#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/uses.h"

#include <atomic>
#include <thread>

namespace stopline::replay {

/// Lists the source files and functions of a program and its own libraries. A thread of its own reads them,
/// so this works before the first run and delays no rank. The verb or window that creates the index owns it.
class SourceIndex : public QObject {
    Q_OBJECT
  public:
    SourceIndex(Uses<RankApi, JobApi, InspectorApi> session, const QString& program);
    ~SourceIndex() override;
    [[nodiscard]] bool done() const { return m_done; }
    /// The entry of a file has no function, and has line 0.
    [[nodiscard]] const QVector<SourceLocation>& entries() const { return m_entries; }
    /// See fortranBindingsIn(). No breakpoint can have these names.
    [[nodiscard]] const QVector<SourceLocation>& bindings() const { return m_bindings; }
    /// Why one of the files cannot be read completely; empty if the entries are complete.
    [[nodiscard]] const QString& problem() const { return m_problem; }

  signals:
    void finished();

  private:
    /// Runs on the thread.
    void read(const QStringList& files);

    QVector<SourceLocation> m_entries;
    QVector<SourceLocation> m_bindings;
    QString m_problem;
    bool m_done = false;
    std::atomic<bool> m_cancelled = false;
    std::thread m_reader;
};

/// The entries whose name has the letters of `pattern` in order. Exact names come first, then prefixes and
/// substrings.
[[nodiscard]] QVector<SourceLocation> matchSources(const QVector<SourceLocation>& entries,
                                                   const QString& pattern);

} // namespace stopline::replay
