#include "replay/agent/past/logged_rank.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/host_limits.h"
#include "replay/protocol/host/agent_program.h"

#include <algorithm>
#include <cstdlib>

namespace stopline::agent {

namespace {

/// The debugger listens at another address for each job. main() removes the variable.
const std::uint64_t kJobKey = []() noexcept {
    const char* address = std::getenv(kConnectVariable);
    return std::hash<std::string_view>()(address != nullptr ? address : "");
}();

} // namespace

LoggedRank::LoggedRank(Connection& connection, Mapping& rankMapping, std::unique_ptr<Control> validBlock,
                       const messages::Config& config)
    : window(connection), mapping(rankMapping), block(std::move(validBlock)), use(config.data.use),
      localRanks(replaysStoredLog() ? std::max<std::uint64_t>(config.data.neighbours, 1)
                                    : static_cast<std::uint64_t>(launcherPlace().localSize)) {
    STOPLINE_ASSERT(block->valid() && use != DataUse::Off, "a logged rank has a data log");
    control.version = trace::kDataLogVersion;
    control.agent = ::getpid();
    control.interval = config.records && use != DataUse::Recent ? 0 : config.data.intervalNs;
    control.jobKey = kJobKey;
    control.room.commitIsLimited = process::CommitRoom::read().isLimited ? 1 : 0;
    control.everyEvents = config.data.everyEvents;
    if (use == DataUse::Alone) {
        control.alone = 1;
        control.replay.end.calls = config.data.calls;
        control.replay.ignoresSends = config.data.ignoresSends ? 1 : 0;
        STOPLINE_ASSERT(config.data.streams.size() == trace::kDataStreams, "a stored log has all streams");
        for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
            files.openStored(stream, config.data.streams[stream]);
        }
    } else if (use == DataUse::Restored) {
        control.alone = control.fromImages = 1;
    }
}

std::uint64_t LoggedRank::inCall() const {
    return replaysStoredLog() ? control.replay.inCall.load() : control.inCall.load();
}

std::uint64_t LoggedRank::checkpointBytes(bool (*counts)(const trace::CheckpointInfo&)) const {
    std::uint64_t bytes = 0;
    for (const trace::CheckpointInfo& one : checkpoints.all()) {
        bytes += counts == nullptr || counts(one) ? one.bytes : 0;
    }
    return bytes;
}

void LoggedRank::sendData(DataHeader dataHeader, std::string_view bytes) const {
    window.send(Channel::Data, encodeData(dataHeader, bytes));
}

} // namespace stopline::agent
