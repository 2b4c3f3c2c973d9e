#include "app/widgets/short_values.h"

#include "app/widgets/short_numbers.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

QString shortValue(const QString& value) {
    static const QString kNoString = uR"("(?:[^"\\]|\\.)*"(*SKIP)(*FAIL)|)"_s;
    static const QRegularExpression kSize(
        kNoString +
        uR"(std::\w+(?:<bool>)? (?|of length (-?\d+), capacity -?\d+|with (\d+) elements?)(?: =)?)"_s);
    static const QRegularExpression kTitle(
        kNoString +
        uR"(std::(?:tuple containing|(?:__cxx11::)?list|(?:unique|shared|weak)_ptr<[^={}]*) = (?=\{)|(?<=\{)get\(\) = )"_s);
    static const QRegularExpression kArray(kNoString + uR"(\{_M_elems = (\{[^{}]*\})\})"_s);
    static const QRegularExpression kEmptyParent(kNoString + uR"(\b(\w+ = \( (?1)? ?\)), )"_s);
    QString text = value;
    text.replace(kSize, uR"([\1])"_s).remove(kTitle).replace(kArray, uR"(\1)"_s).remove(kEmptyParent);
    return withShortNumbers(text);
}

} // namespace stopline::app
