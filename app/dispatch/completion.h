#pragma once

#include "app/dispatch/registry.h"

namespace stopline::app {

/// Returns the words that may follow `before`, the text up to the cursor's word. `known` supplies those that
/// depend on the program: locations, groups and variables.
[[nodiscard]] QStringList completeLine(const Registry& registry, const QString& before,
                                       const std::function<QStringList(ArgumentKind)>& known);

} // namespace stopline::app
