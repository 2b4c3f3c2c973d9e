#include "replay/agent/past/replay_starter.h"

namespace stopline::agent {

std::unique_ptr<ReplayProcess> ReplayStarter::prepare() {
    m_shadow.stop();
    auto process = std::make_unique<ReplayProcess>(m_rank.header(), m_rank.files.flush());
    if (!process->valid()) {
        return nullptr;
    }
    m_budgets.enforce();
    m_report.send();
    process->replay().ignoresSends = m_rank.control.replay.ignoresSends;
    process->replay().awaitsContents = m_rank.use == DataUse::Domino ? 1 : 0;
    return process;
}

} // namespace stopline::agent
