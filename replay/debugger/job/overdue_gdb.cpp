#include "replay/debugger/job/overdue_gdb.h"

#include "gdbmi/gdb/gdb_session.h"
#include "replay/debugger/link/agent_link.h"

#include <algorithm>

namespace stopline::replay {

namespace {

/// As in machine/deadline.py. 0 means no limit.
std::chrono::seconds timeForOneRead() {
    constexpr int kDefaultSeconds = 15;
    constexpr int kMostSeconds = 3600;
    bool isSet = false;
    const int seconds = qEnvironmentVariableIntValue("STOPLINE_READ_SECONDS", &isSet);
    return std::chrono::seconds(isSet && seconds >= 0 ? std::min(seconds, kMostSeconds) : kDefaultSeconds);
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
