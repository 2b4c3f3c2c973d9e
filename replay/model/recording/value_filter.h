// Looks for one kind of item in a rank's value log, takes it out, or adds it.
#pragma once

#include "tracelib/format/logs/values.h"

#include <span>
#include <string>
#include <string_view>

namespace stopline::replay {

[[nodiscard]] bool hasRandomBytes(std::string_view values);
[[nodiscard]] std::string withoutValuesOf(trace::ValueKind kind, std::string_view values);
/// The log without the samples of sent data, from which small messages could be guessed.
[[nodiscard]] std::string withoutSentSamples(std::string_view values);
/// Adds items of the kind Check after the last one of the log. None may exceed trace::kMaxRandomBytes.
void appendCheckItems(std::string& values, std::span<const std::string> items);

} // namespace stopline::replay
