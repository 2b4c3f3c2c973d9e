#pragma once

#include "app/dispatch/script_line.h"
#include "replay/debugger/chains/origin_chain.h"
#include "replay/debugger/job/history/piece_finder.h"
#include "replay/debugger/session/api/session_events.h"

namespace stopline::app {

/// The work that `extract` does once the part is open.
struct PieceSequel {
    std::optional<ScriptLine> line = {};
    std::optional<replay::OriginChoice> choice = {}; ///< It extends `links`.
    QVector<replay::OriginLink> links = {};
};

/// The part of a history that the last search needs. FrontEndState owns it.
class PieceOffer : public QObject {
    Q_OBJECT

  public:
    explicit PieceOffer(replay::SessionEvents& events);

    void set(replay::HistoryPiece piece, PieceSequel sequel);
    void withdraw();

    [[nodiscard]] const std::optional<replay::HistoryPiece>& piece() const { return m_piece; }
    [[nodiscard]] const PieceSequel& sequel() const { return m_sequel; }
    /// Returns the command line that extracts the piece. There must be one.
    [[nodiscard]] QStringList command() const;

  signals:
    void changed();

  private:
    std::optional<replay::HistoryPiece> m_piece;
    PieceSequel m_sequel;
};

} // namespace stopline::app
