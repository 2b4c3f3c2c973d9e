#include "replay/analyses/comparison/restart/restart.h"

#include <QRegularExpression>

namespace stopline::compare {

using namespace Qt::StringLiterals;

std::optional<RestartRule> RestartRule::parse(const QString& text) {
    if (text.isEmpty() || text == u"auto") {
        return RestartRule();
    }
    if (text == u"none" || text == u"end") {
        return RestartRule{text == u"none" ? Kind::None : Kind::End};
    }
    const QRegularExpressionMatch match =
        QRegularExpression(u"^([^:=]+(?::\\d+)?)(?::([1-9]\\d{0,17}))?=([1-9]\\d{0,17})$"_s).match(text);
    if (!match.hasMatch()) {
        return std::nullopt;
    }
    return RestartRule{Kind::Stated, match.captured(1), std::max(match.captured(2).toULongLong(), 1ULL),
                       match.captured(3).toULongLong()};
}

} // namespace stopline::compare
