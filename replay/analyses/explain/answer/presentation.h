// An explanation as text, JSON and HTML.
#pragma once

#include "replay/analyses/explain/answer/explanation.h"

#include <QJsonObject>

namespace stopline::explain {

enum class Part : std::uint8_t { Facts, Whole };

/// Returns "confirmed", "lead", "no cause found", "could not decide" or "no symptom".
[[nodiscard]] QString resultText(const Explanation& explanation);
[[nodiscard]] QStringList textLines(const Explanation& explanation, Part part = Part::Whole);
[[nodiscard]] QJsonObject toJson(const Explanation& explanation);
/// Returns rich text for a widget. Each step links to "#N", where N is its number. A plot is the image
/// "growth:plot", and links to "growth:array".
[[nodiscard]] QString richText(const Explanation& explanation, Part part = Part::Whole);
[[nodiscard]] QByteArray htmlPage(const Explanation& explanation, const QStringList& command);

/// The text for a terminal, which shows the facts while the searches run. The caller keeps one for the time
/// of one explanation.
class GradualText {
  public:
    /// Returns the lines that no earlier call has returned. `soFar` can be null.
    [[nodiscard]] QStringList facts(const Explanation* soFar);
    [[nodiscard]] QStringList rest(const Explanation& explanation) const;

  private:
    [[nodiscard]] QStringList withoutShown(QStringList lines) const;

    QStringList m_shown;
};

} // namespace stopline::explain
