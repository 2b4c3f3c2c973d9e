// Chooses the next part of a long history for a search that has reached the edge of the open recording.
#pragma once

#include "replay/debugger/job/history/stored_history.h"
#include "replay/protocol/mark.h"

#include <chrono>

namespace stopline::replay {

struct HistoryPiece {
    QString recording;                           ///< This is the job's recording.
    std::optional<std::chrono::milliseconds> at; ///< Without a time, the piece ends with the job.
    QString step; ///< Unless it is empty, it replaces `at`, as the text after `step:`.
    std::chrono::milliseconds last{0};
    QVector<int> ranks;
    bool fitsHost = false;
    QString finding; ///< It says what the images show, and can be empty.
    QString output;  ///< This is a new file beside the recording.

    /// Returns the arguments for `stopline`.
    [[nodiscard]] QStringList arguments() const;
};

/// It reads the history, so keep it off the window's thread. All members throw HistoryError.
class PieceFinder {
  public:
    explicit PieceFinder(HistorySource source);

    /// The open time with another rank. For the job's own recording, the time before its end.
    [[nodiscard]] HistoryPiece withRank(int rank) const;
    /// The time up to the end of a time step; see HistoryPiece::step.
    [[nodiscard]] HistoryPiece upToStep(int rank, const QString& step) const;
    /// The time up to an event. Nothing if the history begins later.
    [[nodiscard]] std::optional<HistoryPiece> upToEvent(int rank, std::uint64_t event) const;
    /// The piece that begins with the set before the open time, if there is such a set.
    [[nodiscard]] std::optional<HistoryPiece> before(int rank) const;
    /// The latest interval in which the cell has changed, judging by the images. It has its bytes at the
    /// start of the open time.
    [[nodiscard]] std::optional<HistoryPiece> withChangeOf(int rank, const seek::Cell& cell) const;
    /// The interval in which the flags of the images first show an exception. Nothing if that is open.
    [[nodiscard]] std::optional<HistoryPiece> withFirstException() const;

  private:
    /// The sets before the open time, newest first.
    [[nodiscard]] std::vector<history::ImageSet> olderSets() const;
    /// The ranks that are open follow `ranks`, as far as that is cheap.
    [[nodiscard]] HistoryPiece piece(std::int64_t fromNs, std::int64_t toNs, QVector<int> ranks) const;

    HistorySource m_source;
    StoredHistory m_history;
};

} // namespace stopline::replay
