#include "app/views/past_values_dock.h"

#include "app/dispatch/rank_lists.h"
#include "app/verbs/questions/question_line.h"
#include "app/views/csv_export.h"
#include "app/widgets/look.h"
#include "app/widgets/search_control.h"
#include "replay/debugger/session/api/scan_api.h"
#include "replay/debugger/session/inspect/stack_tree.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/debugger/session/over_time/step_axis.h"
#include "replay/debugger/session/steps/time_steps.h"

#include <QBoxLayout>
#include <QHeaderView>
#include <QMenu>
#include <QStackedWidget>
#include <QTimer>

#include <cmath>
#include <functional>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr int kLastStepOfAnyRun = 999'999'999;

using ValueTest = std::function<bool(double)>;

/// Returns the clause " steps A-B" for the first two neighbouring points between which a condition becomes
/// true. It is empty if the plot shows no such steps. A value that drifts can pass a level for only a while,
/// which a search of the whole run would miss.
QString stepsOfFirstPassage(const PastValues& values, const ValueTest& holds) {
    std::optional<std::pair<double, double>> first;
    for (const RankVisits& rank : values.ranks) {
        for (std::size_t i = 1; values.axis == kStepAxis && i < rank.visits.size(); ++i) {
            const std::optional<double> before = numberOf(rank.visits[i - 1].value);
            const std::optional<double> after = numberOf(rank.visits[i].value);
            const std::optional<double> from = rank.moments.at(i - 1).position;
            const std::optional<double> to = rank.moments.at(i).position;
            if (before && after && from && to && !holds(*before) && holds(*after) &&
                (!first || *from < first->first)) {
                first.emplace(*from, *to);
            }
        }
    }
    return first ? u" steps %1-%2"_s.arg(qint64(first->first)).arg(qint64(first->second) - 1) : QString();
}

} // namespace

PastValuesDock::PastValuesDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("Past values"), parent), m_session(session), m_look(look),
      m_plot(new VisitPlot(session.pastValues().values(), this)),
      m_table(session.pastValues().values(), session.timeSteps()) {
    setObjectName(u"values"_s);
    m_expression->setObjectName(u"valuesExpression"_s);
    m_expression->setPlaceholderText(tr("Expressions, or a condition"));
    m_line->setObjectName(u"valuesLine"_s);
    m_line->setPlaceholderText(tr("at FILE:LINE, or over time"));
    m_line->setToolTip(tr("FILE:LINE [if CONDITION]. Without a line, the search goes over the time steps."));
    m_reductions->setObjectName(u"valuesReductions"_s);
    m_reductions->setToolTip(tr("Plot the logged results of small reductions, such as residuals"));
    m_curve->setObjectName(u"valuesCurve"_s);
    m_curve->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    m_ranks->setPlaceholderText(tr("Ranks (the focus)"));
    m_start->setObjectName(u"valuesStart"_s);
    m_when->setObjectName(u"valuesWhen"_s);
    m_when->setToolTip(tr("Go to the first visit or time step at which the condition held"));
    m_status->setTextFormat(Qt::PlainText);
    m_status->setWordWrap(true);
    auto* logarithmic = new QCheckBox(tr("Logarithmic"), this);
    auto* row = new QHBoxLayout;
    row->addWidget(m_expression, 4);
    row->addWidget(m_line, 3);
    row->addWidget(m_ranks, 2);
    row->addWidget(m_start);
    row->addWidget(m_when);
    row->addWidget(m_reductions);
    auto* foot = new QHBoxLayout;
    foot->addWidget(m_status, 1);
    for (QWidget* control : QList<QWidget*>{m_page, logarithmic, m_export}) {
        foot->addWidget(control);
    }
    setWidget(new QWidget(this));
    auto* column = new QVBoxLayout(widget());
    column->setContentsMargins(4, 2, 4, 2);
    column->setSpacing(2);
    column->addLayout(row);
    column->addWidget(m_curve);
    column->addWidget(buildPages(), 1);
    column->addLayout(foot);
    setFocusProxy(m_expression);

    for (QLineEdit* entry : {m_expression, m_line, m_ranks}) {
        connect(entry, &QLineEdit::returnPressed, this, [this] { start(false); });
    }
    connect(m_start, &QPushButton::clicked, this,
            [this] { m_searching ? m_session.control().cancel() : start(false); });
    connect(m_when, &QPushButton::clicked, this, [this] { start(true); });
    connect(m_export, &QPushButton::clicked, this, &PastValuesDock::exportCsv);
    connect(logarithmic, &QCheckBox::toggled, m_plot, &VisitPlot::setLogarithmic);
    connect(m_page, &QComboBox::currentIndexChanged, this, [this, logarithmic](int page) {
        logarithmic->setEnabled(page == Plot);
        reload();
    });
    connect(m_plot, &VisitPlot::visitClicked, this, &PastValuesDock::goTo);
    connect(m_plot, &VisitPlot::menuWanted, this, &PastValuesDock::openLevelMenu);
    connect(m_reductions, &QPushButton::clicked, this,
            [this] { emit m_look->commandWanted(u"values"_s, {u"--reductions"_s}); });
    connect(m_curve, &QComboBox::activated, this, [this](int curve) {
        const QString rank = ranksText(m_session.pastValues().values().query.ranks);
        emit m_look->commandWanted(u"values"_s,
                                   {u"--reductions"_s, QString::number(curve + 1), u"rank"_s, rank});
    });
    connect(m_session.events(), &SessionEvents::pastValuesChanged, this, &PastValuesDock::reload);
    connect(m_session.events(), &SessionEvents::operationChanged, this, &PastValuesDock::updateButtons,
            Qt::QueuedConnection);
    connect(&session.timeSteps(), &TimeSteps::changed, this, [this] {
        const int chosen = m_rows->currentIndex().row();
        m_table.reload();
        if (chosen >= 0 && !m_rows->currentIndex().isValid()) {
            m_rows->selectRow(chosen);
        }
    });
    reload();
}

