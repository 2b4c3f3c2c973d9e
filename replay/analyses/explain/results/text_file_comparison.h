#pragma once

#include "replay/analyses/explain/results/file_comparison.h"

namespace stopline::explain {

/// Each version of the good file has one part.
[[nodiscard]] OutputComparison compareTextFile(const QString& path, const GoodFile& good,
                                               const FileRules& rules);

} // namespace stopline::explain
