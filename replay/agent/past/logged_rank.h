#pragma once

#include "gdbmi/base/process/shared_block.h"
#include "replay/agent/connection/agent_connection.h"
#include "replay/agent/logs/data_log_files.h"
#include "replay/agent/past/checkpoint_set.h"
#include "replay/protocol/host/agent_mapping.h"
#include "replay/protocol/rewind_protocol.h"

#include <memory>

namespace stopline::agent {

/// A rank with its data log and its checkpoints. RewindService owns it, and lends it to all its parts, which
/// are destroyed first. It must exist before the rank starts.
struct LoggedRank {
    using Control = process::SharedBlock<trace::DataControl>;

    /// The agent's Session owns the connection and the mapping. The block must be valid.
    LoggedRank(Connection& connection, Mapping& rankMapping, std::unique_ptr<Control> validBlock,
               const messages::Config& config);

    /// There is no live rank, and the log was recorded by an earlier job.
    [[nodiscard]] bool replaysStoredLog() const { return use == DataUse::Alone || use == DataUse::Restored; }
    [[nodiscard]] const trace::MappingHeader& header() const { return mapping.guard().header(); }
    [[nodiscard]] pid_t livePid() const { return header().pid.load(); }
    [[nodiscard]] std::uint64_t currentEvent() const { return header().eventCount.load(); }
    /// It is not 0 while the rank is inside a logged call.
    [[nodiscard]] std::uint64_t inCall() const;
    /// The memory of the checkpoints that `counts` accepts, or of all.
    [[nodiscard]] std::uint64_t checkpointBytes(bool (*counts)(const trace::CheckpointInfo&) = nullptr) const;
    void sendData(DataHeader dataHeader, std::string_view bytes) const;

    Connection& window;
    Mapping& mapping;
    const std::unique_ptr<Control> block;
    trace::DataControl& control = **block;
    const DataUse use;
    const std::uint64_t localRanks; ///< So many ranks share the budgets of this host.
    DataLogFiles files{control};
    CheckpointSet checkpoints{control};
};

} // namespace stopline::agent
