// What all parts of the seeker share while they answer one query.
#pragma once

#include "replay/protocol/seek_protocol.h"
#include "replay/protocol/trust_protocol.h"
#include "replay/seeker/mechanisms/probe/coverage.h"
#include "replay/seeker/mechanisms/probe/filter_stub.h"
#include "replay/seeker/mechanisms/probe/loop_copy.h"
#include "tracelib/format/control/checkpoint_control.h"

#include <functional>
#include <set>
#include <stdexcept>

namespace stopline::seek {

/// The text completes "rank N ...".
struct SearchError : std::runtime_error {
    using std::runtime_error::runtime_error;

    bool isAtStartOfPast = false; ///< The search would have to go on before the oldest checkpoint.
};

/// The replay has taken another way than the live rank.
struct Divergence : SearchError {
    using SearchError::SearchError;
};

/// A probe has left the way of the log or of an earlier probe. It may have been changed on purpose.
struct OtherPath : SearchError {
    using SearchError::SearchError;
};

/// A probe has not come to a place. That proves no divergence: threads may share a loop's work in another
/// way.
struct MissedPlace : SearchError {
    using SearchError::SearchError;
};

/// A stop in a loop cannot be told from those in other iterations.
struct UnknownIteration : SearchError {
    using SearchError::SearchError;
};

/// Two texts of Doubt::Kind::UnknownIteration.
inline constexpr const char* kEndlessWait =
    "stood in a loop or a wait that had not ended after 5 seconds of a replay, so the "
    "search may have begun in an earlier wait";
inline constexpr const char* kAlikeIterations =
    "stood in a loop whose iterations look alike, so the search may have begun in another one";

/// The text of Doubt::Kind::OtherValue.
inline constexpr const char* kOtherValue =
    "has another value there in the replay: it is uninitialised, or comes from a "
    "receive that has not returned (step past it first)";

inline constexpr const char* kUnevenThreads = "; its threads may share tasks or atomic counters, so "
                                              "use a watchpoint, --serial-threads or one thread";

/// The text of Doubt::Kind::RestlessThread.
inline constexpr const char* kRestlessThread =
    "has a thread that works for more than 5 seconds beside the calls of another one, so the search may have "
    "ended in another iteration; with OpenMP, try --serial-threads";

class Probe;

/// The seeker's main loop owns one for all queries. It is not thread-safe, so each worker of a scan has its
/// own.
struct Inquiry {
    trace::DataControl& control;
    /// Called often. It reports progress, and throws if the query has been cancelled.
    std::function<void()> tick = {};
    QueryContext context = {};
    Doubts doubts = {};
    std::string gdb = {};                            ///< The path of gdb.
    FilterWriter writeFilter = {};                   ///< If it is empty, probes stop at each hit.
    LoopCopier copyLoop = {};                        ///< If it is empty, probes stop at each hit.
    bool sawThreads = false;                         ///< Some probe so far has had threads.
    std::function<void(const Answer&)> publish = {}; ///< sends a partial answer
    trace::VerifyOrder order = {};                   ///< for the next probes
    /// In the search for a stop in a loop, a probe stops at this many visits.
    std::uint64_t mostVisits = UINT64_MAX;
    std::function<std::string(Probe&, const Mark&, Address)> remarkOnStore =
        {}; ///< see bounds/store_remark.h
    // For the progress report.
    std::uint64_t event = 0;
    std::uint64_t passes = 0;
    Coverage coverage = {};
    std::string activity = {}; ///< It is reported in place of the coverage.
    // Every probe adds to these two when it ends.
    trust::Report trust = {};
    std::set<Address> operators = {}; ///< the functions of MPI_Op_create
    /// Gets each probe that comes to the end of the log's last segment. See live_stop.h.
    std::function<void(Probe&)> checkEnd = {};

    /// The process that the user sees.
    [[nodiscard]] int shown() const { return context.past != 0 ? context.past : context.live; }
};

} // namespace stopline::seek