QWidget* PastValuesDock::buildPages() {
    QTableView* table = m_rows;
    table->setModel(&m_table);
    table->setSelectionBehavior(QAbstractItemView::SelectRows);
    table->verticalHeader()->hide();
    table->verticalHeader()->setDefaultSectionSize(fontMetrics().height() + 4);
    table->horizontalHeader()->setStretchLastSection(true);
    table->horizontalHeader()->setDefaultAlignment(Qt::AlignLeft);
    for (const auto signal : {&QTableView::clicked, &QTableView::activated}) {
        connect(table, signal, this, [this](const QModelIndex& cell) {
            if (const auto [rank, index] = m_table.visitAt(cell.row()); rank != nullptr) {
                goTo(rank->rank, index);
            }
        });
    }
    auto* pages = new QStackedWidget(this);
    pages->addWidget(m_plot);
    pages->addWidget(table);
    m_page->addItems({tr("As a plot"), tr("As a table")});
    connect(m_page, &QComboBox::currentIndexChanged, pages, &QStackedWidget::setCurrentIndex);
    return pages;
}

void PastValuesDock::goTo(RankId rank, std::size_t index) {
    report(m_session.searches().searching() ? Unit{} : m_session.pastValues().goTo(rank, index));
}

void PastValuesDock::print(const QString& text) {
    const QString place = text.section(u" at "_s, -1);
    QStringList expressions{m_line->text() == place ? m_expression->text() : QString(),
                            text.section(u" at "_s, 0, -2)};
    expressions.removeAll(QString());
    expressions.removeDuplicates();
    m_page->setCurrentIndex(Table);
    m_expression->setText(expressions.join(u", "));
    m_line->setText(place);
    m_ranks->clear();
    start(false);
}

void PastValuesDock::listVisits(const QString& place) {
    m_page->setCurrentIndex(Table);
    m_expression->clear();
    m_line->setText(place);
    m_ranks->setText(QString::number(m_session.ranks().shownRank().value()));
    start(false);
}

void PastValuesDock::plot(const QString& text) {
    m_page->setCurrentIndex(Plot);
    m_expression->setText(text.section(u" at "_s, 0, -2));
    m_line->setText(text.section(u" at "_s, -1));
    m_ranks->clear();
    if (!m_expression->text().isEmpty()) {
        start(false);
    }
}

void PastValuesDock::startOverTime(const QString& verb, const QString& subject) {
    QStringList words{subject};
    if (const QString ranks = m_ranks->text().trimmed(); !ranks.isEmpty()) {
        words << u"rank"_s << ranks;
    }
    emit m_look->commandWanted(verb, words);
}

void PastValuesDock::openLevelMenu(const QPoint& globalPoint, const QString& level) {
    const PastValues& values = m_session.pastValues().values();
    if (values.axis.isEmpty() || !values.curves.isEmpty()) {
        return;
    }
    auto* menu = new QMenu(this);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    const auto add = [&](const QString& text, const QString& condition, const ValueTest& holds) {
        const QString subject = condition + stepsOfFirstPassage(values, holds);
        menu->addAction(tr("Go to the first time step that takes it %1").arg(text), this,
                        [this, subject] { startOverTime(u"when"_s, subject); });
    };
    const QString& expression = values.query.expression;
    if (!level.isEmpty()) {
        const double limit = level.toDouble();
        add(tr("above %1").arg(level), u"(%1) > %2"_s.arg(expression, level),
            [limit](double value) { return value > limit; });
        add(tr("below %1").arg(level), u"(%1) < %2"_s.arg(expression, level),
            [limit](double value) { return value < limit; });
    }
    add(tr("to NaN"), u"isnan(%1)"_s.arg(expression), [](double value) { return std::isnan(value); });
    menu->addSeparator();
    menu->addAction(tr("Plot the time steps of the whole run"), this, [this, expression] {
        startOverTime(u"values"_s, expression + u" steps 0-%1"_s.arg(kLastStepOfAnyRun));
    });
    menu->popup(globalPoint);
}

