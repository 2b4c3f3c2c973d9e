#include "app/dispatch/piece_offer.h"

#include "gdbmi/base/diagnostics/assertion.h"

namespace stopline::app {

PieceOffer::PieceOffer(replay::SessionEvents& events) {
    connect(&events, &replay::SessionEvents::timelineReplaced, this, &PieceOffer::withdraw);
}

void PieceOffer::set(replay::HistoryPiece piece, PieceSequel sequel) {
    m_piece = std::move(piece);
    m_sequel = std::move(sequel);
    emit changed();
}

void PieceOffer::withdraw() {
    m_piece.reset();
    emit changed();
}

QStringList PieceOffer::command() const {
    STOPLINE_ASSERT(m_piece.has_value(), "only an offered piece has a command");
    return QStringList(QStringLiteral("stopline")) + m_piece.value().arguments();
}

} // namespace stopline::app
