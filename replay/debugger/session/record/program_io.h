#pragma once

#include "replay/debugger/job/job.h"
#include "replay/debugger/session/core/job_scope.h"
#include "replay/debugger/session/record/current_recording.h"

#include <QByteArray>

#include <map>
#include <set>
#include <utility>
#include <vector>

namespace stopline::replay {

struct Core;
class Notices;
class RankTable;
class SessionEvents;

/// Keeps the program's standard input and output. RecordSystem owns it. A replay gets the same input, and its
/// output is compared with the recorded one.
class ProgramIo {

  public:
    ProgramIo(Core& core, CurrentRecording& recording);

    /// Both streams of a rank; rank -1 is the launcher.
    [[nodiscard]] QByteArray output(RankId rank) const;
    void addOutput(RankId rank, int stream, const QByteArray& bytes);
    void addLauncherOutput(int stream, const QByteArray& bytes);
    void clearOutput();
    /// The recorded output, by rank.
    [[nodiscard]] std::map<int, QByteArray> recordedOutput() const;

    void writeInput(const QByteArray& bytes);
    void setInput(const QByteArray& input, bool ended);
    /// Gives a new job the input so far.
    void repeatInput(Job& job) const;

    /// The output of a job that has `departed` does not count as recorded.
    [[nodiscard]] Transcript save(bool departed) const;
    /// Call when another execution has been put on show.
    void announce();

  private:
    using Streams = Transcript::Streams;

    /// A replay that stopped early has printed only part of what is known.
    [[nodiscard]] Streams longestStreams() const;
    void noteOrder(int rank, qsizetype bytes);

    SessionEvents& m_events;
    const RankTable& m_ranks;
    Notices& m_notices;
    Transcript& m_transcript; ///< These two belong to the execution on show.
    std::vector<OutputRun>& m_order;

    struct JobState {
        Streams streams;                             ///< This job has printed these.
        std::set<std::pair<int, int>> streamsDiffer; ///< These differences have been reported.
    };
    PerJob<JobState> m_job;
    bool m_hasDroppedOutput = false;
};

} // namespace stopline::replay
