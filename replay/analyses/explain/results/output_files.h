// Access to the files that a job has written. It reads the disk: keep it off the window's thread.
#pragma once

#include "replay/protocol/data_file_protocol.h"

#include <QDeadlineTimer>
#include <QStringList>

namespace stopline::explain {

/// A file that was left out, wholly or in part.
struct FileGap {
    QString file;
    QString reason;
};

inline constexpr QLatin1StringView kNoTimeForFile("its part of the time budget is used up");

/// Returns the paths that are regular files, in the order in which they were finished.
[[nodiscard]] QStringList oldestFirst(const QStringList& paths);
[[nodiscard]] bool isTextFile(const QString& path);
[[nodiscard]] bool haveEqualBytes(const QString& path, const QString& other);

/// Runs stopline-files. Its failure becomes the answer's gap.
[[nodiscard]] data_files::Answer askAboutFile(const data_files::Request& request, QDeadlineTimer deadline);

/// Returns a text such as "out.nc:temp[3,10,7]", or "the double at byte 64 of field.bin".
[[nodiscard]] QString elementText(const QString& file, const data_files::Element& element);
[[nodiscard]] QString elementValueText(data_files::Element::Type type, double value);

} // namespace stopline::explain
