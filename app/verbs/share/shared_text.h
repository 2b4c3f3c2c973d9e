// Findings and chains as plain text, for a file or the clipboard.
#pragma once

#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

[[nodiscard]] QString findingsAsText(replay::Uses<replay::FindingApi> session);
[[nodiscard]] QString chainAsText(replay::Uses<replay::OriginApi> session);

} // namespace stopline::app
