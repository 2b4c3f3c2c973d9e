// The bodies of the frames that set up a connection and report on a rank. They are plain values, encoded by
// wire.h. Each names its channel of agent_protocol.h.
#pragma once

#include "replay/protocol/agent_protocol.h"
#include "replay/protocol/rewind_protocol.h"
#include "replay/protocol/wire.h"
#include "tracelib/format/control/checkpoint_info.h"
#include "tracelib/format/mapping.h"
#include "tracelib/format/types.h"

namespace stopline::agent::messages {

/// An agent or a relay begins with it on Channel::Hello. The debugger reads it from strangers, so it must
/// have no list: then it takes no more memory than its bytes.
struct Hello {
    std::string token = {};
    int version = -1; ///< The sender's kProtocolVersion.
    std::string host = {};
    bool isRelay = false; ///< A relay fills in only the fields up to this one.
    std::int64_t rank = -1;
    int size = 0;
    std::int64_t pid = 0;
    std::string program = {};
    std::string command = {}; ///< Each word ends with a null byte. It is empty if it is very long.
    std::string threads = {}; ///< OpenMP's default thread count on the rank's processors.
    std::string spawned = {}; ///< The first two words of trace::kSpawnedVariable. The first job has none.
    std::string directory = {};
    std::optional<std::string> boot = {};           ///< The id of the kernel's start.
    std::int64_t clockNs = 0;                       ///< The agent's CLOCK_MONOTONIC.
    std::optional<std::int64_t> clockOffsetNs = {}; ///< As measured with Clock.

    // These are positions in the ResendLog of an earlier connection.
    std::uint64_t received = 0;
    std::optional<std::uint64_t> resentFrom = {}; ///< The agent has lost its relay, and repeats these frames.
    bool resumes = false;                         ///< A recording agent has lost its connection.

    auto fields() {
        return std::tie(token, version, host, isRelay, rank, size, pid, program, command, threads, spawned,
                        directory, boot, clockNs, clockOffsetNs, received, resentFrom, resumes);
    }
};

/// Over TLS and before Hello, the debugger answers an empty frame on kClockChannel with its CLOCK_MONOTONIC.
struct Clock {
    std::int64_t nowNs = 0;
    auto fields() { return std::tie(nowNs); }
};

/// The part of Config that concerns the data log and the checkpoints.
struct DataSettings {
    DataUse use = DataUse::Off;
    std::int64_t intervalNs = 0;   ///< The shortest time between periodic checkpoints. Zero means none.
    std::uint64_t everyEvents = 0; ///< Unless it is zero, checkpoints have this distance instead.
    std::uint64_t memoryBytes = 0; ///< The budget of the host. Zero means the default.
    std::uint64_t diskBytes = 0;   ///< The budget of the host. Zero means the default.
    std::string directory = {};

    // These are for DataUse::Alone.
    std::vector<std::string> streams = {}; ///< The paths of the stored log.
    std::uint64_t calls = 0;
    bool ignoresSends = false;

    // These are for DataUse::Recent.
    std::int64_t lastNs = 0;
    bool holdsAtNan = false;
    std::string history = {}; ///< The encoded history::RankSettings of a long history, with a secret key.

    // These are for DataUse::Restored.
    std::string images = {};      ///< The path of a RestorePlan.
    std::uint64_t neighbours = 1; ///< The number of restored ranks on the host.

    auto fields() {
        return std::tie(use, intervalNs, everyEvents, memoryBytes, diskBytes, directory, streams, calls,
                        ignoresSends, lastNs, holdsAtNan, history, images, neighbours);
    }
};

/// The debugger answers Hello with it on Channel::Config. The agent then starts the rank.
struct Config {
    trace::Gate gate = trace::Gate::None;
    std::uint64_t threshold = kNoThreshold.value();
    std::uint32_t incarnation = 1;
    std::string libraryDirectory = {}; ///< It holds libstopline-mpi-*.so.
    std::string gdb = {};
    std::int64_t outageSeconds = 0; ///< How long another host may stay silent. It is zero on one host.
    std::string mapDirectory = {};  ///< If it is empty, the mapping is anonymous memory.
    std::uint64_t keepBytes = 0;    ///< The size of the trace buffer. Zero means the default.
    bool randomizesAddresses = false;
    std::uint32_t alsoNoted = 0; ///< The bits of trace::AlsoNoted.
    std::string files = {};      ///< The encoded files::Settings. Without them, files are not protected.
    bool isRemote = false;       ///< The agent is not on the debugger's host.
    bool sendsLog = false;
    std::uint64_t jitter = 0; ///< The seed of delays before calls. Zero means no delays.
    bool defersGdb = false;   ///< See tracer_protocol.h.
    bool findsRaces = false;
    /// There is no gdb, output and signals go past the agent, and an ended rank is kept until
    /// commands::Finish.
    bool records = false;
    DataSettings data = {};

