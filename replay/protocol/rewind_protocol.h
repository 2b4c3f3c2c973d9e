// The part of the agent protocol that concerns data logs, checkpoints and past processes.
//
// Channel::Rewind brings the commands of commands.h, flight_protocol.h and history_protocol.h.
//
// Channel::Past carries whole frames for one past process, whose number is their incarnation. The first of
// them is a messages::PastConfig.
#pragma once

#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stopline::agent {

enum class DataUse : std::uint8_t {
    Off,
    Rewind,   ///< log and checkpoints stay with the agent
    Domino,   ///< Like Rewind, and the debugger drops messages that can be regenerated.
    Store,    ///< no checkpoints; each Pull is preceded by the new part of the log
    Alone,    ///< the rank replays a stored log
    Recent,   ///< only recent checkpoints and their log stay with the agent, until a flight recorder asks
    Restored, ///< the rank replays the log of its images
};

/// Where a past process holds first.
enum class PastWay : std::uint8_t {
    Event, ///< at the event
    Stop,  ///< in the signal handler that returns to the stop
    Call,  ///< in the call in which the rank was stopped
};

/// Start of a frame on Channel::Data.
struct DataHeader {
    enum class Kind : std::uint64_t {
        Calls,    ///< agent: bytes of the call stream at position `value`
        Contents, ///< both ways: bytes of the content stream at position `value`
        End,      ///< agent: a trace::LogPosition up to which the log was sent; `value` is a trace::DataLimit
        Checkpoints,     ///< agent: all trace::CheckpointInfo
        Messages,        ///< agent: LoggedMessage entries; `value` is 1 in the last frame of an answer
        Drop,            ///< window: ContentRange entries to discard
        Regenerated,     ///< agent: the bytes of a send whose hash is `value`
        RegenerationEnd, ///< agent: one is over, and the bytes say why it failed
        // `value` is the number of a query; see seek_protocol.h.
        Query,         ///< window
        CancelQueries, ///< window: all up to this one
        QueryProgress, ///< agent: a text
        Answer,        ///< agent
        PartialAnswer, ///< agent: one that further ones follow
        // The agent's answer to the command save; see checkpoint_image.h.
        ImageData, ///< bytes of the data at position `value`
        ImageEnd,  ///< the CheckpointImage
        NoImage,   ///< why it has failed; empty if there is no such checkpoint
        // For a rank whose Config defers gdb.
        Tracer, ///< both ways: see tracer_protocol.h
        Peek,   ///< both ways: `value` is the number of a request; see peek_protocol.h
        Blocks, ///< agent: a TracePiece, see trace_piece.h
        Trust,  ///< agent: see trust_protocol.h
        // From the agent of a flight recorder.
        RankSize, ///< `value` is the rank's private memory, in bytes
        // From the agent; see flight_protocol.h.
        Kept,
        ImageSize,      ///< `value` is the size of the data
        ImageProgress,  ///< `value` bytes of it are in the file
        ImageUnwritten, ///< `value` is the errno of a write to the file
        FinalStop,
        // These belong to DataUse::Recent.
        KeptHistory,   ///< agent: see kept_history.h
        Contributions, ///< agent: trace::Contribution entries, in answer to the command keep
        History,       ///< agent: see history_protocol.h
        TimerIsNear,   ///< agent: the job that is being saved must go on, or a timer of the program fires
    };
    Kind kind;
    std::uint64_t value;
};

struct ContentRange {
    std::uint64_t position;
    std::uint64_t bytes;
};

struct LoggedMessage {
    static constexpr std::uint64_t kSent = ~std::uint64_t{0};
    std::uint64_t event; ///< the end of the call that sent or delivered it
    std::uint64_t hash;
    ContentRange contents; ///< position kSent for a send
};

static_assert(sizeof(DataHeader) == 16 && sizeof(ContentRange) == 16 && sizeof(LoggedMessage) == 32,
              "these structures travel as raw bytes, so their layout is part of the protocol");

/// Larger messages are not regenerated, because they travel in one frame.
inline constexpr std::uint64_t kMostRegeneratedBytes = std::uint64_t{32} << 20;

[[nodiscard]] inline std::string encodeData(DataHeader header, std::string_view bytes) {
    return std::string(reinterpret_cast<const char*>(&header), sizeof header).append(bytes);
}
/// Removes the header from `body`. False if it is too short.
[[nodiscard]] inline bool takeDataHeader(std::string_view& body, DataHeader& header) {
    if (body.size() < sizeof header) {
        return false;
    }
    std::memcpy(&header, body.data(), sizeof header);
    body.remove_prefix(sizeof header);
    return true;
}

template <typename Entry>
[[nodiscard]] std::string_view entryBytes(std::span<const Entry> entries) {
    return {reinterpret_cast<const char*>(entries.data()), entries.size_bytes()};
}
template <typename Entry>
[[nodiscard]] std::vector<Entry> decodeEntries(std::string_view bytes) {
    std::vector<Entry> entries(bytes.size() / sizeof(Entry));
    bytes.copy(reinterpret_cast<char*>(entries.data()), entries.size() * sizeof(Entry));
    return entries;
}

} // namespace stopline::agent
