#include "replay/debugger/job/overdue_gdb.h"

#include "gdbmi/base/quantities/quantities.h"
#include "gdbmi/gdb/gdb_session.h"
#include "replay/debugger/link/agent_link.h"

#include <algorithm>

namespace stopline::replay {

namespace {

/// As in machine/deadline.py. 0 means no limit.
std::chrono::seconds timeForOneRead() {
    constexpr std::chrono::seconds kDefault(15);
    constexpr std::chrono::seconds kMost(3600);
    return std::min(quantity::secondsInVariable("STOPLINE_READ_SECONDS").value_or(kDefault), kMost);
}

} // namespace

OverdueGdb::OverdueGdb(agent::AgentLink& link, QObject* parent) : QObject(parent), m_link(link) {
    m_grace.setInterval(timeForOneRead());
    connect(&m_grace, &QTimer::timeout, this, [this] { m_link.checkStuckGdb(false); });
}

void OverdueGdb::watch(mi::GdbSession& gdb) {
    connect(&gdb, &mi::GdbSession::overdueChanged, this, [this](bool isOverdue) {
        if (isOverdue && m_grace.interval() > 0) {
            m_link.checkStuckGdb(true);
            m_grace.start();
        } else {
            m_grace.stop();
        }
    });
    connect(&gdb, &mi::GdbSession::died, this, [this] {
        if (m_grace.isActive()) { // it may only have been slow, so the next one gets more time
            m_grace.stop();
            m_grace.setInterval(2 * m_grace.interval());
        }
    });
}

} // namespace stopline::replay
