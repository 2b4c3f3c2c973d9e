#include "viewer/model/call_text.h"

namespace stopline::viewer {

QString boxLabelText(const replay::Timeline& timeline, replay::CallRef call, const QFontMetrics& metrics, int width) {
    for (const QString& form : replay::callLabels(timeline, call)) {
        if (metrics.horizontalAdvance(form) <= width) {
            return form;
        }
    }
    return {};
}

} // namespace stopline::viewer
