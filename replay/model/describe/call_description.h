// A call as labels of several lengths, and in full.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <QString>
#include <QStringList>

namespace stopline::replay {

/// Longest first: "Send to 3, tag 5, 4 KiB", "Send to 3", "Send".
[[nodiscard]] QStringList callLabels(const Timeline& timeline, CallRef call);
/// All that is known about a call, in lines. `site` is "file:line" or empty.
[[nodiscard]] QStringList callLines(const Timeline& timeline, CallRef call, const QString& site);
/// The same in one sentence.
[[nodiscard]] QString accessibleCallText(const Timeline& timeline, CallRef call);

} // namespace stopline::replay
