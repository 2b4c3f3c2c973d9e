// The payloads of a history's records. They are encoded as in positional.h, and stored, so they must stay
// readable.
#pragma once

#include "replay/protocol/checkpoint_image.h"
#include "tracelib/format/logs/message_labels.h"

namespace stopline::history {

/// A trace::MessageChannel, as it is stored.
struct StoredChannel : trace::MessageChannel {
    auto fields() { return std::tie(communicator, source, tag); }
};

struct ChannelCount {
    std::uint32_t receiver = 0; ///< of sent messages, in the job
    StoredChannel channel = {};
    /// A receiver's count is negative if it has been handed the counts of messages that have not arrived.
    std::int64_t count = 0;

    auto fields() { return std::tie(receiver, channel, count); }
};

/// RecordKind::Counts: the messages that a rank has sent before its cut, and has not handed over.
/// RecordKind::Handover has the same for one receiver, packed as in log_packer.h.
using SentCounts = std::vector<ChannelCount>;

struct HandoverTotal {
    std::uint32_t receiver = 0;
    std::uint64_t records = 0;

    auto fields() { return std::tie(receiver, records); }
};

/// RecordKind::HandoverTotals: the handovers that a rank has written between its start and its cut.
using HandoverTotalList = std::vector<HandoverTotal>;

/// A receive whose ordinal is not known yet.
struct UnsettledReceive {
    StoredChannel channel = {}; ///< the pattern of an open one
    std::uint32_t request = 0;  ///< 0 once it is complete
    std::uint64_t place = 0;    ///< of a complete one; see MessageLedger

    auto fields() { return std::tie(channel, request); }
};

/// RecordKind::Ledger: a rank's receives at its cut.
struct ReceiveState {
    std::vector<ChannelCount> counts = {};
    std::vector<UnsettledReceive> unsettled = {}; ///< in the order in which they were posted

    auto fields() { return std::tie(counts, unsettled); }
};

/// RecordKind::Image.
struct StoredSetImage {
    std::string description = {};               ///< an agent::CheckpointImage without a log
    std::vector<agent::ImageRange> pieces = {}; ///< in the host's file of images

    auto fields() { return std::tie(description, pieces); }
};

/// RecordKind::SharedPieces: the pieces of a shared mapping that a rank has written. The images of its
/// neighbours refer to those that are equal to their own. A replay does not need this record.
struct StoredSharedPieces {
    struct Piece {
        std::string sum = {}; ///< an ImageSum without a key
        agent::ImageRange place = {};

        auto fields() { return std::tie(sum, place); }
    };
    std::string source = {}; ///< names the mapping on its host
    std::vector<Piece> pieces = {};

    auto fields() { return std::tie(source, pieces); }
};

/// RecordKind::Reservation: a place in the host's file of images. It follows those of the earlier records. A
/// replay does not need this record.
struct Reservation {
    static constexpr std::int32_t kRecordRank = -2; ///< A reader finds all of them under this rank.
    std::int32_t rank = 0;
    std::uint64_t bytes = 0;

    auto fields() { return std::tie(rank, bytes); }
};

/// How far a rank's log had come at some time. A replay can end there.
struct LogMark {
    std::int64_t timeNs = 0; ///< since the job's start
    std::uint64_t event = 0;
    trace::LogPosition position = {};

    auto fields() { return std::tie(timeNs, event, position.calls, position.bytes[0], position.bytes[1]); }
};

/// RecordKind::LogBlock. It has whole records. Their contents can lie in other blocks.
struct LogBlock {
    std::uint64_t callsBegin = 0; ///< in the call stream
    std::uint64_t callBytes = 0;
    std::uint64_t contentsBegin = 0;
    std::uint64_t contentBytes = 0;
    std::string marks = {}; ///< The marks, the calls and the contents are compressed; see log_packer.h.
    std::string calls = {};
    std::string contents = {};

    auto fields() {
        return std::tie(callsBegin, callBytes, contentsBegin, contentBytes, marks, calls, contents);
    }
};

} // namespace stopline::history
