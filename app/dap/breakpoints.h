#pragma once

#include "app/dap/deadlock_guard.h"
#include "app/dap/variables.h"

namespace stopline::app::dap {

/// Mirrors the client's breakpoints in the session, and reports where they were set. Breakpoints that are
/// typed in the console stay unknown to the client. The server owns it.
class Breakpoints : public QObject {
  public:
    Breakpoints(Adapter& adapter, const Frames& frames, const Variables& variables, DeadlockGuard& deadlocks);

    /// Follows a change of the launch configuration.
    void reconfigure();

  private:
    struct Entry {
        replay::BreakpointSpec spec;
        QString path{}; ///< The file of a source breakpoint, as the client names it.
        int line = 0;
        std::map<RankId, replay::FrameId> frames{}; ///< The frames of a data breakpoint.
        QString problem{}; ///< The problem with the breakpoint as the client has sent it.
        QString refusal{}; ///< The session's refusal, which holds for the present job.
        int id = 0;        ///< The id by which the client knows it.
        int sessionId = 0;
        QJsonObject reported{};
    };
    using Group = std::vector<Entry>;

    Task<> setSource(Context& c, Request& request);
    Task<> setFunctions(Context& c, Request& request);
    Task<> setExceptions(Context& c, Request& request);
    Task<> setData(Context& c, Request& request);
    Task<> dataInfo(Context& c, Request& request);

    [[nodiscard]] Entry read(const QJsonValue& wanted, replay::BreakpointKind kind,
                             const QString& location) const;
    /// Breakpoints that have not changed are kept, with their hit counts.
    Task<> replace(Context& c, QString name, Group wanted);
    void insert(Entry& entry);
    [[nodiscard]] QJsonObject describe(const Entry& entry,
                                       const QVector<replay::UserBreakpoint>& known) const;
    void reportChanges();

    Adapter& m_adapter;
    replay::BreakpointApi& m_table;
    const Frames& m_frames;
    const Variables& m_variables;
    DeadlockGuard& m_deadlocks;
    std::map<QString, Group> m_groups; ///< Each request replaces one group.
    QTimer m_due;
    int m_lastId = 0;
};

} // namespace stopline::app::dap
