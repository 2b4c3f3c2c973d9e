#include "app/views/comparison_dock.h"

#include "app/views/section_view.h"
#include "app/widgets/search_control.h"
#include "app/widgets/theme.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/analyses/session/api/section_api.h"

#include <QBoxLayout>
#include <QFileDialog>
#include <QHeaderView>
#include <QScrollArea>
#include <QSplitter>
#include <QStyle>
#include <QTabBar>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

ComparisonDock::ComparisonDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("Comparison"), parent), m_session(session), m_look(look) {
    setObjectName(u"comparison"_s);
    auto* runs = new QHBoxLayout;
    auto* options = new QHBoxLayout;
    setFocusProxy(addEntry(runs, u"reference"_s, tr("Good run"), true));
    addEntry(runs, u"noise"_s, tr("Second good run"), true)->setPlaceholderText(tr("to learn the noise"));
    for (const QString& tolerance : {u"rtol"_s, u"atol"_s}) {
        addEntry(options, tolerance, tolerance, false)->setMaximumWidth(4 * fontMetrics().height());
    }
    addEntry(options, u"ignore"_s, tr("Ignore"), false)->setPlaceholderText(tr("FILE:LINE, function, …"));
    QLineEdit* restart = addEntry(runs, u"restart"_s, tr("Restart"), false);
    restart->setPlaceholderText(u"auto"_s);
    restart->setMaximumWidth(7 * fontMetrics().height());
    restart->setToolTip(
        tr("How a restarted run lies against the good one: auto, none, end, or FILE:LINE=N if "
           "its first MPI call at that line is iteration N of the good run"));
    m_compare->setObjectName(u"comparisonStart"_s);
    m_go->setObjectName(u"comparisonGo"_s);
    m_ignore->setObjectName(u"comparisonIgnore"_s);
    m_list->setObjectName(u"comparisonList"_s);
    m_list->setHeaderLabels({tr("No."), tr("Rank"), tr("Line"), tr("Visit"), tr("Call"), tr("Difference")});
    m_list->setRootIsDecorated(false);
    m_list->setUniformRowHeights(true);
    m_list->header()->setSectionResizeMode(QHeaderView::ResizeToContents);
    for (QLabel* label : {m_details, m_status}) {
        label->setTextFormat(Qt::PlainText);
        label->setWordWrap(true);
        label->setTextInteractionFlags(Qt::TextSelectableByMouse);
    }
    m_details->setAlignment(Qt::AlignTop);
    m_details->setMargin(4);
    auto* scroller = new QScrollArea(this);
    scroller->setWidget(m_details);
    scroller->setWidgetResizable(true);
    auto* middle = new QSplitter(Qt::Vertical, this);
    middle->addWidget(m_list);
    middle->addWidget(scroller);
    middle->setSizes({550, 450});
    auto* actions = new QHBoxLayout;
    actions->addWidget(m_compare);
    actions->addStretch();
    actions->addWidget(m_ignore);
    actions->addWidget(m_go);
    setWidget(new QWidget(this));
    auto* column = new QVBoxLayout(widget());
    column->setContentsMargins(4, 2, 4, 2);
    column->setSpacing(2);
    column->addLayout(runs);
    column->addLayout(options);
    column->addWidget(m_pages, 1);
    auto* calls = new QVBoxLayout(new QWidget(this));
    calls->setContentsMargins(0, 2, 0, 0);
    calls->setSpacing(2);
    calls->addWidget(middle, 1);
    calls->addWidget(m_status);
    calls->addLayout(actions);
    auto* sections = new SectionView(
        session, look, [this] { return applyOptions(); }, this);
    m_pages->setDocumentMode(true);
    m_pages->tabBar()->setProperty(kMinorTabs, true);
    m_pages->addTab(calls->parentWidget(), tr("MPI calls"));
    m_pages->addTab(sections, tr("Array section"));
    connect(m_session.events(), &SessionEvents::comparisonChanged, this,
            [this, sections, was = false]() mutable {
                if (const bool is = m_session.comparison().sections().comparing();
                    !std::exchange(was, is) && is) {
                    m_pages->setCurrentWidget(sections);
                }
            });

    m_due.setSingleShot(true);
    m_due.setInterval(200);
    connect(&m_due, &QTimer::timeout, this, &ComparisonDock::compareIfDue);
    connect(m_session.events(), &SessionEvents::jobEnded, this, [this] { m_due.start(); });
    for (const auto signal : {&SessionEvents::stopped, &SessionEvents::timelineReplaced}) {
        connect(m_session.events(), signal, this, [this] { isVisible() ? m_due.start() : void(); });
    }
    // `explain` compares with options of its own, and leaves no report.
    connect(&m_session.explainer(), &Explainer::changed, this,
            [this] { isVisible() ? m_due.start() : void(); });
    connect(m_session.events(), &SessionEvents::comparisonChanged, this, &ComparisonDock::reload);
    connect(m_compare, &QPushButton::clicked, this,
            [this] { m_session.comparison().percent() ? m_session.comparison().cancel() : compare(); });
    connect(m_go, &QPushButton::clicked, this, &ComparisonDock::goToSelected);
    connect(m_ignore, &QPushButton::clicked, this, &ComparisonDock::ignoreSelected);
    connect(m_list, &QTreeWidget::activated, this, &ComparisonDock::goToSelected);
    connect(m_list, &QTreeWidget::currentItemChanged, this, &ComparisonDock::showSelected);
    connect(m_list, &QTreeWidget::clicked, this, [this] {
        if (const compare::Difference* difference = selected();
            difference != nullptr && difference->call.known()) {
            m_look->selectCall(
                m_session.recording().timeline().callAt(difference->call.rank, difference->call.event), true);
        }
    });
    reload();
}

