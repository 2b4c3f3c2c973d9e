#include "app/views/past_values_dock.h"

#include "app/dispatch/rank_lists.h"
#include "app/views/csv_export.h"
#include "replay/session/api/scan_api.h"
#include "replay/session/inspect/stack_tree.h"
#include "replay/session/inspect/visit_values.h"

#include <QBoxLayout>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

PastValuesDock::PastValuesDock(Access session, QWidget* parent)
    : QDockWidget(tr("Past values"), parent), m_session(session),
      m_plot(new VisitPlot(session.pastValues().values(), this)) {
    setObjectName(u"values"_s);
    m_expression->setObjectName(u"valuesExpression"_s);
    m_expression->setPlaceholderText(tr("Expression or condition"));
    m_line->setObjectName(u"valuesLine"_s);
    m_line->setPlaceholderText(tr("at FILE:LINE"));
    m_ranks->setPlaceholderText(tr("Ranks (the focus)"));
    m_start->setObjectName(u"valuesStart"_s);
    m_when->setObjectName(u"valuesWhen"_s);
    m_when->setToolTip(tr("Go to the first visit at which the condition held"));
    m_status->setTextFormat(Qt::PlainText);
    m_status->setWordWrap(true);
    auto* logarithmic = new QCheckBox(tr("Logarithmic"), this);
    auto* row = new QHBoxLayout;
    row->addWidget(m_expression, 4);
    row->addWidget(m_line, 3);
    row->addWidget(m_ranks, 2);
    for (QWidget* control : QList<QWidget*>{m_start, m_when, logarithmic, m_export}) {
        row->addWidget(control);
    }
    setWidget(new QWidget(this));
    auto* column = new QVBoxLayout(widget());
    column->setContentsMargins(4, 2, 4, 2);
    column->setSpacing(2);
    column->addLayout(row);
    column->addWidget(m_plot, 1);
    column->addWidget(m_status);
    setFocusProxy(m_expression);

    for (QLineEdit* entry : {m_expression, m_line, m_ranks}) {
        connect(entry, &QLineEdit::returnPressed, this, [this] { start(false); });
    }
    connect(m_start, &QPushButton::clicked, this,
            [this] { m_searching ? m_session.control().cancel() : start(false); });
    connect(m_when, &QPushButton::clicked, this, [this] { start(true); });
    connect(m_export, &QPushButton::clicked, this, &PastValuesDock::exportCsv);
    connect(logarithmic, &QCheckBox::toggled, m_plot, &VisitPlot::setLogarithmic);
    connect(m_plot, &VisitPlot::visitClicked, this, [this](RankId rank, std::size_t index) {
        report(m_session.searches().searching() ? Unit{} : m_session.pastValues().goTo(rank, index));
    });
    connect(m_session.events(), &SessionEvents::pastValuesChanged, this, &PastValuesDock::reload);
    connect(m_session.events(), &SessionEvents::operationChanged, this, &PastValuesDock::updateButtons,
            Qt::QueuedConnection);
    reload();
}

void PastValuesDock::plot(const QString& text) {
    m_expression->setText(text.section(u" at "_s, 0, -2));
    m_line->setText(text.section(u" at "_s, -1));
    m_ranks->clear();
    if (!m_expression->text().isEmpty()) {
        start(false);
    }
}

void PastValuesDock::start(bool untilTrue) {
    const QString place = m_line->text().trimmed();
    const auto ranks = readJobRanks(m_session, m_ranks->text().trimmed());
    const VisitQuery query{m_expression->text().trimmed(), place.section(u':', 0, -2),
                           place.section(u':', -1).toInt(), ranks ? ranks.value() : QVector<RankId>(),
                           untilTrue};
    if (query.expression.isEmpty() || query.file.isEmpty() || query.line < 1) {
        m_status->setText(tr("Type an expression, and a line such as solver.c:42."));
    } else if (!ranks) {
        report(ranks.error());
    } else {
        report(untilTrue ? m_session.pastValues().start(query) : m_session.pastValues().scan(query));
    }
}

void PastValuesDock::report(const Status& begun) {
    if (!begun) {
        m_status->setText(tr("Not possible: %1.").arg(begun.error().text));
    }
}

void PastValuesDock::reload() {
    constexpr qsizetype kMostNotes = 3;
    const PastValues& values = m_session.pastValues().values();
    if (values.query.line != 0 && std::exchange(m_shown, values.query) != values.query) {
        m_expression->setText(m_shown.expression);
        m_line->setText(m_shown.file + u':' + QString::number(m_shown.line));
        m_ranks->setText(ranksText(m_shown.ranks));
    }
    std::size_t count = 0;
    for (const RankVisits& rank : values.ranks) {
        count += rank.visits.size();
    }
    QStringList lines;
    if (count > 0) {
        lines << (values.query.untilTrue
                      ? tr("The first visit of each rank at which it held. Click one to go there.")
                      : tr("Visits: %1. Click a point to go there.").arg(count));
    } else if (!values.ranks.empty() &&
               std::ranges::all_of(values.ranks, [](const auto& rank) { return bool(rank.summary); })) {
        lines << (values.query.untilTrue ? tr("The condition held at no visit.")
                                         : tr("The line was not visited."));
    }
    for (const QString& note : visitNotes(values).mid(0, kMostNotes)) {
        lines << tr("Note: %1.").arg(note);
    }
    m_status->setText(lines.join(u'\n'));
    m_export->setEnabled(count > 0);
    m_plot->reload();
    updateButtons();
}

void PastValuesDock::updateButtons() {
    m_searching = m_session.pastValues().searching();
    m_start->setText(m_searching ? tr("Cancel") : tr("Plot"));
    m_when->setEnabled(!m_searching);
    if (const QString progress = m_session.pastValues().scans().progress();
        m_searching && !progress.isEmpty()) {
        m_status->setText(progress);
    }
}

void PastValuesDock::exportCsv() {
    exportCsvByDialog(visitCsvWriter(m_session.pastValues().values()), m_status, this);
}

} // namespace stopline::app
