#include "app/views/origin_dock.h"

#include "app/script/source_finder.h"
#include "app/widgets/search_control.h"
#include "app/widgets/short_numbers.h"
#include "app/widgets/short_places.h"
#include "replay/debugger/session/api/saving_api.h"
#include "replay/debugger/session/steps/time_steps.h"
#include "replay/model/describe/words.h"

#include <QBoxLayout>
#include <QHeaderView>
#include <QSplitter>
#include <QTimer>
#include <QTreeWidgetItem>

#include <vector>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {
constexpr int kStepColumn = 5;
}

OriginDock::OriginDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("Origin"), parent), m_session(session), m_look(look) {
    setObjectName(u"origin"_s);
    m_entry->setPlaceholderText(tr("Variable or element to follow"));
    m_follow->setToolTip(tr("Follow the bold operand again and again, until there is none"));
    m_links->setObjectName(u"originLinks"_s);
    m_links->setHeaderLabels(
        {tr("Link"), tr("Rank"), tr("Line"), tr("Value"), tr("What happened"), tr("Step")});
    m_links->header()->moveSection(kStepColumn, 2);
    m_links->setItemDelegateForColumn(2, new PlaceDelegate(this));
    connect(&session.timeSteps(), &TimeSteps::changed, this, &OriginDock::showSteps);
    m_operands->setObjectName(u"originOperands"_s);
    m_operands->setHeaderLabels({tr("Follow next"), tr("Value"), QString()});
    m_nans->setObjectName(u"nanOperations"_s);
    m_nans->setHeaderLabels({tr("Rank"), tr("First NaN of each line"), tr("Event")});
    auto* firstNan = new QPushButton(tr("First NaN"), this);
    firstNan->setToolTip(tr("Go to the operation that made the job's first NaN or infinity"));
    enableSearchControl(firstNan);
    m_nextNan->setToolTip(tr("Skip this operation, and go to the next line that made a NaN or an infinity"));
    m_term->setPrefix(tr("Term "));
    m_term->setSpecialValueText(tr("Largest terms"));
    m_term->setToolTip(tr("List the operands of another term of this sum"));
    m_notes->setTextFormat(Qt::PlainText);
    m_notes->setWordWrap(true);
    m_verdict->setObjectName(u"originVerdict"_s);
    m_verdict->setTextFormat(Qt::RichText);
    m_verdict->setTextInteractionFlags(Qt::TextSelectableByMouse);
    m_verdict->setWordWrap(true);
    auto* clear = new QPushButton(tr("Clear"), this);
    auto* lists = new QSplitter(Qt::Vertical, this);
    for (QTreeWidget* list : {m_nans, m_links, m_operands}) {
        list->setRootIsDecorated(false);
        list->setUniformRowHeights(true);
        list->header()->setSectionResizeMode(QHeaderView::ResizeToContents);
        lists->addWidget(list);
    }
    lists->setSizes({200, 500, 400});
    auto* row = new QHBoxLayout;
    row->addWidget(m_entry, 1);
    row->addWidget(m_term);
    row->addWidget(m_follow);
    row->addWidget(firstNan);
    row->addWidget(m_nextNan);
    row->addWidget(clear);
    setWidget(new QWidget(this));
    auto* column = new QVBoxLayout(widget());
    column->setContentsMargins(4, 2, 4, 2);
    column->setSpacing(2);
    column->addLayout(row);
    column->addWidget(lists, 1);
    column->addWidget(m_verdict);
    column->addWidget(m_notes);
    setFocusProxy(m_entry);

    m_session.origin().setSourceFinder([](const QString& path) { return SourceFinder().find(path); });
    connect(m_session.events(), &SessionEvents::originChanged, this, &OriginDock::reload,
            Qt::QueuedConnection);
    connect(m_entry, &QLineEdit::returnPressed, this,
            [this] { m_entry->text() == m_name ? trace(m_address, m_name) : trace(m_entry->text()); });
    connect(m_session.events(), &SessionEvents::timelineReplaced, this, &OriginDock::reload,
            Qt::QueuedConnection);
    connect(clear, &QPushButton::clicked, this, [this] { m_session.origin().clear(); });
    connect(m_follow, &QPushButton::clicked, this, [this] { start(u"operand"_s, u"auto"_s); });
    connect(m_term, &QSpinBox::editingFinished, this, [this] {
        if (m_term->value() != 0 && quint64(m_term->value()) != m_session.origin().chain().term) {
            start(u"term"_s, QString::number(m_term->value()));
        }
    });
    connect(firstNan, &QPushButton::clicked, this, [this] { start(u"first-nan"_s); });
    connect(m_nextNan, &QPushButton::clicked, this, [this] { start(u"first-nan"_s, u"next"_s); });
    for (const auto signal : {&QTreeWidget::clicked, &QTreeWidget::activated}) {
        for (const auto& [list, verb] : {std::pair(m_nans, u"first-nan"_s), std::pair(m_links, u"visit"_s)}) {
            connect(list, signal, this, [this, verb = verb](const QModelIndex& index) {
                const QString saved = index.siblingAtColumn(0).data(Qt::UserRole).toString();
                saved.isEmpty() ? start(verb, QString::number(index.row() + 1))
                                : start(u"goto-bookmark"_s, saved);
            });
        }
        connect(m_operands, signal, this, [this](const QModelIndex& index) { follow(index.row() + 1); });
    }
    reload();
}

