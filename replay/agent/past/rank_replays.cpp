#include "replay/agent/past/rank_replays.h"

#include "replay/protocol/host/agent_hold.h"

namespace stopline::agent {

RankReplays::RankReplays(LoggedRank& rank, const std::string& gdb, const sigset_t& signalMask)
    : seeker(rank.control.seeker, rank.block->descriptor(), gdb),
      verifier(rank.control, rank.block->descriptor()), debugBuild(rank, gdb, signalMask),
      past(rank, debugBuild, gdb, signalMask), shadow(rank.control, rank.checkpoints),
      follower(rank.control, rank.files) {}

std::vector<pid_t> RankReplays::tools() const {
    const DebugBuild* build = debugBuild.get();
    return {seeker.pid(), past.gdb().pid(), verifier.pid(), build != nullptr ? build->seeker().pid() : 0};
}

bool RankReplays::needDestination() const {
    return areInUse() || monotonicNs() < m_destinationUntil;
}

std::vector<std::string> RankReplays::takeAnswers() {
    constexpr std::int64_t kDestinationNs = 5'000'000'000;
    std::vector<std::string> answers = seeker.receive();
    if (!answers.empty()) {
        m_destinationUntil = monotonicNs() + kDestinationNs;
    }
    return answers;
}

void RankReplays::end(const std::string& reason) {
    if (ReplayProcess* process = past.process()) {
        process->fail("lost its past process, because " + reason);
    }
    if (DebugBuild* build = debugBuild.get()) {
        build->fail("lost its debug build, because " + reason);
    }
    follower.stop();
    shadow.stop();
    verifier.cancel();
    verifier.limitCheckpoints(0);
}

void RankReplays::reaped(pid_t pid, int status) {
    seeker.reaped(pid);
    verifier.reaped(pid);
    follower.reaped(pid, status);
    if (DebugBuild* build = debugBuild.get()) {
        build->reaped(pid, status);
    }
    past.reaped(pid, status);
    if (ReplayProcess* process = shadow.process()) {
        process->reaped(pid, status);
    }
}

} // namespace stopline::agent
