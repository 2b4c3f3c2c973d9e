#pragma once

#include "replay/analyses/comparison/run_source.h"

#include <functional>

namespace stopline::compare {

/// The kind of data that the bad run reads from files near its start. A restart must get its state from
/// there.
enum class RestartInput : std::uint8_t {
    None,  ///< It reads nothing that the good run does not read too.
    Other, ///< It reads other data, such as an edited input file.
    Extra, ///< It reads binary data, of which the good run reads far less.
};

/// `tick` is called often, and may throw.
[[nodiscard]] RestartInput restartInputOf(RunSource& good, RunSource& bad, const std::function<void()>& tick);

} // namespace stopline::compare
