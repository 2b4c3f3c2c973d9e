#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "replay/session/api/run_reader.h"
#endif

#include <QWidget>

namespace stopline::app {

class SourceEditor;

/// Draws what has happened over an editor's text: values, iterations, counts and dimmed lines.
class RunOverlay : public QWidget {
    Q_OBJECT
  public:
    struct Piece {
        enum class Kind : std::uint8_t { Count, Earlier, Iteration, Later, Value, Operand, Good };
        Kind kind;
        QString text;
        QRect area = {};
    };

    /// The editor owns it.
    static RunOverlay& of(SourceEditor& editor);

    void setNotes(replay::CallNotes notes);
    void setVisits(replay::FileVisits visits, RankId shown);
    void showMargin(bool on);

    [[nodiscard]] QVector<Piece> piecesOf(int line) const;
    [[nodiscard]] bool isDimmed(int line) const;

  signals:
    void iterationChosen(int line, quint64 iteration);
    void countClicked(int line, bool hasRun);

  protected:
    void paintEvent(QPaintEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    explicit RunOverlay(SourceEditor& editor);
    void paintPiece(QPainter& painter, int line, const Piece& piece) const;
    [[nodiscard]] std::optional<Piece> pieceAt(const QPoint& point) const;
    [[nodiscard]] QString tipOf(int line, Piece::Kind kind) const;
    /// False if the piece is no control.
    bool click(int line, const Piece& piece);
    void choose(int line, quint64 iteration);
    void openChooser(int line, const QPoint& corner);

    SourceEditor& m_editor;
    replay::CallNotes m_notes;
    replay::FileVisits m_visits;
    RankId m_rank{0};
};

} // namespace stopline::app
