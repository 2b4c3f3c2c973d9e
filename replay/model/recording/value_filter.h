// Looks for one kind of item in a rank's value log, or takes it out.
#pragma once

#include "tracelib/format/logs/values.h"

#include <string>
#include <string_view>

namespace stopline::replay {

[[nodiscard]] bool hasRandomBytes(std::string_view values);
[[nodiscard]] std::string withoutValuesOf(trace::ValueKind kind, std::string_view values);

} // namespace stopline::replay
