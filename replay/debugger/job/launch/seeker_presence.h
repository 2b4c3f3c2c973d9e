#pragma once

#include <QString>

namespace stopline::replay {

/// Returns the refusal of every search in an installation without stopline-seeker, and otherwise an empty
/// text.
[[nodiscard]] QString whyNoSeeker();

} // namespace stopline::replay