void OriginDock::trace(const QString& expression, const QString& name) {
    m_address = name.isEmpty() ? QString() : expression;
    m_name = name;
    m_entry->setText(name.isEmpty() ? expression : name);
    if (!expression.trimmed().isEmpty()) {
        emit m_look->commandWanted(u"origin"_s,
                                   {expression.simplified(), u"rank"_s, rankText(m_look->rank())});
    }
}

void OriginDock::start(const QString& verb, const QString& word) {
    if (!m_session.searches().searching()) {
        emit m_look->commandWanted(verb, word.isEmpty() ? QStringList() : QStringList(word));
    }
}

qsizetype OriginDock::selectedLink() const {
    const OriginApi& origin = m_session.origin();
    const auto& links = origin.chain().links;
    // A last link without a place cannot be visited, so the rank stands at the one before it.
    const qsizetype current = origin.current().value_or(links.size() - 1);
    const bool isLastPlace = std::none_of(links.begin() + current + 1, links.end(),
                                          [](const OriginLink& link) { return link.target.has_value(); });
    return isLastPlace ? links.size() - 1 : current;
}

void OriginDock::follow(int operand) {
    if (!m_session.searches().searching()) {
        emit m_look->commandWanted(
            u"operand"_s, {QString::number(operand), u"link"_s, QString::number(selectedLink() + 1)});
    }
}

void OriginDock::reloadNans() {
    const NanList& nans = m_session.origin().nans();
    if (m_nans->topLevelItemCount() == 0 && !nans.operations.isEmpty()) {
        emit m_look->viewWanted(objectName(), {});
    }
    m_nans->clear();
    for (const NanOperation& one : nans.operations) {
        const QStringList cells{rankText(one.link.rank), one.link.placeText(),
                                QString::number(one.link.event.value())};
        (new QTreeWidgetItem(m_nans, cells))
            ->setToolTip(1, u"<p>%1</p>"_s.arg(one.link.what.toHtmlEscaped()));
    }
    m_nans->setCurrentItem(m_nans->topLevelItem(int(nans.current.value_or(-1))));
    m_nans->setVisible(!nans.operations.isEmpty());
    m_nextNan->setVisible(!nans.operations.isEmpty());
    m_nextNan->setEnabled(!nans.complete || !std::ranges::all_of(nans.operations, &NanOperation::visited));
}

