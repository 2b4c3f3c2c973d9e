// The help of the script language.
#pragma once

#include "app/dispatch/script_text.h"

namespace stopline::app {

/// Returns the text of `stopline --batch --help`.
[[nodiscard]] QString scriptHelp(const Registry& registry);

} // namespace stopline::app
