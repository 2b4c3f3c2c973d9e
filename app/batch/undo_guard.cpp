#include "app/batch/undo_guard.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

UndoGuard::UndoGuard(Dispatcher& dispatcher) : m_session(dispatcher.session()) {
    connect(m_session.events(), &replay::SessionEvents::historyChanged, this,
            [this] { m_refusedMove.clear(); });
}

void UndoGuard::noteFailure(const ScriptLine& line) {
    static const QRegularExpression kMoves(
        u"^(go|goto-.*|rollback|forward|present|reverse-.*|origin|explain|diff-.*|operand|term|visit|when|first-nan|take)$"_s);
    if (kMoves.match(line.name).hasMatch()) {
        m_refusedMove = line.name;
    }
}

QString UndoGuard::whyNot(const ScriptLine& line) const {
    if (line.name != u"undo" || m_refusedMove.isEmpty() || !m_session.ranks().anyoneLives()) {
        return {};
    }
    const auto last = m_session.history().nextUndo();
    return last && last->verb == replay::Verb::Run
               ? u"`%1` was refused, so this would undo `run` and end the live job; use `kill` first if it is to end"_s
                     .arg(m_refusedMove)
               : QString();
}

} // namespace stopline::app
