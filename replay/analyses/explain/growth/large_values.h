// Follows the operands that carry a blow-up.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"
#include "replay/protocol/growth_protocol.h"

#include <optional>
#include <vector>

namespace stopline::replay {

[[nodiscard]] double magnitudeOf(const OriginChoice& choice);
/// Returns true if the number has few decimal digits, as limits and parameters do.
[[nodiscard]] bool isRound(const OriginChoice& choice);
/// Returns the floating-point numbers among a trail's values.
[[nodiscard]] QVector<OriginChoice> realOperands(const Trail& trail);
/// Returns the largest operand. A round number counts only if there is no other.
[[nodiscard]] std::optional<OriginChoice> largestOperand(const Trail& trail);

struct Field {
    RankId rank{0};
    EventIndex event{0};                    ///< The event at which it was used.
    std::vector<growth::Array> arrays = {}; ///< The nearest first.
};
/// Extends a trail by its largest operands, up to the first few arrays of one rank.
Task<Field> findField(Inquest& inquest, Trail& trail);

enum class JumpEnd : std::uint8_t {
    Open,
    NewWriter,    ///< Another statement has written the cell in the step before.
    SameOperands, ///< They are about as in that step.
};
/// Follows a value that has jumped, beside that of the step before.
Task<JumpEnd> followJump(Inquest& inquest, Trail& trail, OriginChoice before);
/// Follows a wild value as long as an operand is about as large.
Task<> followWildValue(Inquest& inquest, Trail& trail);

} // namespace stopline::replay