void PastValuesDock::showQuery(const PastValues& values) {
    m_curve->clear();
    m_curve->addItems(values.curves);
    m_curve->setCurrentIndex(int(values.curve));
    m_curve->setVisible(!values.curves.isEmpty());
    const bool hasExpression = values.query.line != 0 || (!values.axis.isEmpty() && values.curves.isEmpty());
    if (!hasExpression || std::exchange(m_shown, values.query) == values.query) {
        return;
    }
    const QString expressions = (QStringList{m_shown.expression} + m_shown.further).join(u", ");
    const QString condition = m_shown.condition.isEmpty() ? QString() : u" if "_s + m_shown.condition;
    m_expression->setText(expressions == VisitTable::kNoExpression ? QString() : expressions);
    m_line->setText(m_shown.line == 0 ? QString()
                                      : m_shown.file + u':' + QString::number(m_shown.line) + condition);
    m_ranks->setText(ranksText(m_shown.ranks));
}

void PastValuesDock::start(bool untilTrue) {
    const QString place = m_line->text().trimmed();
    const auto ranks = readJobRanks(m_session, m_ranks->text().trimmed());
    QString expressions = m_expression->text().trimmed();
    if (place.isEmpty() && !expressions.isEmpty()) {
        startOverTime(untilTrue ? u"when"_s : u"values"_s, expressions);
        return;
    }
    if (expressions.isEmpty() && !untilTrue && m_page->currentIndex() == Table) {
        expressions = VisitTable::kNoExpression.toString();
    }
    const std::optional<ValuesLine> parts = ValuesLine::parse(expressions + u" at "_s + place);
    if (!parts || (untilTrue && (parts->expressions.size() > 1 || !parts->condition.isEmpty()))) {
        m_status->setText(tr("Type an expression, and a line such as solver.c:42. Without a line, the search "
                             "goes over time."));
    } else if (!ranks) {
        report(ranks.error());
    } else {
        VisitQuery query{parts->expressions.first(), parts->file, parts->line, ranks.value(), untilTrue};
        query.further = parts->expressions.mid(1);
        query.condition = parts->condition;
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
    showQuery(values);
    std::size_t count = 0;
    for (const RankVisits& rank : values.ranks) {
        count += rank.visits.size();
    }
    QStringList lines;
    const QString target = m_page->currentIndex() == Plot ? tr("point") : tr("row");
    if (count > 0 && !values.axis.isEmpty()) {
        const bool hasLevels = values.curves.isEmpty() && m_page->currentIndex() == Plot;
        lines << tr("Click a %1 to go there.").arg(target) +
                     (hasLevels ? tr(" Right-click a level to find the step that first passes it.")
                                : QString());
    } else if (count > 0) {
        lines << (values.query.untilTrue
                      ? tr("The first visit of each rank at which it held. Click one to go there.")
                      : tr("Visits: %1, with the values just before line %2. Click a %3 to go there.")
                            .arg(count)
                            .arg(values.query.line)
                            .arg(target));
    } else if (!values.ranks.empty() &&
               std::ranges::all_of(values.ranks, [](const auto& rank) { return bool(rank.summary); })) {
        const QString answer = negativeAnswer(
            values.query.untilTrue ? tr("the condition held at no visit") : tr("the line was not visited"),
            m_session.pastValues().scans().coverage(values.query.rangesOfRanks()));
        lines << answer.left(1).toUpper() + answer.mid(1) + u'.';
    }
    for (const QString& note : visitNotes(values).mid(0, kMostNotes)) {
        lines << tr("Note: %1.").arg(note);
    }
    m_status->setText(lines.join(u'\n'));
    m_export->setEnabled(count > 0);
    m_plot->reload();
    m_table.reload();
    updateButtons();
}

void PastValuesDock::showResult() {
    constexpr std::size_t kMostRanks = 16;
    const RankView shown = m_session.ranks().rank(m_session.ranks().shownRank());
    if (const int row = m_table.rowNear(shown.rank, shown.place.event); row >= 0) {
        m_rows->selectRow(row);
    }
    const std::vector<RankVisits>& ranks = m_session.pastValues().values().ranks;
    if (ranks.size() <= kMostRanks && m_page->currentIndex() == Table) {
        for (const RankVisits& one : ranks) {
            m_session.timeSteps().update(one.rank);
        }
    }
}

void PastValuesDock::updateButtons() {
    if (std::exchange(m_searching, m_session.pastValues().searching()) && !m_searching) {
        QTimer::singleShot(0, this, &PastValuesDock::showResult);
    }
    const QString verb = m_page->currentIndex() == Plot ? tr("Plot") : tr("List");
    m_start->setText(m_searching ? tr("Cancel") : verb);
    enableSearchControl(m_start);
    enableSearchControl(m_when, !m_searching);
    enableSearchControl(m_reductions, !m_searching);
    if (const QString progress = m_session.pastValues().scans().progress();
        m_searching && !progress.isEmpty()) {
        m_status->setText(progress);
    }
}

void PastValuesDock::exportCsv() {
    exportCsvByDialog(visitCsvWriter(m_session.pastValues().values()), m_status, this);
}

} // namespace stopline::app
