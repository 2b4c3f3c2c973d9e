#include "app/views/console_dock.h"

#include "app/dispatch/rank_lists.h"
#include "app/script/text.h"
#include "app/views/moment_notice.h"
#include "app/widgets/theme.h"
#include "replay/debugger/session/inspect/rank_queries.h"
#include "replay/debugger/session/language/language.h"

#include <QBoxLayout>
#include <QShortcut>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

ConsoleDock::ConsoleDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("gdb"), parent), m_session(session), m_look(look) {
    setObjectName(u"console"_s);
    m_text->setReadOnly(true);
    m_text->setFont(fixedFont());
    m_text->setFrameShape(QFrame::NoFrame);
    m_text->setMaximumBlockCount(10'000);
    m_entry->setPlaceholderText(tr("gdb command for the focused ranks, such as: info frame"));
    auto* body = new QWidget(this);
    auto* column = new QVBoxLayout(body);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addWidget(m_text);
    column->addWidget(m_entry);
    setWidget(body);
    setFocusProxy(m_entry);
    auto* notice = new MomentNotice(session, look, this);
    for (const auto signal : {&SessionEvents::ranksChanged, &SessionEvents::focusChanged}) {
        connect(session.events(), signal, notice,
                [session, notice] { notice->setRanks(focusRanks(session)); });
    }
    connect(m_entry, &QLineEdit::returnPressed, this, &ConsoleDock::send);
    new QShortcut(
        Qt::Key_Up, m_entry, [this] { recall(-1); }, Qt::WidgetShortcut);
    new QShortcut(
        Qt::Key_Down, m_entry, [this] { recall(1); }, Qt::WidgetShortcut);
}

void ConsoleDock::recall(int by) {
    m_recalled = std::clamp<qsizetype>(m_recalled + by, 0, m_history.size());
    m_entry->setText(m_history.value(m_recalled));
}

void ConsoleDock::send() {
    const QString command = m_entry->text().trimmed();
    if (command.isEmpty()) {
        return;
    }
    m_history << command;
    recall(int(m_history.size()));
    QVector<RankId> ranks = everyRank(m_session.ranks());
    ranks.removeIf([focus = m_session.ranks().focus()](RankId rank) { return !focus.contains(rank); });
    m_text->appendPlainText(u"(gdb %1) %2"_s.arg(focusText(m_session.ranks().focus()), command));
    if (ranks.isEmpty()) {
        m_text->appendPlainText(tr("There is no job."));
        return;
    }
    m_commands.start(consoleAcross(m_session.inspector(), ranks, command),
                     [this, command](const Result<QVector<AnswerGroup>>& groups) {
                         m_text->appendPlainText(groups ? answerLines(groups.value()).join(u'\n')
                                                        : groups.error().text);
                         if (cLanguage().assigns(command)) { // it finds the assignments of Fortran too
                             emit m_look->valueEdited();
                         }
                     });
}

} // namespace stopline::app
