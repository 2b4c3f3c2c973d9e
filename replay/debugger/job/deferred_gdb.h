#pragma once

#include "gdbmi/gdb/gdb_session.h"

#include <functional>
#include <vector>

namespace stopline::replay {

/// Keeps the requests of a process that gets its gdb only when the first request needs one. The RankProcess
/// owns it.
class DeferredGdb : public QObject {
    Q_OBJECT
  public:
    /// `join` is called once gdb is wanted, and has the agent start it.
    DeferredGdb(mi::GdbSession& gdb, const QVector<mi::Library>& libraries, std::function<void()> join);

    /// The libraries that the process has now.
    void expect(const QVector<mi::Library>& libraries);

    /// The process holds in the checkpoint of a stop at this address. It returns there as part of joining.
    void setStopAddress(quint64 address) { m_stopAddress = address; }
    /// It is 0 for a place at an event.
    [[nodiscard]] quint64 stopAddress() const { return m_stopAddress; }
    /// Call it at each stop while gdb joins. False if the process is at its place.
    bool runOn();

    [[nodiscard]] bool wanted() const { return m_wanted; }
    void want();
    /// Asks for gdb, and calls `then` when it has joined or failed.
    void await(std::function<void()> then);
    /// Lets the waiting requests go.
    void finish();

  private:
    mi::GdbSession& m_gdb;
    std::function<void()> m_join;
    std::vector<std::function<void()>> m_waiting;
    quint64 m_stopAddress = 0;
    bool m_wanted = false;
    bool m_ranOn = false;
};

} // namespace stopline::replay
