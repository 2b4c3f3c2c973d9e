#pragma once

#include "replay/job/job.h"

#include <QByteArray>

#include <map>
#include <set>
#include <utility>

namespace stopline::replay {

class Notices;
class RankTable;
class SessionEvents;

/// The program's standard input and output. A replay gets the same input, and its output is compared with the
/// recorded one.
class ProgramIo {

  public:
    ProgramIo(SessionEvents& events, const RankTable& ranks, Notices& notices);

    using Streams = std::map<std::pair<int, int>, QByteArray>; ///< by rank and stream
    /// The input and output of an execution that is not on show.
    struct Saved {
        std::map<int, QByteArray> outputs; ///< by rank
        Streams streams;
        QByteArray input;
        bool inputEnded = false;
    };

    /// Both streams of a rank; rank -1 is the launcher.
    [[nodiscard]] QByteArray output(RankId rank) const;
    void addOutput(RankId rank, int stream, const QByteArray& bytes);
    void addLauncherOutput(int stream, const QByteArray& bytes);
    void clearOutput();
    /// The recorded output, by rank.
    [[nodiscard]] std::map<int, QByteArray> recordedOutput() const;
    /// The next job's output is compared with nothing.
    void forgetRecordedOutput();

    void writeInput(const QByteArray& bytes);
    void setInput(const QByteArray& input, bool ended);
    /// Gives a new job the input so far.
    void repeatInput(Job& job) const;

    void beginJob(bool replay);
    /// The output of a job that has `departed` does not count as recorded.
    [[nodiscard]] Saved save(bool departed) const;
    void restore(Saved saved);

  private:
    /// A replay that stopped early has printed only part of what is known.
    [[nodiscard]] Streams longestStreams() const;

    SessionEvents& m_events;
    const RankTable& m_ranks;
    Notices& m_notices;

    std::map<int, QByteArray> m_outputs; ///< by rank
    Streams m_streams;                   ///< of this job
    Streams m_recorded;
    std::set<std::pair<int, int>> m_streamsDiffer; ///< already reported
    QByteArray m_input;
    bool m_inputEnded = false;
};

} // namespace stopline::replay
