#pragma once

#include <QStyledItemDelegate>

namespace stopline::app {

/// Shortens the name in the first FILE:LINE of a text to so many characters. The line and the rest stay.
[[nodiscard]] QString withShortFile(const QString& text, qsizetype mostCharacters = 16);

/// A delegate for a column with FILE:LINE. It asks for the width of a short name, and shows as much of the
/// name as fits.
class PlaceDelegate : public QStyledItemDelegate {
  public:
    using QStyledItemDelegate::QStyledItemDelegate;

    [[nodiscard]] QSize sizeHint(const QStyleOptionViewItem& option, const QModelIndex& index) const override;

  protected:
    void initStyleOption(QStyleOptionViewItem* option, const QModelIndex& index) const override;
};

} // namespace stopline::app
