// Finds numbers in the files that a job has written. It reads the disk: keep it off the window's thread.
#pragma once

#include "replay/analyses/explain/results/output_files.h"

#include <optional>
#include <vector>

namespace stopline::explain {

struct WrittenNumber {
    QString file;
    QString number;
    data_files::Element element = {}; ///< In a text file, it has no type.
    qsizetype line = 0;               ///< It counts from 1.
    QString text = {};                ///< The text of the line.
    /// It is true for a NaN beside zeros, below a heading about processor or wall time.
    bool isInTimerTable = false;

    [[nodiscard]] bool isText() const { return element.type == data_files::Element::Type::None; }
    [[nodiscard]] QString sentence() const;
};

struct FileSearch {
    std::optional<WrittenNumber> first = {}; ///< The number in the file that was finished earliest.
    std::vector<FileGap> gaps = {};
};

[[nodiscard]] FileSearch findWrittenNan(const QStringList& paths, QDeadlineTimer deadline);
/// `wanted` is FILE:VARIABLE[INDEX,...], or a text as for numberAt() with or without FILE: before it.
[[nodiscard]] FileSearch findWrittenNumber(const QStringList& paths, const QString& wanted,
                                           QDeadlineTimer deadline);

} // namespace stopline::explain
