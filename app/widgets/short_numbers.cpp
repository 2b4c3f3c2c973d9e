#include "app/widgets/short_numbers.h"

#include <QRegularExpression>
#include <QRegularExpressionMatch>

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;

QString withShortNumbers(const QString& text) {
    constexpr int kDigits = 6;
    static const QRegularExpression kPart(
        uR"("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|(?<![\w.])((?=[\d.]{8})\d+\.\d+(?:[eE][-+]?\d+)?)(?!\w|\.\d))"_s);
    QString result;
    qsizetype copied = 0;
    for (const QRegularExpressionMatch& match : kPart.globalMatch(text)) {
        bool isNumber = false;
        if (const double value = match.capturedView(1).toDouble(&isNumber); isNumber) {
            // 0.9999999 must not look like an exact 1.
            const QString rounded = QString::number(value, 'g', kDigits);
            const bool looksWhole =
                !rounded.contains(u'.') && !rounded.contains(u'e') && rounded.toDouble() != value;
            result += text.mid(copied, match.capturedStart() - copied) +
                      (looksWhole ? QString::number(value, 'f', std::max(1, kDigits - int(rounded.size())))
                                  : rounded);
            copied = match.capturedEnd();
        }
    }
    return result + text.mid(copied);
}

} // namespace stopline::app
