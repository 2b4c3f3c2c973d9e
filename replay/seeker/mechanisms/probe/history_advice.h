#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::seek {

/// No option makes a flight recording start before this event.
constexpr std::uint64_t kEndOfInit = 2;

/// Follows a text which says that a rank's history starts too late.
[[nodiscard]] inline const char* historyAdvice(const trace::DataControl& control) {
    return control.fromImages != 0 ? " (record with a longer --last)"
                                   : " (raise --log-size or --checkpoint-memory)";
}

} // namespace stopline::seek
