// The readers of all durations and sizes that users type. resources/docs/command-line.md lists the forms.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

namespace stopline::quantity {

/// The error is a clause that names the cause, such as "30 has no unit". It is empty if the text resembles no
/// duration or size at all.
template <typename T>
using Reading = std::expected<T, std::string>;

/// The meaning of a duration without a unit. Zero needs none.
enum class BareNumber : std::uint8_t { IsSeconds, IsRefused };

inline constexpr std::chrono::seconds kLongestDuration{1'000'000'000};

/// Reads forms such as 500ms, 1.5h, "1h 30min", and Slurm's 01:30:00 and 2-12:00:00.
[[nodiscard]] Reading<std::chrono::nanoseconds> durationOf(std::string_view text, BareNumber bare);
/// Reads forms such as 4096, 1.5G, 8GB and "8 GiB". All units are powers of 1024.
[[nodiscard]] Reading<std::uint64_t> bytesOf(std::string_view text);

/// Reads a setting that counts in seconds unless it has a unit, and rounds it up.
[[nodiscard]] Reading<std::chrono::seconds> wholeSecondsOf(std::string_view text);
/// The result is empty if the environment variable is not set, or is no duration.
[[nodiscard]] std::optional<std::chrono::seconds> secondsInVariable(const char* name);

} // namespace stopline::quantity
