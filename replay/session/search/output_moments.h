#pragma once

#include "gdbmi/agent/protocol/search_requests.h"
#include "replay/session/search/search_operation.h"
#include "replay/session/search/written_lines.h"

#include <deque>

namespace stopline::replay {

struct Core;
class Notices;

/// Takes a rank to the statement that printed a line. Lines are numbered from 0 in the order in which
/// SessionEvents::outputAdded() completes them.
class OutputMoments : public QObject {
  public:
    struct Printed {
        RankId rank;
        int stream;
        EventIndex seenAt; ///< roughly the rank's event when the line arrived
        QByteArray text;
    };

    struct Source {
        RankId rank;
        seek::OutputRequest query;
    };

    OutputMoments(Core& core, SearchOperation& search);

    /// The lines of these ranks that contain the text. Those of a flight recording can be any rank's.
    [[nodiscard]] QVector<qint64> find(const QVector<RankId>& ranks, const QString& text) const;
    /// If it succeeds, the search operation has begun.
    Status goTo(qint64 number);
    Status goToWritten(const QVector<RankId>& ranks, const LineOfFile& line) {
        return m_search.begin(Verb::GoToOutput, findWriterOfLine(m_search, m_notices, m_ranks, ranks, line));
    }
    /// The lines that are still kept.
    [[nodiscard]] const std::deque<Printed>& lines() const { return m_lines; }
    [[nodiscard]] qint64 droppedLines() const { return m_dropped; }
    [[nodiscard]] QByteArray unfinishedLine(RankId rank, int stream) const {
        const auto found = m_unfinished.find({rank, stream});
        return found != m_unfinished.end() ? found->second : QByteArray();
    }
    /// For the statement that printed one of lines().
    [[nodiscard]] Result<seek::OutputRequest> queryFor(std::size_t index) const;
    /// The same with the rank, as a step of a search. A flight recording has the output of all ranks as one
    /// text, so replays must find the rank that prints the line.
    Task<Source> sourceOf(std::size_t index) const;

  private:
    void add(RankId rank, int stream, const QByteArray& bytes);
    Task<Destinations> findStatement(std::size_t index);

    const RankTable& m_ranks;
    Notices& m_notices;
    SearchOperation& m_search;
    std::deque<Printed> m_lines;
    qint64 m_dropped = 0;
    qsizetype m_bytes = 0;
    std::map<std::pair<RankId, int>, QByteArray> m_unfinished;
};

} // namespace stopline::replay
