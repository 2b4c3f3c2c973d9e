// From the seeker's operands, and the names that gdb finds for them, to the choices of a chain.
#pragma once

#include "replay/debugger/chains/origin_chain.h"

#include <QJsonArray>

namespace stopline::replay {

/// The cells for origin.explain: the link's own memory, and then the operands.
[[nodiscard]] QJsonArray cellsToName(const seek::Provenance& answer);
/// `names` has an entry for each of those cells, or is empty. `kind` is that of the link's value.
void addOperands(OriginChain& chain, const seek::Provenance& answer, const QJsonArray& names,
                 const QString& kind);

} // namespace stopline::replay
