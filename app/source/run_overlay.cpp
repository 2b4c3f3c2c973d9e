#include "app/source/run_overlay.h"

#include "app/source/source_editor.h"
#include "app/widgets/short_numbers.h"
#include "app/widgets/theme.h"
#include "replay/model/describe/words.h"

#include <QBoxLayout>
#include <QContextMenuEvent>
#include <QMenu>
#include <QMouseEvent>
#include <QPainter>
#include <QSlider>
#include <QSpinBox>
#include <QTextDocument>
#include <QToolTip>

#include <algorithm>
#include <climits>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

using PieceKind = RunOverlay::Piece::Kind;

bool isAssignmentTo(const NotedValue& value, const QString& name) {
    return value.role == NotedValue::Role::Assigned &&
           QString(value.name).remove(u' ') == QString(name).remove(u' ');
}

/// The sign tells a count from the ranks in the margin beside it.
QString marginText(const LineCounts& counts, int line) {
    const FileVisits::Line& visits = counts.visits.lines.at(line);
    quint64 count = visits.counts.at(counts.rank);
    qsizetype thousands = 0;
    for (; count >= 10'000; count /= 1000) {
        ++thousands;
    }
    return (counts.ranksDiffer(line) ? u"◆"_s : QString()) + (visits.isBlurred ? u"~"_s : QString()) +
           QString::number(count) + u" kMGTPE"_s.mid(thousands, 1).trimmed() + u'×';
}

/// A number without its last digits or its exponent would mislead.
QString cutAfterElement(const QString& text, const QFontMetrics& metrics, int width) {
    const QString fitting = metrics.elidedText(text, Qt::ElideRight, width);
    return fitting.left(fitting.lastIndexOf(u',') + 1) + u'…';
}

QVector<RunOverlay::Piece> piecesOfNote(const LineNote& note) {
    constexpr qsizetype kLongestValue = 44;
    constexpr qsizetype kLongestName = 12;
    constexpr qsizetype kLongestNumber = 24;
    const auto cut = [](const QString& text) {
        const QString flat = text.simplified();
        return flat.size() > kLongestValue ? flat.left(kLongestValue - 1) + u'…' : flat;
    };
    QVector<RunOverlay::Piece> pieces;
    if (note.iterations > 1) {
        const QString count = QString::number(note.iterations);
        const QString form = note.isUnderWay ? RunOverlay::tr("%1 of %2 so far") : RunOverlay::tr("%1 of %2");
        pieces = {{PieceKind::Earlier, u"◀"_s},
                  {PieceKind::Iteration, form.arg(note.iteration, int(count.size())).arg(count)},
                  {PieceKind::Later, u"▶"_s}};
    }
    QVector<NotedValue> values = note.values; // an array must not push out the numbers
    values.removeIf([&note](const NotedValue& one) {
        // The operand has the current value, and the assignment is that of an earlier pass.
        return std::ranges::any_of(note.values, [&one](const NotedValue& other) {
            return other.role == NotedValue::Role::Operand && isAssignmentTo(one, other.name);
        });
    });
    std::ranges::stable_partition(values,
                                  [](const NotedValue& one) { return one.text.size() <= kLongestNumber; });
    for (const NotedValue& value : std::as_const(values)) {
        const bool needsAllDigits = withShortNumbers(value.text) == withShortNumbers(value.good);
        const auto shown = [&](const QString& text) {
            return cut(needsAllDigits ? text : withShortNumbers(text));
        };
        if (value.role == NotedValue::Role::Operand) {
            pieces.append({PieceKind::Operand, value.name + u": "_s + shown(value.text), {}, value});
        } else {
            // The line itself names its only target.
            const bool isNamed = value.name.size() <= kLongestName || note.values.size() > 1 ||
                                 value.role == NotedValue::Role::Argument;
            pieces.append({PieceKind::Value,
                           (isNamed ? value.name + u" = "_s : u"→ "_s) + shown(value.text),
                           {},
                           value});
        }
        if (!value.good.isEmpty()) {
            pieces.append({PieceKind::Good, RunOverlay::tr("good: %1").arg(shown(value.good))});
        }
        if (!value.now.isEmpty()) {
            pieces.append({PieceKind::Now, RunOverlay::tr("now %1").arg(shown(value.now)), {}, value});
        }
    }
    return pieces;
}

} // namespace

