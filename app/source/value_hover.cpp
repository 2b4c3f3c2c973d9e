#include "app/source/value_hover.h"

#include "app/script/source_finder.h"

#include <QFileInfo>
#include <QHelpEvent>
#include <QPointer>
#include <QToolTip>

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
    if (event->type() != QEvent::ToolTip || m_look->frame() < 0 || m_look->stale()) {
        return false;
    }
    const auto* help = static_cast<QHelpEvent*>(event);
    const mi::Frame& frame = m_look->frames().at(m_look->frame());
    const QString expression = m_editor->variableAt(help->pos());
    if (expression.isEmpty() ||
        QFileInfo(frame.fullName).fileName() != QFileInfo(m_editor->debugPath()).fileName()) {
        QToolTip::hideText();
        return false;
    }
    m_session.inspector().evaluate(
        m_look->rank(), frame, expression,
        [self = QPointer(this), moves = m_moves, expression,
         at = help->globalPos()](const Result<QString>& value) {
            constexpr qsizetype kLongest = 400;
            if (self && self->m_moves == moves && value) {
                const QString text = expression + u" = "_s + value.value().left(kLongest) +
                                     (value.value().size() > kLongest ? u"…"_s : QString());
                QToolTip::showText(at, u"<code>%1</code>"_s.arg(text.toHtmlEscaped()),
                                   self->m_editor->viewport());
            }
        });
    return true;
}

} // namespace stopline::app
