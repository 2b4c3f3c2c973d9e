#pragma once

#include <QStringList>

namespace stopline::app {

/// Returns the line before which a print of `expression` at `line` belongs. That is the next statement if the
/// line assigns the expression, and a plain statement of the same block follows. Lines count from 1.
[[nodiscard]] int lineForPrint(const QStringList& source, int line, const QString& expression);

} // namespace stopline::app
