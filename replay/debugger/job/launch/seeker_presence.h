#pragma once

#include <QString>

namespace stopline::replay {

/// The refusal of every search in an installation without stopline-seeker. Otherwise empty.
[[nodiscard]] QString whyNoSeeker();

} // namespace stopline::replay
