#include "app/source/value_hover.h"

#include "app/script/source_finder.h"
#include "app/source/run_overlay.h"
#include "gdbmi/gdb/effect_ban.h"

#include <QContextMenuEvent>
#include <QFileInfo>
#include <QHelpEvent>
#include <QPointer>
#include <QTimer>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

ValueHover::ValueHover(Access session, Look* look, SourceEditor* editor)
    : QObject(editor), m_session(session), m_look(look), m_editor(editor) {
    editor->viewport()->installEventFilter(this);
}

bool ValueHover::eventFilter(QObject* /*watched*/, QEvent* event) {
    if (event->type() == QEvent::MouseMove || event->type() == QEvent::Leave) {
        ++m_moves;
    }
    if (event->type() == QEvent::ToolTip && showsSelectedFrame()) {
        const auto* help = static_cast<QHelpEvent*>(event);
        const int line = m_editor->lineAtHeight(help->y());
        const QString element = elementAt(help->pos());
        const QString variable = m_editor->variableAt(help->pos());
        if (!showEarlierValue(line, element.isEmpty() ? variable : element, help->globalPos())) {
            showValue({element, variable}, m_editor->overlay().stopLabelOf(line), help->globalPos());
        }
        return true;
    }
    if (event->type() == QEvent::ContextMenu && showsSelectedFrame() && !m_editor->hasSelectedText()) {
        const QPoint point = static_cast<QContextMenuEvent*>(event)->pos();
        if (!elementAt(point).isEmpty()) {
            showMenuOfElement(point);
            return true;
        }
    }
    return false;
}

bool ValueHover::showsSelectedFrame() const {
    return m_look->frame() >= 0 && !m_look->stale() &&
           QFileInfo(m_look->frames().at(m_look->frame()).fullName).fileName() ==
               QFileInfo(m_editor->debugPath()).fileName();
}

QString ValueHover::elementAt(const QPoint& point) const {
    const QString variable = m_editor->variableAt(point);
    const QString element = variable + m_editor->subscriptsAt(point);
    const bool inPython = FrameId(m_look->frames().at(m_look->frame())).interpreted();
    const bool hasEffects = !mi::EffectBan::whyRefused(element).isEmpty() ||
                            (inPython && (element.startsWith(variable + u'(') ||
                                          !mi::EffectBan::whyRefusedInPython(element).isEmpty()));
    return variable.isEmpty() || element == variable || hasEffects ? QString() : element;
}

void ValueHover::read(const QString& expression, const ResultHandler<EvaluatedValue>& handler) {
    const auto ban = std::make_shared<std::optional<mi::EffectBan>>(std::in_place);
    m_look->lastingRequests().start(
        m_session.inspector().evaluate(m_look->rank(), m_look->frames().at(m_look->frame()), expression),
        [self = QPointer(this), ban, handler](const Result<EvaluatedValue>& value) {
            ban->reset();
            if (self) {
                handler(value);
            }
        });
}

bool ValueHover::showEarlierValue(int line, const QString& expression, const QPoint& globalPoint) {
    RunOverlay& overlay = m_editor->overlay();
    const auto assignment = overlay.assignmentBefore(line, expression);
    if (!assignment) {
        return false;
    }
    const QPointer source(&overlay);
    const ValuePopup::Moment moment{
        .text = tr("From line %1, in %2").arg(assignment->line).arg(overlay.momentOf(line)),
        .visit =
            [source, assignment] {
                if (source) {
                    source->visit(assignment->line, assignment->value.name);
                }
            },
        .follow =
            [source, assignment] {
                if (source) {
                    source->follow(assignment->line, assignment->value.name);
                }
            }};
    openPopup(expression, assignment->value.text, moment, globalPoint);
    return true;
}

void ValueHover::openPopup(const QString& expression, const QString& value, const ValuePopup::Moment& moment,
                           const QPoint& globalPoint) {
    if (m_popup) {
        m_popup->dismiss();
    }
    m_popup = new ValuePopup(m_session, m_look, expression, value, moment, m_editor->window());
    m_popup->showAt(globalPoint);
}

void ValueHover::showValue(QStringList expressions, const QString& label, const QPoint& globalPoint) {
    expressions.removeAll(QString());
    if (expressions.isEmpty() || !showsSelectedFrame()) {
        return;
    }
    const QString expression = expressions.takeFirst();
    read(expression, [=, this, moves = m_moves](const Result<EvaluatedValue>& value) {
        if (m_moves != moves || !showsSelectedFrame()) {
            return;
        }
        if (!value) {
            showValue(expressions, label, globalPoint);
            return;
        }
        ValuePopup::Moment atStop;
        atStop.text = label;
        openPopup(expression, textWithDoubt(value.value()), atStop, globalPoint);
    });
}

/// The menu's actions evaluate freely, so they get the element only once it is known to be no call.
void ValueHover::showMenuOfElement(const QPoint& point) {
    constexpr std::chrono::seconds kPatience(2);
    const auto open = [editor = m_editor, point,
                       isOpen = std::make_shared<bool>()](const QString& expression) {
        if (!std::exchange(*isOpen,
                           true)) { // the menu has an event loop, which must not run within gdb's answer
            QTimer::singleShot(0, editor, [=] { editor->showMenu(point, expression); });
        }
    };
    const QString variable = m_editor->variableAt(point);
    const QString element = elementAt(point);
    QTimer::singleShot(kPatience, this, [=] { open(variable); });
    read(element, [=](const Result<EvaluatedValue>& value) { open(value ? element : variable); });
}

} // namespace stopline::app
