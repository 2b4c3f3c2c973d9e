#pragma once

#include "replay/analyses/comparison/run_source.h"

#include <functional>

namespace stopline::compare {

/// What the bad run reads from files near its start. A restart must get its state from there.
enum class RestartInput : std::uint8_t {
    None,  ///< nothing that the good run does not read too
    Other, ///< other data, such as an edited input file
    Extra, ///< binary data, of which the good run reads far less
};

/// `tick` is called often, and may throw.
[[nodiscard]] RestartInput restartInputOf(RunSource& good, RunSource& bad, const std::function<void()>& tick);

} // namespace stopline::compare