    auto fields() {
        return std::tie(gate, threshold, incarnation, libraryDirectory, gdb, outageSeconds, mapDirectory,
                        keepBytes, randomizesAddresses, alsoNoted, files, isRemote, sendsLog, jitter,
                        defersGdb, findsRaces, records, data);
    }
};

/// It takes the place of Config for a past process.
struct PastConfig {
    std::uint64_t event = 0;
    std::uint64_t stop = 0; ///< If it is zero or has no checkpoint, the process holds at the event.
    bool defersGdb = false; ///< The process has no gdb until commands::StartGdb.
    int build = 0;          ///< As in seek::Mark.
    auto fields() { return std::tie(event, stop, defersGdb, build); }
};

/// The part of State that changes with every call. A change of it alone is sent only now and then.
struct Progress {
    std::uint64_t event = 0;
    bool insideCall = false;
    bool pollOpen = false;
    std::uint64_t loggedCalls = 0;
    bool inLoggedCall = false;
    auto fields() { return std::tie(event, insideCall, pollOpen, loggedCalls, inLoggedCall); }
};

/// The state of a process that replays a data log.
struct Replay {
    PastWay way = PastWay::Event;
    std::uint64_t missing = 0; ///< The content position + 1 of the dropped message that it waits for.
    trace::PastEnd ended = trace::PastEnd::None;
    std::string why = {}; ///< The reason for the end. It completes "rank N ...".
    std::uint64_t differsSince = 0;
    std::string difference = {}; ///< Why the process may differ from the live run since that event.
    // These two are as in trace::VerifyControl.
    std::uint64_t origin = 0;
    bool isUntouched = false;
    std::string report = {}; ///< The message of the check that has stopped a debug build.

    auto fields() {
        return std::tie(way, missing, ended, why, differsSince, difference, origin, isUntouched, report);
    }
};

/// The agent sends it on Channel::State whenever it changes.
struct State {
    std::int64_t pid = 0;
    trace::RankState state = trace::RankState::Absent;
    bool inHold = false;
    trace::StopReason reason = trace::StopReason::None;
    int code = 0;
    bool atGate = false;
    std::uint64_t stopFunction = 0;
    std::uint64_t libraryBase = 0;
    bool mpiLinked = false;
    int worldRank = -1;
    int worldSize = 0;
    bool alive = false;

    // These are set once the rank has ended.
    int waitStatus = 0;        ///< It is -1 if the system does not tell.
    bool endedWithJob = false; ///< The rank lived until the launcher ended its agent.
    bool retired = false;      ///< commands::Retire is done, so the output and the files are complete.

    std::int64_t gdbPid = 0;
    std::string gdbLoss = {}; ///< How gdb has died, while the rank waits for a new one.
    bool gdbOutdated = false; ///< gdb was ended because another process takes the rank's place.
    bool provisional = false; ///< A wrapper script may yet start another process as the rank.
    int formerProcesses = 0;  ///< So many processes have turned out not to be the rank.
    bool background = false;  ///< The agent waits for other processes of the program.
    int recordingOff = 0;     ///< The errno that has ended the recording.
    Replay replay = {};
    Progress progress = {};

    auto fields() {
        return std::tie(pid, state, inHold, reason, code, atGate, stopFunction, libraryBase, mpiLinked,
                        worldRank, worldSize, alive, waitStatus, endedWithJob, retired, gdbPid, gdbLoss,
                        gdbOutdated, provisional, formerProcesses, background, recordingOff, replay,
                        progress);
    }
};

/// Fills in the fields that a live rank and a past process both take from their mapping. The library writes
/// `state` last, so it is read first.
[[nodiscard]] inline State stateOf(const trace::MappingHeader& header) {
    return {.state = static_cast<trace::RankState>(header.state.load(std::memory_order_acquire)),
            .inHold = header.inHold.load() != 0,
            .reason = static_cast<trace::StopReason>(header.stopReason.load()),
            .stopFunction = header.stopFunction.load(),
            .libraryBase = header.libraryBase.load(),
            .mpiLinked = header.mpiLinked.load() != 0,
            .worldRank = header.worldRank.load(),
            .worldSize = header.worldSize.load()};
}

/// The agent sends it on Channel::Rewind whenever it changes.
struct LogState {
    trace::DataLimit limit = trace::DataLimit::None;
    trace::DataLimit refusal = trace::DataLimit::None;
    int diskError = 0;
    std::string directory = {};
    std::uint64_t logBytes = 0;
    std::uint64_t memoryBudget = 0;
    std::uint64_t diskBudget = 0;
    std::uint64_t replayBytes = 0;
    std::string forkHazard = {};    ///< Why a shadow takes the checkpoints. It completes "the rank ...".
    std::string shadowFailure = {}; ///< Why that shadow has failed. It completes "the rank ...".
    Replay alone = {};              ///< The end of a rank that replays a stored log.
    std::uint64_t storedCalls = 0;  ///< That log has so many calls.

    auto fields() {
        return std::tie(limit, refusal, diskError, directory, logBytes, memoryBudget, diskBudget, replayBytes,
                        forkHazard, shadowFailure, alone, storedCalls);
    }
};

/// The debugger asks on Channel::Pull for the part of the recording that lies beyond these lengths.
struct Pull {
    std::uint64_t id = 0;
    std::uint64_t dictionary = 0;
    std::uint64_t comms = 0;
    std::uint64_t stops = 0;
    std::uint64_t blocks = 0;
    std::uint64_t values = 0;
    int formerProcesses = 0; ///< As in the last State. It names the process to which `values` belongs.
    /// Unless it is 0, the answer is an excerpt with at most this many of the events after `knownEvents`.
    std::uint64_t recentEvents = 0;
    std::uint64_t knownEvents = 0;
    bool wantsStaging = false; ///< An excerpt otherwise comes without the staging area.
    auto fields() {
        return std::tie(id, dictionary, comms, stops, blocks, values, formerProcesses, recentEvents,
                        knownEvents, wantsStaging);
    }
};

/// The agent sends it on Channel::Modules whenever it changes.
struct Modules {
    std::string modules = {}; ///< See agent_modules.h. It is empty if the debugger can read the rank itself.
    // These identify the file of the mapping while the agent lives.
    std::string mapPath = {};
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    auto fields() { return std::tie(modules, mapPath, device, inode); }
};

} // namespace stopline::agent::messages
