#include "app/views/block_dialog.h"

#include "app/widgets/look.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/chains/pointer_target.h"
#include "replay/model/describe/words.h"

#include <QDialogButtonBox>
#include <QLabel>
#include <QPointer>
#include <QTreeWidget>
#include <QVBoxLayout>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr int kFrameFileRole = Qt::UserRole;
constexpr int kFrameLineRole = Qt::UserRole + 1;

} // namespace

BlockDialog::BlockDialog(Access session, Look* look, QWidget* parent)
    : QDialog(parent), m_session(session), m_look(look), m_summary(new QLabel(this)),
      m_stacks(new QTreeWidget(this)) {
    setObjectName(u"block"_s);
    m_summary->setTextFormat(Qt::PlainText);
    m_summary->setTextInteractionFlags(Qt::TextSelectableByMouse);
    m_summary->setWordWrap(true);
    m_summary->setMinimumWidth(fontMetrics().averageCharWidth() * 80);
    m_stacks->setHeaderHidden(true);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Close, this);
    auto* layout = new QVBoxLayout(this);
    layout->addWidget(m_summary);
    layout->addWidget(m_stacks, 1);
    layout->addWidget(buttons);
    connect(buttons, &QDialogButtonBox::rejected, this, &QDialog::reject);
    connect(m_stacks, &QTreeWidget::currentItemChanged, this, [look](const QTreeWidgetItem* item) {
        if (const int line = item != nullptr ? item->data(0, kFrameLineRole).toInt() : 0; line > 0) {
            emit look->callSourceWanted({item->data(0, kFrameFileRole).toString(), line, {}, {}});
        }
    });
}

void BlockDialog::search(const QString& expression) {
    const Status begun = m_session.origin().findTarget(m_look->rank(), expression,
                                                       [self = QPointer(this)](const PointerTarget& target) {
                                                           if (self) {
                                                               self->present(target);
                                                           }
                                                       });
    if (!begun) {
        m_session.notices().say(Severity::Warning,
                                tr("The block of %1 is unknown: %2.").arg(expression, begun.error().text));
    }
}

void BlockDialog::present(const PointerTarget& target) {
    setWindowTitle(tr("Block of %1 on rank %2").arg(target.expression, rankText(target.rank)));
    QStringList lines{target.summary() + u'.'};
    for (const QString& note : target.notes) {
        lines << tr("Note: %1.").arg(note);
    }
    m_summary->setText(lines.join(u'\n'));
    m_stacks->clear();
    addStack(target.allocationText(), target.rank, target.allocation);
    addStack(target.releaseText(), target.rank, target.facts.release);
    m_stacks->expandAll();
    m_stacks->setVisible(m_stacks->topLevelItemCount() > 0);
    adjustSize();
    show();
    raise();
}

void BlockDialog::addStack(const QString& heading, RankId rank, const std::vector<std::uint64_t>& addresses) {
    if (addresses.empty()) {
        return;
    }
    auto* group = new QTreeWidgetItem(m_stacks, {heading});
    const CallStack stack = m_session.findings().stackAt(rank, addresses);
    const QStringList lines = stackLines(stack, false);
    for (std::size_t i = 0; i < stack.size(); ++i) {
        auto* item = new QTreeWidgetItem(group, {lines[qsizetype(i)]});
        item->setData(0, kFrameFileRole, stack[i].file);
        item->setData(0, kFrameLineRole, stack[i].line);
    }
}

} // namespace stopline::app
