// What a recorder or an extraction exchanges with the agents of a long history. All is encoded as in wire.h.
#pragma once

#include "replay/protocol/history/history_folder.h"
#include "replay/protocol/history/history_records.h"

namespace stopline::history {

/// It travels in messages::DataSettings. The rank makes the cut of set 1 at the end of MPI_Init.
struct RankSettings {
    HistoryFolder folder = {};
    std::int32_t rank = 0;
    std::int32_t ranks = 0;
    std::uint64_t host = 0;
    std::int64_t startedNs = 0; ///< This time of day names the run.
    /// The times of a history count from the job's start, which has this CLOCK_MONOTONIC on the rank's host.
    std::int64_t originNs = 0;
    std::int64_t longestPauseNs = 0;
    std::uint64_t mostImageBytes = 0; ///< The limit for the image of set 1.
    bool hashesAll = false;
    bool ignoresTimers = false;

    auto fields() {
        return std::tie(folder, rank, ranks, host, startedNs, originNs, longestPauseNs, mostImageBytes,
                        hashesAll, ignoresTimers);
    }
};

/// A Command on Channel::Rewind.
struct Order {
    static constexpr std::string_view kName = "history";
    /// After End the log is stored up to here. After Discard nothing more is written.
    /// Ask precedes Cut, and has a TimerRoom for its answer. After Close no rank pauses for the set any more.
    /// ReadCounts says that all ranks have stored their counts for the set. Between JobEnds and JobGoesOn,
    /// the rank's events do not count as activity.
    enum class Kind : std::uint8_t { Cut, Abandon, End, Discard, Ask, Close, ReadCounts, JobEnds, JobGoesOn };
    Kind kind = Kind::End;
    std::uint64_t set = 0; ///< For Ask, it is the number of the question.
    std::uint64_t mostImageBytes = 0;
    /// The longest pause that the timers of all ranks allow, from now on.
    std::int64_t mostPauseNs = INT64_MAX;

    auto fields() { return std::tie(kind, set, mostImageBytes, mostPauseNs); }
};

/// The longest pause of the job that the timers of one rank allow.
struct TimerRoom {
    std::uint64_t question = 0;
    std::int64_t pauseNs = INT64_MAX;
    std::string timer = {}; ///< such as "an alarm"

    friend bool operator==(const TimerRoom&, const TimerRoom&) = default;
    auto fields() { return std::tie(question, pauseNs, timer); }
};

/// DataHeader::Kind::History. An agent sends it when it changes.
struct RankReport {
    enum class Cut : std::uint8_t {
        Awaited,
        Writing,  ///< the rank stands still
        Written,  ///< it waits for the counts of the other ranks, but goes on
        Stored,   ///< the set has all that it needs of this rank
        TooLarge, ///< for Order::mostImageBytes
        Failed,
    };
    std::uint64_t set = 0;
    Cut cut = Cut::Awaited;
    std::uint64_t imageBytes = 0;
    std::int64_t pauseNs = 0;
    std::uint64_t logSet = 0;       ///< The set whose file takes the rank's log.
    std::uint64_t logBytes = 0;     ///< in all sets so far
    std::int64_t activeNs = 0;      ///< the time of its latest event
    std::uint64_t roomRequests = 0; ///< how often the program or a writer has found the disk full
    bool lacksAtomicOrder = false;
    bool hasEnded = false; ///< The rank's log has ended.
    /// The reason for a failed cut or an ended log. It follows "because", and is empty if the rank's
    /// RewindState gives the reason.
    std::string why = {};
    std::uint64_t storedBytes = 0; ///< of its image, without the pieces that another rank has written
    TimerRoom room = {};
    /// Why the other ranks must end their pauses for `set`, although this one does not pause. It completes
    /// "rank N ...".
    std::string urgency = {};
    std::uint64_t countsSet = 0; ///< The rank has stored its counts for this set.

    friend bool operator==(const RankReport&, const RankReport&) = default;
    auto fields() {
        return std::tie(set, cut, imageBytes, pauseNs, logSet, logBytes, activeNs, roomRequests,
                        lacksAtomicOrder, hasEnded, why, storedBytes, room, urgency, countsSet);
    }
};

/// `stopline-agent --replay-rank` reads a ReplayPlan from its standard input, and prints a ReplayResult.
inline constexpr const char* kReplayRankOption = "--replay-rank";

struct ReplayPlan {
    HistoryFolder folder = {};
    std::int32_t rank = 0;
    std::uint64_t host = 0;
    std::uint64_t hosts = 0;
    std::vector<std::uint64_t> sets = {}; ///< the one to start from, and those whose logs follow
    std::int64_t fromNs = 0;
    std::int64_t toNs = 0;
    std::int64_t unpackNs = 0;  ///< the saved ranks end before it, so they need no later message
    bool isSnapshot = false;    ///< the set's image is all that is wanted
    std::uint64_t endSet = 0;   ///< Unless it is zero, a saved rank ends with its image of this set.
    std::string exchange = {};  ///< a path
    std::string libraries = {}; ///< This and `program` are as in agent::ImagePlaces.
    std::string program = {};
    std::string logDirectory = {};
    std::string scratch = {}; ///< an empty directory

    // These are for a rank that is saved.
    std::string output = {}; ///< It gets the data of the images. It is empty if the rank is not saved.
    std::vector<std::string> keys = {}; ///< for two images
    bool hasFinalState = false;
    /// This is the place of the final state. Without one, it has only an event. Unless that is 0, the rank
    /// ends with the call that passes this event, if that comes before `toNs` would end it.
    LogMark end = {};
    /// The second checkpoint is taken before this time, or else near the end.
    std::int64_t focusNs = INT64_MAX;

    auto fields() {
        return std::tie(folder, rank, host, hosts, sets, fromNs, toNs, unpackNs, isSnapshot, endSet, exchange,
                        libraries, program, logDirectory, scratch, output, keys, hasFinalState, end, focusNs);
    }
};

/// Where a replay has first done something else than the live rank.
struct Departure {
    std::string text = {}; ///< The text completes "rank N ...". It is empty if the replay has not departed.
    std::uint64_t event = 0;
    std::uint64_t site = 0; ///< A return address, or zero if it is unknown.

    auto fields() { return std::tie(text, event, site); }
};

struct ReplayResult {
    std::string error = {};   ///< why the rank cannot be replayed or saved; follows "because"
    Departure failure = {};   ///< the replay has ended there
    Departure reduction = {}; ///< The replay has contributed other data to a reduction.
    Departure doubt = {};
    std::uint64_t comparedMessages = 0;
    std::int64_t logEndNs = 0;  ///< the time of the last mark that was unpacked
    std::string logDamage = {}; ///< why the log ends there, if it should go on; follows "because"

    // These are set for a saved rank.
    std::vector<std::string> images =
        {}; ///< descriptions, newest first. Their data follow each other in the output
    bool reachesFinalState = false;

    auto fields() {
        return std::tie(error, failure, reduction, doubt, comparedMessages, logEndNs, logDamage, images,
                        reachesFinalState);
    }
};

} // namespace stopline::history
