#pragma once

#include "tracelib/format/types.h"

#include <QString>
#include <QVector>

namespace stopline {

/// As rankSetText(), with the count after a long list: "0-3,7", but "0-254/2 (128 ranks)". It is no valid
/// input.
[[nodiscard]] QString countedRanksText(const QVector<int>& ranks);
[[nodiscard]] QString countedRanksText(const QVector<RankId>& ranks);

} // namespace stopline