void OriginDock::reload() {
    const OriginApi& origin = m_session.origin();
    const OriginChain& chain = origin.chain();
    m_links->clear();
    m_operands->clear();
    // Two runs may differ only in the last digits.
    const auto shown = [&chain](const QString& value) {
        return chain.compares ? value : withShortNumbers(value);
    };
    for (const OriginLink& link : chain.links) {
        const QString what = m_name.isEmpty() ? link.what : QString(link.what).replace(m_address, m_name);
        auto* item =
            new QTreeWidgetItem(m_links, {QString::number(m_links->topLevelItemCount() + 1),
                                          rankText(link.rank), link.placeText(), shown(link.value), what});
        item->setToolTip(2, u"<p>%1</p>"_s.arg(link.placeText().toHtmlEscaped()));
        item->setToolTip(3, link.value);
        item->setToolTip(4, u"<p>%1</p>"_s.arg(what.toHtmlEscaped()));
    }
    for (const UserBookmark& link :
         chain.links.isEmpty() ? m_session.saving().savedChain() : std::vector<UserBookmark>()) {
        auto* item = new QTreeWidgetItem(m_links, {QString::number(m_links->topLevelItemCount() + 1),
                                                   rankText(link.shown), link.where, QString(), link.note});
        item->setData(0, Qt::UserRole, link.name);
    }
    const qsizetype selected = selectedLink();
    const bool atEnd = selected + 1 == chain.links.size();
    const QVector<OriginChoice> operands = atEnd ? chain.choices : origin.operandsOf(selected);
    if (atEnd) {
        m_operands->headerItem()->setText(0, tr("Follow next"));
    } else if (operands.isEmpty()) {
        m_operands->headerItem()->setText(0, tr("Link %1 only passes the value on").arg(selected + 1));
    } else {
        m_operands->headerItem()->setText(0, tr("Operands of link %1").arg(selected + 1));
    }
    for (const OriginChoice& choice : operands) {
        auto* item = new QTreeWidgetItem(
            m_operands, {choice.scalar.expression, shown(choice.scalar.text()), choice.comment()});
        item->setToolTip(1, choice.scalar.text());
        for (int column = 0; column < item->columnCount() && choice.isIndex; ++column) {
            item->setForeground(column, palette().placeholderText());
        }
    }
    const auto likely = chain.likelyChoice();
    if (likely && atEnd) {
        QFont bold = font();
        bold.setBold(true);
        m_operands->topLevelItem(int(*likely))->setFont(0, bold);
    }
    m_term->setVisible(atEnd && !chain.partialSums.empty());
    m_term->setMaximum(int(std::min<quint64>(chain.terms, INT_MAX)));
    m_term->setValue(int(chain.term));
    m_follow->setEnabled(likely.has_value());
    m_links->scrollToBottom();
    m_links->setCurrentItem(m_links->topLevelItem(int(origin.current().value_or(-1))));
    QStringList notes = chain.allNotes() + origin.nans().notes;
    if (!chain.summary.isEmpty()) {
        notes.prepend(tr("Link %1: %2").arg(chain.links.size()).arg(chain.summary));
    }
    m_verdict->setVisible(chain.verdict.has_value());
    if (chain.verdict) {
        m_verdict->setText(u"<b>%1</b><pre style='margin: 0; white-space: pre-wrap'>%2</pre>"_s.arg(
            tr("Verdict: %1").arg(chain.verdict->headline()).toHtmlEscaped(),
            chain.verdict->sourceLines().join(u'\n').toHtmlEscaped()));
    }
    m_notes->setText(notes.mid(0, 4).join(u'\n'));
    m_notes->setVisible(!notes.isEmpty());
    if (chain.verdict) { // its label takes room from the list at the next layout
        QTimer::singleShot(0, this, [this] { m_links->scrollToItem(m_links->currentItem()); });
    }
    reloadNans();
    showSteps();
}

void OriginDock::showSteps() {
    const auto& links = m_session.origin().chain().links;
    bool hasSteps = false;
    for (int row = 0; row < std::min(int(links.size()), m_links->topLevelItemCount()); ++row) {
        const OriginLink& link = links[row];
        const StepMoment moment{.event = link.event,
                                .mark = link.target ? std::optional(link.moment) : std::nullopt};
        const QString step = m_session.timeSteps().numberText(link.rank, moment);
        m_links->topLevelItem(row)->setText(kStepColumn, step);
        hasSteps = hasSteps || !step.isEmpty();
    }
    m_links->setColumnHidden(kStepColumn, !hasSteps);
}

} // namespace stopline::app
