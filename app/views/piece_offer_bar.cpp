#include "app/views/piece_offer_bar.h"

#include "app/dispatch/front_end_state.h"
#include "replay/debugger/launcher/launcher.h"

#include <QBoxLayout>
#include <QLabel>
#include <QPushButton>

namespace stopline::app {

using namespace Qt::StringLiterals;

PieceOfferBar::PieceOfferBar(Look* look, QWidget* parent)
    : QWidget(parent), m_offer(look->frontEnd()->pieceOffer()), m_text(new QLabel(this)),
      m_extract(new QPushButton(tr("Go on in the history"), this)) {
    m_text->setObjectName(u"pieceOffer"_s);
    m_text->setTextFormat(Qt::PlainText);
    m_text->setTextInteractionFlags(Qt::TextSelectableByMouse);
    m_text->setWordWrap(true);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins({});
    row->addWidget(m_text, 1);
    row->addWidget(m_extract);
    connect(&m_offer, &PieceOffer::changed, this, &PieceOfferBar::reload);
    connect(m_extract, &QPushButton::clicked, this, [look] { emit look->commandWanted(u"extract"_s); });
    reload();
}

void PieceOfferBar::reload() {
    const std::optional<replay::HistoryPiece>& piece = m_offer.piece();
    setVisible(piece.has_value());
    if (!piece) {
        return;
    }
    const QString command = agent::joinWords(m_offer.command());
    QStringList lines;
    if (!piece->finding.isEmpty()) {
        lines << tr("Hint: %1.").arg(piece->finding);
    }
    lines << (piece->fitsHost
                  ? tr("The search can go on in another part of the history.")
                  : tr("To go on, run this with --launcher, or on a host with more memory: %1").arg(command));
    m_text->setText(lines.join(u'\n'));
    m_extract->setVisible(piece->fitsHost);
    m_extract->setToolTip(u"<p>%1</p>"_s.arg(command.toHtmlEscaped()));
}

} // namespace stopline::app
