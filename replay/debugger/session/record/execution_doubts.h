#pragma once

#include "replay/debugger/session/core/job_scope.h"
#include "tracelib/format/types.h"

#include <QString>

#include <optional>

namespace stopline::trace {
struct MappingHeader;
}

namespace stopline::replay {

struct Core;
class CurrentRecording;
class SourceLocator;

/// Why the values of a re-execution may not be those of the recorded run, although its calls are.
struct ExecutionDoubt {
    /// A later kind tells the user more than an earlier one.
    enum class Kind : std::uint8_t { OtherPid, RefusedPid, OtherData };

    Kind kind = Kind::OtherPid;
    RankId rank{0};
    EventIndex event{0};
    QString reason = {}; ///< It completes "rank N ...".
};

/// Chooses the process ids of a re-execution, and warns if it has other ids or data than the recorded run.
/// Such a job goes on. DepartureMonitor owns it.
class ExecutionDoubts {
  public:
    ExecutionDoubts(Core& core, const CurrentRecording& recording, const SourceLocator& sources);
    ~ExecutionDoubts();
    ExecutionDoubts(const ExecutionDoubts&) = delete;
    ExecutionDoubts& operator=(const ExecutionDoubts&) = delete;

    /// Returns the bits for trace::MappingHeader::alsoNoted with which a rank of the job is to start.
    [[nodiscard]] std::uint32_t bitsForStart();
    /// Looks at the latest header of a re-executed rank.
    void examine(RankId rank, const trace::MappingHeader& header);
    [[nodiscard]] std::optional<ExecutionDoubt> of(RankId rank) const;

  private:
    struct JobState;

    void raise(const ExecutionDoubt& doubt, const QString& remedy);
    [[nodiscard]] QString otherDataText(RankId rank, EventIndex event) const;

    Core& m_core;
    const CurrentRecording& m_recording;
    const SourceLocator& m_sources;
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
