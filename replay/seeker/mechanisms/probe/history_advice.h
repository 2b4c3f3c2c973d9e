#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::seek {

/// Follows a text which says that a rank's history starts too late.
[[nodiscard]] inline const char* historyAdvice(const trace::DataControl& control) {
    return control.fromImages != 0 ? " (record with a longer --last)"
                                   : " (raise --log-size or --checkpoint-memory)";
}

} // namespace stopline::seek
