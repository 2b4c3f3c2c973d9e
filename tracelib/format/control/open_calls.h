#pragma once

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/format/logs/thread_log.h"

#include <array>

namespace stopline::trace {

/// In a probe, this holds for each slot the call in whose middle a thread waits. Other entries are null. The
/// live rank may have received a part of that call's data, which a replay gets only at its end.
using OpenCalls = std::array<const CallFacts*, kThreadSlots>;
inline constexpr const char* kOpenCallsSymbol = "stopline_open_calls";

} // namespace stopline::trace
