#include "app/verbs/past/piece_offer.h"

namespace stopline::app {

PieceOffer::PieceOffer(replay::SessionEvents& events) : QObject(&events) {
    connect(&events, &replay::SessionEvents::timelineReplaced, this, &PieceOffer::withdraw);
}

PieceOffer& PieceOffer::of(replay::SessionEvents& events) {
    auto* found = events.findChild<PieceOffer*>(QString(), Qt::FindDirectChildrenOnly);
    return *(found != nullptr ? found : new PieceOffer(events));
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
    return QStringList(QStringLiteral("stopline")) + m_piece.value().arguments();
}

} // namespace stopline::app
