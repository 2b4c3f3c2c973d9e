#pragma once

#include <QString>

namespace stopline::app {

/// The variable at a column of a source line, with the structures and subscripts that lead to it, as in
/// "cells[i].mass". It never contains a call or an assignment, so evaluating it changes nothing.
[[nodiscard]] QString expressionAt(const QString& line, qsizetype column);

} // namespace stopline::app