void ComparisonDock::showEvent(QShowEvent* event) {
    QDockWidget::showEvent(event);
    m_due.start();
}

QLineEdit* ComparisonDock::addEntry(QLayout* row, const QString& option, const QString& label, bool browses) {
    auto* entry = m_entries[option] = new QLineEdit(this);
    entry->setObjectName(u"comparison-"_s + option);
    entry->setAccessibleName(label);
    row->addWidget(new QLabel(label, this));
    row->addWidget(entry);
    connect(entry, &QLineEdit::returnPressed, this, &ComparisonDock::compare);
    if (browses) {
        QAction* browse =
            entry->addAction(style()->standardIcon(QStyle::SP_DirOpenIcon), QLineEdit::TrailingPosition);
        browse->setToolTip(tr("Choose a saved run, or a recording that was made with --data=all"));
        connect(browse, &QAction::triggered, this, [this, entry, label] {
            auto* dialog = new QFileDialog(this, label, {}, tr("Recordings (*.stopline);;All files (*)"));
            dialog->setAttribute(Qt::WA_DeleteOnClose);
            dialog->setFileMode(QFileDialog::ExistingFile);
            connect(dialog, &QFileDialog::fileSelected, this, [this, entry](const QString& path) {
                entry->setText(path);
                compare();
            });
            dialog->open();
        });
    }
    return entry;
}

QString ComparisonDock::applyOptions() {
    compare::Options options;
    for (auto entry = m_entries.cbegin(); entry != m_entries.cend(); ++entry) {
        const QString text = entry.value()->text();
        for (const QString& value : entry.key() == u"ignore" ? text.split(u',') : QStringList{text}) {
            if (const QString wrong =
                    value.trimmed().isEmpty() ? QString() : options.set(entry.key(), value.trimmed());
                !wrong.isEmpty()) {
                return wrong;
            }
        }
    }
    m_session.comparison().setOptions(options);
    return {};
}

void ComparisonDock::compare() {
    if (const QString wrong = applyOptions(); !wrong.isEmpty()) {
        m_status->setText(wrong + u'.');
    } else if (const Status begun = m_session.comparison().start(); !begun) {
        m_status->setText(tr("Not compared: %1.").arg(begun.error().text));
    }
}

void ComparisonDock::compareIfDue() {
    ComparisonApi& comparison = m_session.comparison();
    const compare::Report* report = comparison.report();
    if (!comparison.percent() && !m_session.explainer().explaining() &&
        (report == nullptr || (comparison.outdated() && report->differences.empty()))) {
        std::ignore = comparison.start(); // the next stop tries again
    }
}

