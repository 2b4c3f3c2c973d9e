// NaNs in the text files that a job has written.
#pragma once

#include <QStringList>

#include <optional>

namespace stopline::explain {

struct WrittenNans {
    struct Line {
        QString file;
        qsizetype number = 0;
        QString text;
    };
    std::optional<Line> first; ///< in the file that was finished earliest
    QStringList unread;        ///< binary files, and those beyond the limit
};

/// Reads at most `mostBytes` in all. It reads the disk: keep it off the window's thread.
[[nodiscard]] WrittenNans findWrittenNans(const QStringList& paths, qint64 mostBytes);

} // namespace stopline::explain