RunOverlay::RunOverlay(SourceEditor& editor) : QWidget(editor.viewport()), m_editor(editor) {
    setAttribute(Qt::WA_TransparentForMouseEvents);
    QFont small = fixedFont();
    small.setPointSizeF(QFontInfo(small).pointSizeF() * 0.9);
    setFont(small);
    resize(parentWidget()->size());
    parentWidget()->installEventFilter(this);
    show();
}

void RunOverlay::setNotes(CallNotes notes) {
    m_notes = std::move(notes);
    update();
}

void RunOverlay::setCounts(LineCounts counts) {
    m_counts = std::move(counts);
    update();
}

void RunOverlay::showMargin(bool on) {
    m_editor.setCountMargin(on ? fontMetrics().horizontalAdvance(u"◆~9999k× "_s) : 0);
}

bool RunOverlay::isDimmed(int line) const {
    if (const auto note = m_notes.lines.find(line); note != m_notes.lines.end()) {
        return note->second.isSkipped;
    }
    const auto visits = m_counts.visits.lines.find(line);
    return visits != m_counts.visits.lines.end() && !visits->second.isBlurred && !m_counts.isPartial &&
           visits->second.counts.at(m_counts.rank) == 0;
}

QString RunOverlay::momentOf(int line) const {
    const auto note = m_notes.lines.find(line);
    return note != m_notes.lines.end() ? note->second.moment : QString();
}

QString RunOverlay::stopLabelOf(int line) const {
    if (!momentOf(line).isEmpty()) {
        return tr("At the stop, not in %1").arg(momentOf(line));
    }
    const auto note = m_notes.lines.find(line);
    return note != m_notes.lines.end() && note->second.isInEndedLoop ? tr("At the stop, after the loop")
                                                                     : QString();
}

bool RunOverlay::showsEarlierIteration() const {
    return std::ranges::any_of(m_notes.lines, [](const auto& one) { return !one.second.moment.isEmpty(); });
}

std::optional<RunOverlay::Assignment> RunOverlay::assignmentBefore(int line, const QString& name) const {
    const int first = momentOf(line).isEmpty() ? line + 1 : m_notes.lines.at(line).momentFrom;
    for (int number = line; number >= first; --number) {
        for (const NotedValue& value : m_notes.lines.at(number).values) {
            if (isAssignmentTo(value, name)) {
                return Assignment{number, value};
            }
        }
    }
    return std::nullopt;
}

seek::WantedPlace RunOverlay::placeOf(int line, const QString& name) const {
    const auto note = m_notes.lines.find(line);
    if (note == m_notes.lines.end()) {
        return {.line = line};
    }
    if (note->second.bodyLine != 0) { // the head of a loop also runs between its iterations
        return {.line = note->second.bodyLine};
    }
    for (const NotedValue& value : note->second.values) {
        if (isAssignmentTo(value, name)) {
            return {.line = line, .target = value.name.toStdString()};
        }
    }
    return {.line = line};
}

void RunOverlay::visit(int line, const QString& name) {
    emit placeChosen(placeOf(line, name), {});
}

void RunOverlay::follow(int line, const QString& name) {
    seek::WantedPlace place = placeOf(line, name);
    place.isAfter = !place.target.empty();
    emit placeChosen(place, name);
}

void RunOverlay::addIterationActions(QMenu& menu, int line, const QString& expression) {
    menu.addSection(tr("In %1").arg(momentOf(line)));
    menu.addAction(tr("Go to this iteration"), this, [this, line] { visit(line, {}); });
    if (!expression.isEmpty()) {
        menu.addAction(tr("Where did this value come from?"), this,
                       [this, line, expression] { follow(line, expression); });
    }
}

bool RunOverlay::openMenu(int line, const Piece& piece, const QPoint& point) {
    const QString name = piece.value.name;
    if (piece.kind == PieceKind::Operand || piece.kind == PieceKind::Now) {
        m_editor.showMenu(point, name);
        return true;
    }
    if (piece.kind != PieceKind::Value || piece.value.role != NotedValue::Role::Assigned) {
        return false;
    }
    auto* menu = new QMenu(&m_editor);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    menu->addAction(tr("Go to its assignment"), this, [this, line, name] { visit(line, name); });
    menu->addAction(tr("Where did this value come from?"), this, [this, line, name] { follow(line, name); });
    menu->popup(mapToGlobal(point));
    return true;
}

