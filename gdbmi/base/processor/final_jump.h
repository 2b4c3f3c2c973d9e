#pragma once

#include <cstdint>
#include <string_view>

namespace stopline::processor {

/// Returns the target of the last instruction of `code` if that is a direct jump without a condition, and
/// otherwise 0. Padding may follow the jump. `code` begins at the address `begin`.
[[nodiscard]] std::uint64_t finalJumpTarget(std::string_view code, std::uint64_t begin);
/// The same for a jump with a condition, which no padding follows.
[[nodiscard]] std::uint64_t finalBranchTarget(std::string_view code, std::uint64_t begin);

} // namespace stopline::processor
