// An explanation as text, JSON and HTML.
#pragma once

#include "replay/explanation/explanation.h"

#include <QJsonObject>

namespace stopline::explain {

/// "confirmed", "lead", "no cause found" or "no symptom"
[[nodiscard]] QString resultText(const Explanation& explanation);
[[nodiscard]] QStringList textLines(const Explanation& explanation);
[[nodiscard]] QJsonObject toJson(const Explanation& explanation);
/// Rich text for a widget. Each step links to "#N", where N is its number.
[[nodiscard]] QString richText(const Explanation& explanation);
[[nodiscard]] QByteArray htmlPage(const Explanation& explanation, const QStringList& command);

} // namespace stopline::explain