const compare::Difference* ComparisonDock::selected() const {
    const compare::Report* report = m_session.comparison().report();
    const int row = m_list->currentIndex().row();
    return report != nullptr && row >= 0 && row < std::ssize(report->differences)
               ? &report->differences[std::size_t(row)]
               : nullptr;
}

void ComparisonDock::goToSelected() {
    if ((selected() == nullptr && !m_session.comparison().pausedRank()) || m_session.searches().searching()) {
        return;
    }
    const auto row = std::size_t(std::max(m_list->currentIndex().row(), 0));
    if (const Status begun = m_session.comparison().goTo(row); !begun) {
        m_status->setText(tr("Not possible: %1.").arg(begun.error().text));
    } else if (m_session.comparison().followedValue()) {
        emit m_look->viewWanted(u"origin"_s, {});
    }
}

void ComparisonDock::ignoreSelected() {
    if (const compare::Difference* difference = selected()) {
        QLineEdit* entry = m_entries[u"ignore"_s];
        entry->setText(entry->text() + (entry->text().isEmpty() ? QString() : u", "_s) +
                       compare::siteText(difference->call.site));
        compare();
    }
}

void ComparisonDock::showSelected() {
    const compare::Difference* difference = selected();
    m_details->setText(difference != nullptr ? difference->details().join(u'\n') : QString());
    const bool isPaused = m_session.comparison().pausedRank().has_value();
    if (isPaused) {
        m_go->setText(tr("Compare the paused rank"));
    } else if (m_list->currentIndex().row() > 0) {
        m_go->setText(tr("Go to this difference"));
    } else {
        m_go->setText(tr("Go to the first difference"));
    }
    enableSearchControl(m_go, difference != nullptr || isPaused);
    m_ignore->setEnabled(difference != nullptr);
}

void ComparisonDock::reload() {
    constexpr qsizetype kMostNotes = 3;
    const ComparisonApi& comparison = m_session.comparison();
    if (const compare::Options& options = comparison.options(); std::exchange(m_shown, options) != options) {
        const auto number = [](double value) {
            return value == 0 ? QString() : QString::number(value, 'g', 15);
        };
        m_entries[u"reference"_s]->setText(options.reference);
        m_entries[u"noise"_s]->setText(options.noise);
        m_entries[u"restart"_s]->setText(options.restart);
        m_entries[u"rtol"_s]->setText(number(options.tolerance.relative));
        m_entries[u"atol"_s]->setText(number(options.tolerance.absolute));
        m_entries[u"ignore"_s]->setText(options.ignored.join(u", "));
    }
    m_compare->setText(comparison.percent() ? tr("Cancel") : tr("Compare"));
    if (comparison.percent()) {
        m_status->setText(tr("Comparing: %1%").arg(*comparison.percent()));
        return;
    }
    m_list->clear();
    QStringList status{comparison.error().isEmpty() ? QString()
                                                    : tr("Not compared: %1.").arg(comparison.error())};
    if (const compare::Report* report = comparison.report()) {
        for (const compare::Difference& one : report->differences) {
            new QTreeWidgetItem(m_list,
                                {QString::number(m_list->topLevelItemCount() + 1),
                                 QString::number(one.call.rank.value()), compare::siteText(one.call.site),
                                 QString::number(one.call.iteration), one.callText, one.summary()});
        }
        m_list->setCurrentItem(m_list->topLevelItem(0));
        status = {report->restart ? report->restart->text() + u' ' + report->totalsText()
                                  : report->totalsText()};
        if (report->comparedAnything() && report->differences.empty() && report->warnings.isEmpty() &&
            report->coverage.extent() == Coverage::Extent::Whole) {
            status.first().prepend(tr("Same as the good run. "));
        }
        if (!report->warnings.isEmpty()) {
            status << tr("Warning: %1.").arg(report->warnings.last());
        }
        for (const QString& note : report->notes) {
            status << tr("Note: %1.").arg(note);
        }
    }
    m_status->setText(status.mid(0, 1 + kMostNotes).join(u' '));
    m_status->setToolTip(status.size() > 1 + kMostNotes ? Qt::convertFromPlainText(status.join(u'\n'))
                                                        : QString());
    showSelected();
}

} // namespace stopline::app
