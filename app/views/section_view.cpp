#include "app/views/section_view.h"

#include "replay/analyses/session/api/comparison_api.h"
#include "replay/analyses/session/api/section_api.h"

#include <QBoxLayout>
#include <QHeaderView>
#include <QScrollArea>
#include <QSplitter>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

SectionView::SectionView(Access session, Look* look, std::function<QString()> applyOptions, QWidget* parent)
    : QWidget(parent), m_session(session), m_look(look), m_applyOptions(std::move(applyOptions)) {
    m_section->setObjectName(u"sectionText"_s);
    m_section->setAccessibleName(tr("Array section"));
    m_section->setPlaceholderText(tr("Section without ghost cells: u[1:n+1], u(1:nx,1:ny)"));
    m_line->setObjectName(u"sectionLine"_s);
    m_line->setAccessibleName(tr("Line"));
    m_line->setPlaceholderText(tr("at FILE:LINE"));
    m_grouping->addItems({tr("Automatic"), tr("Per visit"), tr("Per round")});
    m_grouping->setAccessibleName(tr("Grouping of visits"));
    m_grouping->setToolTip(tr("A round has all visits of all ranks and threads between two collectives"));
    m_start->setObjectName(u"sectionStart"_s);
    m_follow->setObjectName(u"sectionFollow"_s);
    m_list->setObjectName(u"sectionElements"_s);
    m_list->setHeaderLabels({tr("No."), tr("Rank"), tr("Element"), tr("Value"), tr("Remark")});
    m_list->setRootIsDecorated(false);
    m_list->header()->setSectionResizeMode(QHeaderView::ResizeToContents);
    m_details->setObjectName(u"sectionDetails"_s);
    m_details->setTextFormat(Qt::PlainText);
    m_details->setWordWrap(true);
    m_details->setTextInteractionFlags(Qt::TextSelectableByMouse);
    m_details->setAlignment(Qt::AlignTop);
    m_details->setMargin(4);
    auto* scroller = new QScrollArea(this);
    scroller->setWidget(m_details);
    scroller->setWidgetResizable(true);
    auto* middle = new QSplitter(Qt::Vertical, this);
    middle->addWidget(scroller);
    middle->addWidget(m_list);
    middle->setSizes({500, 500});
    auto* row = new QHBoxLayout;
    row->addWidget(m_section, 5);
    row->addWidget(m_line, 2);
    row->addWidget(m_grouping);
    row->addWidget(m_start);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 2, 0, 0);
    column->setSpacing(2);
    column->addLayout(row);
    column->addWidget(middle, 1);
    column->addWidget(m_follow, 0, Qt::AlignRight);
    setFocusProxy(m_section);

    for (QLineEdit* entry : {m_section, m_line}) {
        connect(entry, &QLineEdit::returnPressed, this, &SectionView::start);
    }
    connect(m_start, &QPushButton::clicked, this, [this] {
        m_session.comparison().sections().comparing() ? m_session.control().cancel() : start();
    });
    connect(m_follow, &QPushButton::clicked, this, &SectionView::followSelected);
    connect(m_list, &QTreeWidget::activated, this, &SectionView::followSelected);
    for (const auto signal : {&SessionEvents::comparisonChanged, &SessionEvents::operationChanged}) {
        connect(m_session.events(), signal, this, &SectionView::reload);
    }
    m_details->setText(
        tr("Compares the values of an array over all ranks at each past visit of a line. The runs "
           "may have different numbers of ranks or threads."));
    reload();
}

void SectionView::start() {
    const QString place = m_line->text().trimmed();
    compare::SectionQuery query{m_section->text().trimmed(), place.section(u':', 0, -2),
                                place.section(u':', -1).toInt(), 0,
                                compare::VisitGrouping(m_grouping->currentIndex())};
    query.goodLine = query.file == m_shown.file && query.line == m_shown.line ? m_shown.goodLine : 0;
    if (query.section.isEmpty() || query.file.isEmpty() || query.line < 1) {
        m_details->setText(tr("Type an array section, and a line such as solver.c:42."));
    } else if (const QString wrong = m_applyOptions(); !wrong.isEmpty()) {
        m_details->setText(wrong + u'.');
    } else if (const Status begun = m_session.comparison().sections().start(query); !begun) {
        m_details->setText(tr("Not compared: %1.").arg(begun.error().text));
    }
}

void SectionView::followSelected() {
    if (m_list->currentItem() == nullptr || m_session.searches().searching()) {
        return;
    }
    if (const Status begun =
            m_session.comparison().sections().follow(std::size_t(m_list->currentIndex().row()));
        !begun) {
        m_details->setText(tr("Not possible: %1.").arg(begun.error().text));
    } else {
        emit m_look->viewWanted(u"origin"_s, {});
    }
}

void SectionView::reload() {
    const SectionApi& sections = m_session.comparison().sections();
    if (std::exchange(m_shown, sections.query()) != sections.query()) {
        m_section->setText(m_shown.section);
        m_line->setText(m_shown.file + u':' + QString::number(m_shown.line));
        m_grouping->setCurrentIndex(int(m_shown.grouping));
    }
    m_start->setText(sections.comparing() ? tr("Cancel") : tr("Compare"));
    const compare::SectionReport* report = sections.report();
    QStringList lines;
    if (report != nullptr) {
        lines = report->lines();
    } else if (sections.comparing()) {
        lines << m_session.control().operation();
    } else if (!sections.error().isEmpty()) {
        lines << tr("Not compared: %1.").arg(sections.error());
    }
    if (std::exchange(m_listed, lines) != lines) {
        m_list->clear();
        m_details->setText((report != nullptr ? report->summary() + report->noteLines() : lines).join(u'\n'));
        for (const auto& one : report != nullptr ? report->elements() : decltype(report->elements())()) {
            new QTreeWidgetItem(m_list,
                                {QString::number(m_list->topLevelItemCount() + 1),
                                 QString::number(one.element.rank.value()), one.element.scalar.expression,
                                 one.element.scalar.text(), compare::remarkOn(one)});
        }
        m_list->setCurrentItem(m_list->topLevelItem(0));
    }
    m_follow->setEnabled(m_list->topLevelItemCount() > 0);
}

} // namespace stopline::app
