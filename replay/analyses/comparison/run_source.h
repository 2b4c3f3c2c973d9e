// Where a comparison reads a run from: a recording file, or the job of a session.
#pragma once

#include "replay/model/recording/recording_file.h"
#include "tracelib/format/event.h"

#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

namespace stopline::compare {

/// Ends a comparison. The text is a sentence for the user, without the full stop.
struct CompareError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

struct SourceEvent {
    std::uint64_t number = 0;
    /// It is valid until the next event is read, and null at the end.
    const trace::EventDetails* details = nullptr;
    TimeNs time = 0; ///< Times are comparable between the ranks of a run.
};

/// One pass over the events of a rank, with access to its data log. All functions may throw CompareError.
class RankSource {
  public:
    virtual ~RankSource() = default;

    [[nodiscard]] virtual SourceEvent next() = 0;
    [[nodiscard]] virtual trace::CommInfo comm(CommIndex index) = 0;
    /// Returns the site of the call that the last event belongs to.
    [[nodiscard]] virtual replay::SiteText site() = 0;
    /// Returns the first position of the call stream that is still kept.
    [[nodiscard]] virtual std::uint64_t firstRecord() = 0;
    /// Returns bytes of a stream of the data log, and fewer at its end.
    [[nodiscard]] virtual std::string read(std::size_t stream, std::uint64_t position,
                                           std::uint64_t size) = 0;
    /// Returns the position where the content stream breaks off although the call stream goes on.
    [[nodiscard]] virtual std::uint64_t contentsEnd() const { return UINT64_MAX; }
};

enum class RankEnding {
    Unfinished, ///< The rank is still there, so it may yet make the calls that it lacks.
    Ended,
    FailedFirst,
    CutOff, ///< The recording lacks the rank's last events.
};

/// One run as the input of a comparison. RecordedRun reads a file, and LiveRun reads the job of a session.
class RunSource {
  public:
    virtual ~RunSource() = default;

    [[nodiscard]] virtual int rankCount() const = 0;
    /// Returns the number of events of all ranks together.
    [[nodiscard]] virtual std::uint64_t eventCount() const = 0;
    [[nodiscard]] virtual RankEnding ending(RankId rank) const = 0;
    /// Returns the path of the first rank's program.
    [[nodiscard]] virtual std::string program() const = 0;
    /// Returns what is missing from the source, in the words of `stopline open`.
    [[nodiscard]] virtual std::vector<std::string> damage() const { return {}; }
    /// The result must not outlive this object.
    [[nodiscard]] virtual std::unique_ptr<RankSource> open(RankId rank) = 0;
};

} // namespace stopline::compare
