#include "app/widgets/short_places.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

QString withShortFile(const QString& text, qsizetype mostCharacters) {
    static const QRegularExpression kFile(uR"(([^\s:]+)\.\w+(?=:\d))"_s);
    const QRegularExpressionMatch file = kFile.match(text);
    if (file.capturedLength() <= mostCharacters) {
        return text;
    }
    // The files of a program often share their beginning and their suffix.
    const QString stem = file.captured(1).section(u'/', -1);
    const qsizetype head = mostCharacters / 3;
    const QString name =
        stem.size() <= mostCharacters ? stem : stem.left(head) + u'…' + stem.right(mostCharacters - head - 1);
    return QString(text).replace(file.capturedStart(), file.capturedLength(), name);
}

QSize PlaceDelegate::sizeHint(const QStyleOptionViewItem& option, const QModelIndex& index) const {
    QStyleOptionViewItem unbounded = option;
    unbounded.rect = {};
    return QStyledItemDelegate::sizeHint(unbounded, index);
}

void PlaceDelegate::initStyleOption(QStyleOptionViewItem* option, const QModelIndex& index) const {
    constexpr int kMargins = 8;
    constexpr int kDecoration = 22;
    constexpr qsizetype kLongestName = 64;
    QStyledItemDelegate::initStyleOption(option, index);
    const QString whole = option->text;
    if (option->rect.isEmpty()) {
        option->text = withShortFile(whole);
        return;
    }
    int room = option->rect.width() - kMargins;
    for (const auto feature :
         {QStyleOptionViewItem::HasCheckIndicator, QStyleOptionViewItem::HasDecoration}) {
        room -= option->features.testFlag(feature) ? kDecoration : 0;
    }
    const QFontMetrics metrics(option->font);
    for (qsizetype length = std::min(whole.size(), kLongestName);
         length > 2 && metrics.horizontalAdvance(option->text) > room; --length) {
        option->text = withShortFile(whole, length);
    }
}

} // namespace stopline::app
