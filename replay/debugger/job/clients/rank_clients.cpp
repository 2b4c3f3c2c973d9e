// The clients that a RankProcess owns. Most ranks of a large job never need them.
#include "replay/debugger/job/clients/peeker.h"
#include "replay/debugger/job/clients/rank_debug_build.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/job/rank_table.h"

namespace stopline::replay {

SeekClient& RankProcess::seeker() {
    if (m_seeker == nullptr) {
        m_seeker = new SeekClient(*this);
    }
    return *m_seeker;
}

RankDebugBuild& RankProcess::debugBuild() {
    if (m_debugBuild == nullptr) {
        m_debugBuild = new RankDebugBuild(*this);
    }
    return *m_debugBuild;
}

Peeker& RankProcess::peeker(const RankTable& ranks) {
    if (m_peeker == nullptr) {
        m_peeker = new Peeker(*this, *ranks.live(m_rank));
    }
    return *m_peeker;
}

} // namespace stopline::replay
