#pragma once

#include <QStringList>

namespace stopline::app {

/// Returns the lines of `help`: the verbs that most sessions need, grouped by task.
[[nodiscard]] QStringList verbOverview();

} // namespace stopline::app
