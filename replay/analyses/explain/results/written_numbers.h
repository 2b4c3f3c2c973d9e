// Finds numbers in the files that a job has written. It reads the disk: keep it off the window's thread.
#pragma once

#include "replay/analyses/explain/results/output_files.h"

#include <optional>
#include <vector>

namespace stopline::explain {

struct WrittenNumber {
    QString file;
    QString number;
    data_files::Element element = {}; ///< without a type in a text file
    qsizetype line = 0;               ///< from 1
    QString text = {};                ///< of the line
    bool isInTimerTable = false;      ///< a NaN beside zeros, below a heading about processor or wall time

    [[nodiscard]] bool isText() const { return element.type == data_files::Element::Type::None; }
    [[nodiscard]] QString sentence() const;
};

struct FileSearch {
    std::optional<WrittenNumber> first = {}; ///< in the file that was finished earliest
    std::vector<FileGap> gaps = {};
};

[[nodiscard]] FileSearch findWrittenNan(const QStringList& paths, QDeadlineTimer deadline);
/// `wanted` is FILE:VARIABLE[INDEX,...], or a text as for numberAt() with or without FILE: before it.
[[nodiscard]] FileSearch findWrittenNumber(const QStringList& paths, const QString& wanted,
                                           QDeadlineTimer deadline);

} // namespace stopline::explain
