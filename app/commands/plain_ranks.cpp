#include "app/commands/plain_ranks.h"

#include "replay/debugger/job/recorder/recording_job.h"

namespace stopline::app {

bool hasPlainRanks(const replay::RecordingJob& job) {
    for (std::int32_t i = 0; i < job.rankCount(); ++i) {
        if (const agent::AgentLink* link = job.link(RankId(i)); link == nullptr || link->status().pid <= 0) {
            return true;
        }
    }
    return job.rankCount() == 0;
}

} // namespace stopline::app
