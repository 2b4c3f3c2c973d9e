// Joins the copies of a file that several ranks have written. It reads the disk: keep it off the window's
// thread.
#pragma once

#include <QDeadlineTimer>
#include <QFile>
#include <QStringList>

namespace stopline::explain {

struct Overlay {
    QString error = {};
    /// It is true if the ranks overwrite each other's data, and the `similar` file has decided.
    bool hasGuessed = false;
};

/// Each part has zeros for the data of the others.
[[nodiscard]] Overlay overlayParts(QFile& whole, const QStringList& parts, const QString& similar,
                                   QDeadlineTimer deadline);

} // namespace stopline::explain
