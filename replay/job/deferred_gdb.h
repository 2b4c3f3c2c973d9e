#pragma once

#include "gdbmi/link/agent_link.h"

#include <functional>
#include <vector>

namespace stopline::replay {

/// The wait of a past process for its gdb, which it gets when the first request needs one.
class DeferredGdb : public QObject {
  public:
    /// `join` is called once gdb is wanted.
    DeferredGdb(mi::GdbSession& gdb, agent::AgentLink& link, const QVector<mi::Library>& libraries,
                std::function<void()> join);

    [[nodiscard]] bool wanted() const { return m_wanted; }
    void want();
    /// Asks for gdb, and calls `then` when it has joined or failed.
    void await(std::function<void()> then);
    /// Lets the waiting requests go.
    void finish();

  private:
    mi::GdbSession& m_gdb;
    agent::AgentLink& m_link;
    std::function<void()> m_join;
    std::vector<std::function<void()>> m_waiting;
    bool m_wanted = false;
};

} // namespace stopline::replay
