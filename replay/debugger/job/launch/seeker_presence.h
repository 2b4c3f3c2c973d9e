#pragma once

#include <QString>

namespace stopline::replay {

/// Returns the refusal of every search in an installation without stopline-seeker, and otherwise an empty
/// text.
[[nodiscard]] QString whyNoSeeker();
/// Returns the path of stopline-seeker on this host, or an empty one.
[[nodiscard]] QString seekerProgram();

} // namespace stopline::replay
