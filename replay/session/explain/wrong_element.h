// Chooses an element that differs from a good run of another layout, without knowing the program's arrays.
#pragma once

#include "replay/session/explain/inquest.h"

namespace stopline::replay {

struct WrongElement {
    OriginChoice bad;
    OriginChoice good;
    SourceLocation before; ///< near which the memory was compared
};

/// Compares memory at the collectives that both runs make, up to `latest` or else to their end.
Task<std::optional<WrongElement>> findWrongElement(Inquest& inquest, std::optional<CallRef> latest,
                                                   double tolerance);

} // namespace stopline::replay
