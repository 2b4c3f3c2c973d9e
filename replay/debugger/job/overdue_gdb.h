#pragma once

#include <QTimer>

namespace stopline::agent {
class AgentLink;
}
namespace stopline::mi {
class GdbSession;
}

namespace stopline::replay {

/// Has the agent end a gdb that has missed a deadline and stays silent. The rank then gets a new one, as
/// after any other death of its gdb. The RankProcess owns this object.
class OverdueGdb : public QObject {
  public:
    OverdueGdb(agent::AgentLink& link, QObject* parent);
    /// Call it for each gdb of the link.
    void watch(mi::GdbSession& gdb);

  private:
    agent::AgentLink& m_link;
    QTimer m_grace;
};

} // namespace stopline::replay
