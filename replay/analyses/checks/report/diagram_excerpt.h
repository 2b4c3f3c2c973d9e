#pragma once

#include "replay/analyses/checks/findings/finding.h"

namespace stopline::replay {

/// Returns the calls around a finding as an SVG element, in logical time. It needs the report's style sheet.
/// The result is empty if the finding has no call.
[[nodiscard]] QString diagramExcerpt(const Timeline& timeline, const Finding& finding);

} // namespace stopline::replay
