// The results of arithmetic flows.
#pragma once

#include "replay/seeker/mechanisms/flow/flow.h"

namespace stopline::flow {

/// The exceptions that make a NaN or an infinity, as bits of a set.
inline constexpr std::uint32_t kInvalid = 1;
inline constexpr std::uint32_t kDivisionByZero = 4;
inline constexpr std::uint32_t kOverflow = 8;
inline constexpr std::uint32_t kFloatExceptions = kInvalid | kDivisionByZero | kOverflow;

/// Decodes the bytes of a float or a double. Returns 0 for any other size.
[[nodiscard]] double realOf(std::string_view bytes);
/// Decodes the bytes of a signed integer.
[[nodiscard]] double integerOf(std::string_view bytes);

/// The bytes that the flow stores, when rounding to nearest. Empty unless it is floating-point arithmetic.
[[nodiscard]] std::string resultOf(const Flow& flow);
/// The source that a minimum or maximum passes on.
[[nodiscard]] std::size_t chosenSource(const Flow& flow);
/// The exception by which the flow makes a new NaN or infinity; 0 if it makes none, or only passes one on.
[[nodiscard]] std::uint32_t exceptionOf(const Flow& flow);
/// Returns a text such as "0 / 0" or "sqrt(-6)".
[[nodiscard]] std::string formulaOf(const Flow& flow);
/// The two numbers of a scalar comparison; empty for any other flow.
[[nodiscard]] std::vector<double> comparedBy(const Flow& flow);
/// "70000 * 70000", if the sum or product of two positive 32-bit integers does not fit into one; or empty.
[[nodiscard]] std::string overflowOf(const Flow& flow);

} // namespace stopline::flow
