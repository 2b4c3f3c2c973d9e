#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "app/source/line_counter.h"
#endif

#include <QWidget>

class QMenu;

namespace stopline::app {

class SourceEditor;

/// Draws what has happened over an editor's text: values, iterations, counts and dimmed lines.
class RunOverlay : public QWidget {
    Q_OBJECT
  public:
    struct Piece {
        enum class Kind : std::uint8_t { Count, Earlier, Iteration, Later, Value, Operand, Good, Now };
        Kind kind;
        QString text;
        QRect area = {};
        replay::NotedValue value = {}; ///< It is set for a value, an operand or the value at the stop.
    };
    struct Assignment {
        int line = 0;
        replay::NotedValue value;
    };

    /// SourceEditor::overlay() creates it, and the editor owns it.
    explicit RunOverlay(SourceEditor& editor);

    void setNotes(replay::CallNotes notes);
    void setCounts(LineCounts counts);
    void showMargin(bool on);

    [[nodiscard]] QVector<Piece> piecesOf(int line) const;
    [[nodiscard]] bool isDimmed(int line) const;
    /// Returns a text such as "iteration 2 of 5" if the line shows an earlier iteration than the latest; else
    /// empty.
    [[nodiscard]] QString momentOf(int line) const;
    /// Returns the label for a value of the stop, if the line shows those of another moment; else empty.
    [[nodiscard]] QString stopLabelOf(int line) const;
    [[nodiscard]] bool showsEarlierIteration() const;
    /// Returns the last assignment to `name` in that earlier iteration, up to and including the line.
    [[nodiscard]] std::optional<Assignment> assignmentBefore(int line, const QString& name) const;

    /// These two ask for a move. `name` is empty, or what the line assigns or uses.
    void visit(int line, const QString& name);
    void follow(int line, const QString& name);
    /// Use it for the context menu of a line in an earlier iteration.
    void addIterationActions(QMenu& menu, int line, const QString& expression);

  signals:
    void iterationChosen(int line, quint64 iteration);
    void countClicked(int line, bool hasRun);
    /// The rank is to go there. Unless `followed` is empty, its origin is wanted then.
    void placeChosen(const stopline::seek::WantedPlace& place, const QString& followed);

  protected:
    void paintEvent(QPaintEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void paintPiece(QPainter& painter, int line, const Piece& piece) const;
    [[nodiscard]] std::optional<Piece> pieceAt(const QPoint& point) const;
    [[nodiscard]] QString tipOfCount(int line) const;
    [[nodiscard]] QString tipOf(int line, Piece::Kind kind) const;
    /// Returns false if the piece is no control.
    bool click(int line, const Piece& piece);
    [[nodiscard]] seek::WantedPlace placeOf(int line, const QString& name) const;
    /// Returns false if the piece has no menu.
    bool openMenu(int line, const Piece& piece, const QPoint& point);
    void choose(int line, quint64 iteration);
    void openChooser(int line, const QPoint& corner);

    SourceEditor& m_editor;
    replay::CallNotes m_notes;
    LineCounts m_counts;
};

} // namespace stopline::app
