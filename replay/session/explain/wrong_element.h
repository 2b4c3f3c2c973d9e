// Chooses an element that differs from a good run of another layout, without knowing the program's arrays.
#pragma once

#include "replay/parting/source_versions.h"
#include "replay/session/explain/inquest.h"

namespace stopline::replay {

struct WrongElement {
    parting::Both<OriginChoice> choices = {};
    SourceLocation before = {}; ///< near which the memory was compared
    bool isDoubtful = false;    ///< it lies in a constant region, or its cells differed while the runs agreed
};

struct ElementScope {
    double tolerance = 0;
    std::optional<CallRef> latest = {}; ///< a collective with another result; nothing for the whole runs
    bool mayBeLater = false;            ///< an element after `latest` is better than none
    /// Stands in for `latest` in a good run of one rank that does without this collective.
    std::optional<seek::Mark> inGoodRun = {};
    bool hasSymptom = false; ///< the runs are known to differ
};

/// Compares memory at the collectives that both runs make.
Task<std::optional<WrongElement>> findWrongElement(Inquest& inquest, ElementScope scope);

} // namespace stopline::replay
