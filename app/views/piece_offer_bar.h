#pragma once

#include "app/widgets/look.h"

#include <QWidget>

class QLabel;
class QPushButton;

namespace stopline::app {

class PieceOffer;

/// Offers the part of a long history in which the last search can go on. It is hidden while there is none.
/// OriginDock creates it, and its Qt parent owns it.
class PieceOfferBar : public QWidget {
  public:
    PieceOfferBar(Look* look, QWidget* parent);

  private:
    void reload();

    const PieceOffer& m_offer;
    QLabel* m_text;
    QPushButton* m_extract;
};

} // namespace stopline::app
