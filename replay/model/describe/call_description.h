// These functions describe a call, both as short labels and in full.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <QString>
#include <QStringList>

namespace stopline::replay {

/// Returns labels of several lengths, longest first: "Send to 3, tag 5, 4 KiB", "Send to 3", "Send".
[[nodiscard]] QStringList callLabels(const Timeline& timeline, CallRef call);
/// Returns all that is known about a call, in lines. `site` is "file:line" or empty.
[[nodiscard]] QStringList callLines(const Timeline& timeline, CallRef call, const QString& site);
/// Returns the same description as one sentence.
[[nodiscard]] QString accessibleCallText(const Timeline& timeline, CallRef call);

} // namespace stopline::replay
