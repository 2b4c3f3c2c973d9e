#include "viewer/model/call_text.h"

#include "replay/model/describe/time_words.h"

namespace stopline::viewer {

QString boxLabelText(const replay::Timeline& timeline, replay::CallRef call, const QFontMetrics& metrics, int width) {
    for (const QString& form : replay::callLabels(timeline, call)) {
        if (metrics.horizontalAdvance(form) <= width) {
            return form;
        }
    }
    return {};
}

QString stateName(CallStyle state) {
    static constexpr std::array<const char*, kStates> kNames{"outside MPI", "send",          "receive",      "wait",
                                                             "collective",  "communicators", "failed calls", "other MPI"};
    return QString::fromLatin1(kNames[std::size_t(state)]);
}

QString sharesText(const StateShares& shares) {
    QStringList parts;
    for (std::size_t state = 0; state < kStates; ++state) {
        if (const int percent = shares[state] * 100 / 255; percent > 0) {
            parts << QStringLiteral("%1 %2%").arg(stateName(CallStyle(state))).arg(percent);
        }
    }
    return parts.join(QStringLiteral(", "));
}

QString lengthText(std::int64_t units, Axis axis) {
    if (axis == Axis::Time) {
        return replay::durationText(units);
    }
    const std::int64_t count = (units + kUnitsPerEvent / 2) / kUnitsPerEvent;
    return QString::number(count) + QLatin1StringView(axis == Axis::Events ? " event" : " logical step") + QLatin1StringView(count == 1 ? "" : "s");
}

} // namespace stopline::viewer
