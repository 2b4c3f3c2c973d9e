#include "app/views/origin_dock.h"

#include "app/script/source_finder.h"
#include "replay/describe/words.h"

#include <QBoxLayout>
#include <QHeaderView>
#include <QSplitter>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

OriginDock::OriginDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("Origin"), parent), m_session(session), m_look(look) {
    setObjectName(u"origin"_s);
    m_entry->setPlaceholderText(
        tr("Where did this value come from? Type a variable or an element of the shown rank."));
    m_follow->setToolTip(tr("Follow the bold operand again and again, until there is none"));
    m_links->setObjectName(u"originLinks"_s);
    m_links->setHeaderLabels({tr("Link"), tr("Rank"), tr("Line"), tr("Value"), tr("What happened")});
    m_operands->setObjectName(u"originOperands"_s);
    m_operands->setHeaderLabels({tr("Follow next"), tr("Value")});
    m_notes->setTextFormat(Qt::PlainText);
    m_notes->setWordWrap(true);
    auto* clear = new QPushButton(tr("Clear"), this);
    auto* lists = new QSplitter(this);
    for (QTreeWidget* list : {m_links, m_operands}) {
        list->setRootIsDecorated(false);
        list->setUniformRowHeights(true);
        list->header()->setSectionResizeMode(QHeaderView::ResizeToContents);
        lists->addWidget(list);
    }
    lists->setSizes({750, 250});
    auto* row = new QHBoxLayout;
    row->addWidget(m_entry, 1);
    row->addWidget(m_follow);
    row->addWidget(clear);
    setWidget(new QWidget(this));
    auto* column = new QVBoxLayout(widget());
    column->setContentsMargins(4, 2, 4, 2);
    column->setSpacing(2);
    column->addLayout(row);
    column->addWidget(lists, 1);
    column->addWidget(m_notes);
    setFocusProxy(m_entry);

    m_session.origin().setSourceFinder([](const QString& path) { return SourceFinder().find(path); });
    connect(m_session.events(), &SessionEvents::originChanged, this, &OriginDock::reload,
            Qt::QueuedConnection);
    connect(m_entry, &QLineEdit::returnPressed, this, [this] { trace(m_entry->text()); });
    connect(clear, &QPushButton::clicked, this, [this] { m_session.origin().clear(); });
    connect(m_follow, &QPushButton::clicked, this, [this] { report(m_session.origin().follow({}, true)); });
    for (const auto signal : {&QTreeWidget::clicked, &QTreeWidget::activated}) { // a double click sends both
        connect(m_links, signal, this, [this](const QModelIndex& index) {
            report(m_session.searches().searching() ? Unit{} : m_session.origin().visit(index.row()));
        });
        connect(m_operands, signal, this, [this](const QModelIndex& index) {
            report(m_session.searches().searching() ? Unit{} : m_session.origin().follow(index.row()));
        });
    }
    reload();
}

void OriginDock::trace(const QString& expression) {
    m_entry->setText(expression);
    if (!expression.trimmed().isEmpty()) {
        report(m_session.origin().start(m_look->rank(), expression.trimmed()));
    }
}

void OriginDock::report(const Status& begun) {
    if (!begun) {
        m_session.notices().say(Severity::Warning, tr("Origin: %1.").arg(begun.error().text));
    }
}

void OriginDock::reload() {
    const OriginApi& origin = m_session.origin();
    const OriginChain& chain = origin.chain();
    m_links->clear();
    m_operands->clear();
    for (const OriginLink& link : chain.links) {
        const QStringList cells{QString::number(m_links->topLevelItemCount() + 1), rankText(link.rank),
                                lineText(link.location), link.value, link.what};
        (new QTreeWidgetItem(m_links, cells))->setToolTip(4, u"<p>%1</p>"_s.arg(link.what.toHtmlEscaped()));
    }
    for (const OriginChoice& choice : chain.choices) {
        new QTreeWidgetItem(m_operands, QStringList{choice.scalar.expression, choice.scalar.text()});
    }
    const auto likely = chain.likelyChoice();
    if (likely) {
        QFont bold = font();
        bold.setBold(true);
        m_operands->topLevelItem(int(*likely))->setFont(0, bold);
    }
    m_follow->setEnabled(likely.has_value());
    m_links->scrollToBottom();
    m_links->setCurrentItem(m_links->topLevelItem(int(origin.current().value_or(-1))));
    m_notes->setText(chain.notes.mid(0, 4).join(u'\n'));
    m_notes->setVisible(!chain.notes.isEmpty());
}

} // namespace stopline::app
