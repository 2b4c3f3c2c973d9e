// Links of Python's flags, integers and other objects. Their operands come from the statement's text.
#pragma once

#include "replay/debugger/chains/origin_chain.h"

#include <QJsonArray>

namespace stopline::replay {

/// A Scalar::kind. Its cell has the bytes of the reference, followed by the object's text.
inline constexpr QLatin1StringView kPythonObject("object");

[[nodiscard]] QString textOfObject(const seek::Cell& cell);
/// Makes the choice for a value of any kind whose address holds in the replays of the moment.
[[nodiscard]] OriginChoice choiceInReplay(RankId rank, const Scalar& scalar, const seek::Mark& moment);
/// `reads` are the cells that gdb has found at the last link.
void addPythonReads(OriginChain& chain, const QJsonArray& reads);

} // namespace stopline::replay
