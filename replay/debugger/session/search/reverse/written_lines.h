// From a line of a text file to the statement that has written it.
#pragma once

#include "replay/debugger/session/search/operation/search_operation.h"

namespace stopline::replay {

class Notices;

struct LineOfFile {
    QString file; ///< The path is relative to the job's directory.
    QString text;
    int nth = 1; ///< It counts among the lines that contain the text.
    /// Unless it is 0, it selects the line, and the statement that writes the text is wanted.
    qsizetype number = 0;
};

struct LineWriter {
    RankId rank{0};
    seek::Spot spot = {};
    seek::Doubts doubts = {};
};

Task<LineWriter> searchWriterOfLine(SearchOperation& search, const RankTable& table, QVector<RankId> ranks,
                                    LineOfFile line);
Task<Destinations> findWriterOfLine(SearchOperation& search, Notices& notices, const RankTable& table,
                                    QVector<RankId> ranks, LineOfFile line);

} // namespace stopline::replay
