// Whether a run has a NaN or an infinity at all.
#pragma once

#include "replay/causes/chains/nan_list.h"
#include "replay/session/explain/inquest.h"

namespace stopline::replay {

struct PrintedNan {
    std::size_t line = 0; ///< among those that are kept
    RankId rank{0};
    QString number;
    QString sentence;
};
/// The first lines with a number that is spelt with this word, "nan" or "inf".
[[nodiscard]] std::vector<PrintedNan> printedNans(const Inquest& inquest, const char* word, std::size_t most);

/// Adds the first operation that has made one as a fact, or else what the search has covered.
Task<NanList> addFirstNanFact(Inquest& inquest);
/// The same search without a fact. No rank moves.
Task<NanList> findFirstNans(Inquest& inquest);

} // namespace stopline::replay
