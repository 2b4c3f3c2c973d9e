// Reads the files of a second job before they are discarded. Keep it off the window's thread.
#pragma once

#include <QDeadlineTimer>
#include <QString>

#include <map>

namespace stopline::files {
class Store;
}

namespace stopline::replay {

inline constexpr qint64 kMostResultBytes = 1 << 20;

struct PrivateResults {
    /// For each path, this is the end of a text, or lines that describe binary data.
    std::map<QString, QByteArray> texts;
    bool hasNan = false;
};

/// `wanted` is the argument of `--number`, or empty.
[[nodiscard]] PrivateResults readPrivateResults(const files::Store& store, const QString& wanted,
                                                QDeadlineTimer deadline);

[[nodiscard]] bool hasNanText(const QByteArray& text);

/// Returns the rest of `wanted` if it begins with a name of this file and a colon; otherwise all of it.
[[nodiscard]] QString wantedIn(const QString& path, const QString& wanted);

} // namespace stopline::replay