QVector<RunOverlay::Piece> RunOverlay::piecesOf(int line) const {
    if (!m_notes.lines.contains(line) && !m_counts.visits.lines.contains(line)) {
        return {}; // the layout of a line is costly
    }
    const QRect text = m_editor.textArea(line);
    const int space = fontMetrics().horizontalAdvance(u' ');
    QVector<Piece> pieces;
    if (const auto note = m_notes.lines.find(line); note != m_notes.lines.end()) {
        pieces = piecesOfNote(note->second);
    }
    // After a line that fills the window, a stub remains to point at.
    int left = std::min(text.right() + 2 * space, width() - 3 * space);
    for (Piece& piece : pieces) {
        piece.area = {left, text.top(), fontMetrics().horizontalAdvance(piece.text) + space, text.height()};
        left += piece.area.width() + (piece.kind < PieceKind::Later ? 0 : space / 2);
    }
    if (const auto visits = m_counts.visits.lines.find(line); visits != m_counts.visits.lines.end()) {
        pieces.prepend({PieceKind::Count, marginText(m_counts, line), m_editor.countArea(line)});
    }
    return pieces;
}

void RunOverlay::paintPiece(QPainter& painter, int line, const Piece& piece) const {
    const QPalette& colours = m_editor.palette();
    const bool dark = isDark(colours);
    if (piece.kind == PieceKind::Count) {
        const bool isOnSomeRanks = m_counts.ranksDiffer(line) && m_counts.ranksByCount(line).contains(0);
        painter.setPen(accent(isOnSomeRanks ? Accent::Orange : Accent::Blue, dark));
        painter.drawText(piece.area.adjusted(0, 0, -4, 0), Qt::AlignRight | Qt::AlignVCenter, piece.text);
        return;
    }
    QColor colour = colours.color(QPalette::Text);
    if (piece.kind == PieceKind::Value) {
        colour = accent(Accent::Blue, dark);
    } else if (piece.kind == PieceKind::Good) {
        colour = accent(Accent::Green, dark);
    }
    const QRect area =
        piece.area.adjusted(0, 1, 0, 0) & QRect(0, piece.area.top(), width(), piece.area.height());
    painter.setPen(colour);
    colour.setAlpha(22);
    painter.fillRect(area, colours.base());
    painter.fillRect(area, colour);
    const bool fits = area.width() >= piece.area.width();
    painter.drawText(area, Qt::AlignCenter,
                     fits ? piece.text : cutAfterElement(piece.text, painter.fontMetrics(), area.width()));
}

void RunOverlay::paintEvent(QPaintEvent* /*event*/) {
    QPainter painter(this);
    QColor veil = m_editor.palette().color(QPalette::Base);
    veil.setAlpha(125);
    const int last = m_editor.lineAtHeight(height());
    for (int line = m_editor.lineAtHeight(0); line <= last; ++line) {
        if (isDimmed(line) && !m_editor.isMarked(line)) {
            painter.fillRect(m_editor.textArea(line), veil);
        }
        for (const Piece& piece : piecesOf(line)) {
            paintPiece(painter, line, piece);
        }
    }
}

std::optional<RunOverlay::Piece> RunOverlay::pieceAt(const QPoint& point) const {
    for (const Piece& piece : piecesOf(m_editor.lineAtHeight(point.y()))) {
        if (piece.area.contains(point)) {
            return piece;
        }
    }
    return std::nullopt;
}

QString RunOverlay::tipOfCount(int line) const {
    const quint64 own = m_counts.visits.lines.at(line).counts.at(m_counts.rank);
    QStringList rows{tr("How often the line has run")};
    if (m_counts.isPartial) {
        rows << tr("%1 in the saved time of rank %2").arg(own).arg(rankText(m_counts.rank));
    }
    for (const auto& [count, ranks] : m_counts.ranksByCount(line)) {
        const QString row = tr("%1 on rank %2").arg(count).arg(rankSetText(ranks));
        rows << (m_counts.isPartial ? tr("%1 in the %2").arg(row, m_counts.sharedSteps) : row);
    }
    rows << (own != 0 ? tr("Click to list the visits") : tr("Click to see why it did not run"));
    return rows.join(u'\n');
}

