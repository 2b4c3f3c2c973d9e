// Plays the relays and agents of a large job, so that the real debugger can be tried at sizes that no test
// machine can run. The relays use the real RelayOutbox. There is no TLS or checkpoint.
#pragma once

#include "tracelib/reader/reader.h"
#include "tracelib/reader/trace_excerpter.h"

#include <chrono>
#include <string>

namespace stopline::simulated {

inline constexpr int kRanksPerHost = 128;

/// What the ranks of a simulated job have done. All of them start and end together.
class Job {
  public:
    virtual ~Job() = default;

    [[nodiscard]] virtual int ranks() const = 0;
    /// Lets the job run until this time since its start. Returns false when the ranks have exited.
    virtual bool advance(std::chrono::milliseconds time) = 0;
    /// The rank's trace, after packImage(). An odd count of events means that the rank is inside a call.
    [[nodiscard]] virtual const trace::RankImage& imageOf(int rank) = 0;
    /// Returns the same with all its blocks, for a job whose imageOf() leaves them out.
    [[nodiscard]] virtual const trace::RankImage& wholeImageOf(int rank) { return imageOf(rank); }
    /// Works as TraceExcerpter::excerpt() does. By default, it uses that on imageOf().
    [[nodiscard]] virtual std::optional<trace::TraceExcerpt> excerptOf(int rank, std::uint64_t known,
                                                                       std::uint64_t most);
    /// The number of events that each rank reports beyond those of its image.
    [[nodiscard]] virtual std::uint64_t untracedEvents() const { return 0; }
    /// The rank's value log, which holds its check records.
    [[nodiscard]] virtual std::string_view valuesOf(int /*rank*/) const { return {}; }
    /// The encoded peek::Answer of a paused rank.
    [[nodiscard]] virtual std::string stackOf(int rank) const = 0;
};

/// Drops the unused part of the staging area, as an agent does.
void packImage(trace::RankImage& image);

/// Connects to the debugger that has started this process as its launcher, and returns the launcher's exit
/// code. It needs a QCoreApplication.
int playHosts(Job& job);

} // namespace stopline::simulated
