#pragma once

#include "replay/debugger/session/api/output_log.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/search/reverse/written_lines.h"
#include "replay/model/coverage/coverage.h"

namespace stopline::replay {

struct Core;
class Notices;

/// Takes a rank to the statement that printed a line. Lines are numbered from 0 in the order in which
/// SessionEvents::outputAdded() completes them. SearchSystem owns it.
class OutputMoments final : public QObject, public OutputLog {
  public:
    OutputMoments(Core& core, SearchOperation& search);

    /// The lines of these ranks that contain the text. Those of a flight recording can be any rank's.
    [[nodiscard]] QVector<qint64> find(const QVector<RankId>& ranks, const QString& text) const;
    [[nodiscard]] Coverage coverage() const;
    /// If it succeeds, the search operation has begun.
    Status goTo(qint64 number);
    Status goToWritten(const QVector<RankId>& ranks, const LineOfFile& line) {
        return m_search.begin(Verb::GoToOutput, findWriterOfLine(m_search, m_notices, m_ranks, ranks, line));
    }
    [[nodiscard]] const std::deque<Printed>& lines() const override { return m_lines; }
    [[nodiscard]] qint64 droppedLines() const override { return m_dropped; }
    [[nodiscard]] QByteArray unfinishedLine(RankId rank, int stream) const override {
        const auto found = m_unfinished.find({rank, stream});
        return found != m_unfinished.end() ? found->second : QByteArray();
    }
    [[nodiscard]] Result<seek::OutputRequest> queryFor(std::size_t index) const override;
    Task<Source> sourceOf(std::size_t index) const override;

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
