#include "app/widgets/breakpoint_dialog.h"

#include "app/script/breakpoint_syntax.h"
#include "replay/debugger/session/inspect/stack_tree.h"

#include <QDialogButtonBox>
#include <QFormLayout>
#include <QPushButton>
#include <climits>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

BreakpointDialog::BreakpointDialog(Access session, const UserBreakpoint& breakpoint, QWidget* parent)
    : QDialog(parent), m_session(session), m_breakpoint(breakpoint) {
    setAttribute(Qt::WA_DeleteOnClose);
    setObjectName(u"breakpointDialog"_s);
    setWindowTitle(tr("Breakpoint %1").arg(breakpoint.id));
    const bool atLine = breakpoint.kind == BreakpointKind::Line || breakpoint.kind == BreakpointKind::Log;
    auto* place =
        new QLabel(atLine ? breakpoint.location.section(u'/', -1) : breakpointTitle(breakpoint), this);
    for (QLabel* label : {place, m_problem}) {
        label->setTextFormat(Qt::PlainText);
        label->setWordWrap(true);
    }
    m_problem->setText(breakpoint.refused);
    m_condition->setText(breakpoint.condition);
    m_condition->setPlaceholderText(tr("always"));
    m_condition->setMinimumWidth(fontMetrics().averageCharWidth() * 50);
    m_message->setText(breakpoint.message);
    m_message->setPlaceholderText(tr("none, so it stops; or: step {i}"));
    m_message->setEnabled(atLine && !breakpoint.temporary);
    m_ranks->setText(ranksText(breakpoint.ranks));
    m_ranks->setPlaceholderText(tr("all"));
    m_ranks->setEnabled(breakpoint.kind != BreakpointKind::Watch); // its memory was found when it was set
    m_ignore->setRange(0, INT_MAX);
    m_ignore->setValue(breakpoint.ignore);
    m_enabled->setChecked(breakpoint.enabled);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Ok | QDialogButtonBox::Cancel, this);
    const QPushButton* remove = buttons->addButton(tr("Re&move"), QDialogButtonBox::DestructiveRole);
    auto* form = new QFormLayout(this);
    form->addRow(tr("Place"), place);
    form->addRow(tr("&Condition"), m_condition);
    form->addRow(tr("&Log message"), m_message);
    form->addRow(tr("&Ranks"), m_ranks);
    form->addRow(tr("&Hits to skip"), m_ignore);
    form->addRow(QString(), m_enabled);
    form->addRow(m_problem);
    form->addRow(buttons);
    connect(buttons, &QDialogButtonBox::accepted, this, &BreakpointDialog::accept);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    connect(remove, &QPushButton::clicked, this, [this] {
        m_session.breakpoints().remove(m_breakpoint.id);
        reject();
    });
}

void BreakpointDialog::accept() {
    m_problem->setText(apply());
    if (m_problem->text().isEmpty()) {
        QDialog::accept();
    }
}

QString BreakpointDialog::apply() {
    const QString rankList = m_ranks->text().trimmed();
    const auto ranks = rankList.isEmpty() || rankList == u"all" ? QVector<RankId>()
                                                                : parseRanks(rankList, m_session.groups());
    if (!ranks) {
        return tr("Ranks are all, a list like 0-3,7, or a group.");
    }
    if (m_message->text().contains(u'"')) {
        return tr("A log message cannot contain double quotes.");
    }
    BreakpointApi& breakpoints = m_session.breakpoints();
    BreakpointSpec spec = m_breakpoint; // NOLINT(cppcoreguidelines-slicing): the request is wanted
    spec.condition = m_condition->text().trimmed();
    spec.ignore = m_ignore->value();
    spec.ranks = *ranks;
    spec.message = m_message->text();
    int id = m_breakpoint.id;
    if (spec.ranks != m_breakpoint.ranks || spec.message != m_breakpoint.message) {
        if (m_message->isEnabled()) {
            spec.kind = spec.message.isEmpty() ? BreakpointKind::Line : BreakpointKind::Log;
        }
        id = breakpoints.add(spec);
        if (id == 0) {
            return tr("The breakpoint is unchanged. The log says why.");
        }
        if (id != m_breakpoint.id) {
            breakpoints.remove(m_breakpoint.id);
        }
    } else {
        if (spec.condition != m_breakpoint.condition) {
            breakpoints.setCondition(id, spec.condition);
        }
        if (spec.ignore != m_breakpoint.ignore) {
            breakpoints.setIgnore(id, spec.ignore);
        }
    }
    if (m_enabled->isChecked() != (id != m_breakpoint.id || m_breakpoint.enabled)) {
        breakpoints.setEnabled(id, m_enabled->isChecked());
    }
    return {};
}

} // namespace stopline::app