QString RunOverlay::tipOf(int line, Piece::Kind kind) const {
    if (kind == PieceKind::Count) {
        return tipOfCount(line);
    }
    QStringList rows;
    if (kind <= PieceKind::Later) {
        rows << tr("The iteration whose values are shown. Choosing one moves no rank.");
    }
    for (const NotedValue& value : m_notes.lines.at(line).values) {
        rows << value.name + u" = "_s + value.text +
                    (value.good.isEmpty() ? QString() : tr(" (good run: %1)").arg(value.good));
        if (!value.earlier.isEmpty()) {
            rows << tr("Earlier passes: %1").arg(value.earlier);
        }
        if (!value.now.isEmpty()) {
            rows << tr("%1 has changed since, and is %2 at the stop").arg(value.name, value.now);
        }
    }
    if (kind == PieceKind::Value && !momentOf(line).isEmpty()) {
        rows << tr("In %1").arg(momentOf(line));
    }
    return rows.join(u'\n');
}

void RunOverlay::choose(int line, quint64 iteration) {
    const auto loop = m_notes.lines.find(line);
    if (loop == m_notes.lines.end() || iteration < 1 || iteration > loop->second.iterations) {
        return;
    }
    loop->second.iteration = iteration;
    for (auto later = loop; later != m_notes.lines.end(); ++later) {
        later->second.values.clear(); // they must not pass for those of the new iteration
        later->second.isSkipped = false;
    }
    update();
    emit iterationChosen(line, iteration);
}

void RunOverlay::openChooser(int line, const QPoint& corner) {
    const LineNote& note = m_notes.lines.at(line);
    const auto bounded = [](quint64 number) { return int(std::min<quint64>(number, INT_MAX)); };
    auto* popup = new QFrame(&m_editor, Qt::Popup);
    popup->setAttribute(Qt::WA_DeleteOnClose);
    popup->setFrameShape(QFrame::StyledPanel);
    auto* slider = new QSlider(Qt::Horizontal, popup);
    auto* number = new QSpinBox(popup);
    slider->setMinimumWidth(fontMetrics().height() * 16);
    slider->setRange(1, bounded(note.iterations));
    number->setRange(1, slider->maximum());
    connect(slider, &QSlider::valueChanged, number, &QSpinBox::setValue);
    connect(number, &QSpinBox::valueChanged, slider, &QSlider::setValue);
    slider->setValue(bounded(note.iteration));
    connect(slider, &QSlider::valueChanged, this, [this, line](int value) { choose(line, quint64(value)); });
    auto* row = new QHBoxLayout(popup);
    row->setContentsMargins(6, 2, 2, 2);
    row->addWidget(slider);
    row->addWidget(number);
    popup->move(corner - QPoint(0, popup->sizeHint().height())); // the loop's values stay in sight
    popup->show();
    number->setFocus();
}

bool RunOverlay::click(int line, const Piece& piece) {
    if (piece.kind == PieceKind::Count) {
        emit countClicked(line, m_counts.visits.lines.at(line).counts.at(m_counts.rank) != 0);
    } else if (piece.kind == PieceKind::Earlier) {
        choose(line, m_notes.lines.at(line).iteration - 1);
    } else if (piece.kind == PieceKind::Later) {
        choose(line, m_notes.lines.at(line).iteration + 1);
    } else if (piece.kind == PieceKind::Iteration) {
        openChooser(line, mapToGlobal(piece.area.topLeft()));
    } else if (piece.kind == PieceKind::Value && piece.value.role == NotedValue::Role::Assigned) {
        visit(line, piece.value.name);
        return true;
    }
    return piece.kind <= PieceKind::Later;
}

bool RunOverlay::eventFilter(QObject* /*watched*/, QEvent* event) {
    if (event->type() == QEvent::Resize) {
        resize(parentWidget()->size());
    } else if (event->type() == QEvent::MouseButtonPress || event->type() == QEvent::MouseButtonDblClick) {
        const auto* press = static_cast<QMouseEvent*>(event);
        const auto piece = pieceAt(press->pos());
        return piece && press->button() == Qt::LeftButton &&
               click(m_editor.lineAtHeight(press->pos().y()), *piece);
    } else if (event->type() == QEvent::ContextMenu) {
        const QPoint point = static_cast<QContextMenuEvent*>(event)->pos();
        const auto piece = pieceAt(point);
        return piece && openMenu(m_editor.lineAtHeight(point.y()), *piece, point);
    } else if (event->type() == QEvent::ToolTip) {
        const auto* help = static_cast<QHelpEvent*>(event);
        if (const auto piece = pieceAt(help->pos())) {
            const QString tip = tipOf(m_editor.lineAtHeight(help->y()), piece->kind);
            QToolTip::showText(help->globalPos(), Qt::convertFromPlainText(tip), parentWidget(), piece->area);
            return true;
        }
    }
    return false;
}

} // namespace stopline::app
