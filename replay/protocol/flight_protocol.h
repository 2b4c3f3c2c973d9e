// What a recorder or a debugger and the agents exchange to save ranks. A request is a Command on
// Channel::Rewind, and an answer is a frame on Channel::Data. Both are encoded as in wire.h.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace stopline::flight {

/// The ranks that are stopped, so that their final states can be saved.
enum class Stopping : std::uint8_t { None, WithoutHistory, All };

/// It goes to all ranks. The answer is Kind::Kept.
struct KeepRequest {
    static constexpr std::string_view kName = "keep";
    std::uint64_t nearEvent = 0; ///< This event should be quick to reach. Zero means none.
    Stopping stopping = Stopping::None;
    bool jobGoesOn = false;  ///< a stopped rank then goes on by itself after some minutes
    bool terminates = false; ///< the job has got SIGTERM, so a rank that handles it is not stopped

    auto fields() { return std::tie(nearEvent, stopping, jobGoesOn, terminates); }
};

struct Kept {
    bool hasFinalState = false;
    std::string whyNoFinalState;   ///< follows "because"; empty if none was wanted
    std::uint64_t checkpoints = 0; ///< The number of checkpoints that can be saved.
    std::string whyNoCheckpoint;   ///< It is empty if the rank's RewindState gives the reason.
    bool handlesTermination = false;
    std::vector<std::uint64_t> registers; ///< of the shown thread of a stopped rank, in DWARF's order
    /// The longest pause that the rank's timers allow, from the KeepRequest on.
    std::int64_t mostPauseNs = INT64_MAX;

    auto fields() {
        return std::tie(hasFinalState, whyNoFinalState, checkpoints, whyNoCheckpoint, handlesTermination,
                        registers, mostPauseNs);
    }
};

/// The answer is Kind::ImageSize, or NoImage.
struct SaveRequest {
    static constexpr std::string_view kName = "save";
    bool finalState = false;
    /// Unless the final state is wanted, this selects a checkpoint. The newest is 0.
    std::uint64_t checkpoint = 0;
    // As in agent::CheckpointImage.
    std::uint64_t save = 0;
    std::uint64_t order = 0;
    std::uint64_t age = 0;
    std::string keyName = {};
    std::string key = {};
    std::int64_t mostPauseNs = INT64_MAX; ///< the least Kept::mostPauseNs of all ranks

    auto fields() { return std::tie(finalState, checkpoint, save, order, age, keyName, key, mostPauseNs); }
};

/// It follows Kind::ImageSize. The agent answers with ImageProgress, or with
/// ImageData if it cannot reach the file. ImageEnd, NoImage or ImageUnwritten comes last.
struct WriteRequest {
    static constexpr std::string_view kName = "write";
    std::string path = {};    ///< The path of the recording. If it is empty, the agent sends the data.
    std::uint64_t offset = 0; ///< of the space for the data
    /// Bytes at `markOffset` that tell the recording from another file of that name on the agent's host.
    std::string mark = {};
    std::uint64_t markOffset = 0;

    auto fields() { return std::tie(path, offset, mark, markOffset); }
};

/// The stopped rank goes on, unless it is at its end.
struct UnstopRequest {
    static constexpr std::string_view kName = "unstop";
    bool isForTimer = false; ///< then a rank that holds at a NaN goes on too

    auto fields() { return std::tie(isForTimer); }
};

/// The save is over.
struct ResumeRequest {
    static constexpr std::string_view kName = "resume";
    bool releasesFailures = false; ///< failing ranks go on, since no further save follows
    bool releasesNans = false;     ///< Ranks that hold at a NaN go on, since no further save follows.

    auto fields() { return std::tie(releasesFailures, releasesNans); }
};

/// Kind::FinalStop: the agent of a restored rank has its final state. This comes before the rank's first
/// State.
struct FinalStop {
    std::uint64_t thread = 1; ///< counts the process's threads from 1
    std::uint64_t pc = 0;
    int signal = 0;         ///< The signal of a crash, or zero.
    std::string signalInfo; ///< its siginfo_t
    bool beforeEnd = false; ///< MappingHeader::stopReason says why the library had stopped it
    /// Why the process cannot run on. The text follows "because", and is empty if it can.
    std::string whyStill;

    auto fields() { return std::tie(thread, pc, signal, signalInfo, beforeEnd, whyStill); }
};

} // namespace stopline::flight
