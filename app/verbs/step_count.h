#pragma once

#include "gdbmi/base/tasks/task.h"

#include <QStringList>

namespace stopline::app {

/// Reads the optional count of a step, forwards or backwards.
[[nodiscard]] inline Result<int> readStepCount(const QStringList& words) {
    const int count = words.value(0, QStringLiteral("1")).toInt();
    return count > 0 && words.size() < 2
               ? Result<int>(count)
               : failure(
                     QStringLiteral("needs a number of steps of 1 or more, not `%1`").arg(words.join(u' ')));
}

} // namespace stopline::app
