#include "app/views/findings_dock.h"

#include "app/views/wait_graph_view.h"
#include "app/widgets/look.h"
#include "app/widgets/note_view.h"
#include "app/widgets/search_control.h"
#include "app/widgets/wrapping_delegate.h"
#include "replay/analyses/checks/findings/suppressions.h"
#include "replay/analyses/session/api/debug_build_api.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/analyses/session/api/memory_api.h"
#include "replay/model/symbols/function_label.h"

#include <QHeaderView>
#include <QSplitter>
#include <QStyle>
#include <QToolBar>
#include <QVBoxLayout>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// Its children are the frames of the side's stack.
QStandardItem* sideItem(const FindingSide& side, const QPalette& palette) {
    auto* item = new QStandardItem(side.source.shortText());
    for (const FindingSource& frame :
         side.stack.size() > 1 || side.source.approximate ? side.stack : CallStack()) {
        const QList row{new QStandardItem(frame.placeText(false)),
                        new QStandardItem(replay::functionLabel(frame.function))};
        row.last()->setToolTip(u"<p>%1</p>"_s.arg(frame.function.toHtmlEscaped()));
        for (QStandardItem* cell : frame.owner != CodeOwner::User ? row : QList<QStandardItem*>()) {
            cell->setForeground(palette.placeholderText());
        }
        item->appendRow(row);
    }
    return item;
}

bool canGoBefore(const Finding& finding) {
    return !finding.sides.empty() && (finding.sides.front().call || !finding.sides.front().sighting.empty());
}

} // namespace

void goBeforeFinding(Look* look, const Finding& finding, std::size_t index, int side) {
    if (canGoBefore(finding)) {
        const FindingSide first = finding.sides.front();
        QStringList words{QString::number(index + 1)};
        if (finding.kind == FindingKind::DataRace && side == 1) {
            words << u"2"_s;
        }
        look->showRank(first.call ? first.call->rank : first.ranks.first());
        if (first.sighting.empty()) {
            look->selectCall(first.call, true);
        }
        emit look->commandWanted(u"goto-finding"_s, words);
    }
}

FindingsDock::FindingsDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("Findings"), parent), m_session(session), m_look(look),
      m_model(new QStandardItemModel(this)), m_view(new NoteView(this)), m_graph(new WaitGraphView(this)),
      m_go(new QAction(tr("Go to just before this"), this)), m_suppress(new QAction(tr("Suppress"), this)),
      m_update(new QAction(this)), m_checks(new QCheckBox(this)) {
    setObjectName(u"findings"_s);
    m_model->setHorizontalHeaderLabels({tr("Finding"), tr("Description")});
    m_view->setModel(m_model);
    m_view->setRootIsDecorated(true);
    m_view->setHeaderHidden(true);
    m_view->setUniformRowHeights(false);
    m_view->setEditTriggers(QAbstractItemView::NoEditTriggers);
    WrappingDelegate::wrap(m_view, {1});
    m_view->header()->setSectionResizeMode(0, QHeaderView::ResizeToContents);
    m_view->header()->setStretchLastSection(true);
    m_view->addActions({m_go, m_suppress});
    m_view->setContextMenuPolicy(Qt::ActionsContextMenu);
    auto* bar = new QToolBar(this);
    bar->addActions({m_go, m_firstNan, m_suppress});
    bar->addSeparator();
    bar->addAction(m_update);
    auto* splitter = new QSplitter(Qt::Vertical, this);
    splitter->addWidget(m_view);
    splitter->addWidget(m_graph);
    splitter->setStretchFactor(0, 1);
    splitter->setSizes({1, m_graph->minimumHeight()}); // the list takes the rest
    setWidget(new QWidget(this));
    auto* layout = new QVBoxLayout(widget());
    layout->setContentsMargins({});
    layout->setSpacing(0);
    layout->addWidget(bar);
    layout->addWidget(splitter, 1);
    auto* memoryRow = new QHBoxLayout;
    memoryRow->addSpacing(4);
    memoryRow->addWidget(m_checks, 1);
    memoryRow->addWidget(m_memory);
    memoryRow->addWidget(m_threads);
    layout->addWidget(m_coverage);
    layout->addLayout(memoryRow);
    m_coverage->hide();
    m_coverage->setObjectName(u"memoryCoverage"_s);
    m_coverage->setWordWrap(true);
    m_coverage->setMargin(4);
    buildActions();

    m_session.findings().setWatching(true);
    connect(m_session.events(), &SessionEvents::findingsChanged, this, &FindingsDock::fill);
    connect(m_session.events(), &SessionEvents::findingsProgressed, this, &FindingsDock::updateControls);
    connect(m_session.events(), &SessionEvents::verbsChanged, this, &FindingsDock::updateControls);
    connect(this, &QDockWidget::visibilityChanged, this,
            [this](bool shown) { m_session.findings().setShown(shown); });
    connect(m_graph, &WaitGraphView::sideChosen, this, [this](int side) { showPlace(side, -1); });
    const auto showRow = [this](const QModelIndex& index) {
        const bool isFrame = index.parent().parent().isValid();
        int side = 0;
        if (isFrame) {
            side = index.parent().row();
        } else if (index.parent().isValid()) {
            side = index.row();
        }
        showPlace(side, isFrame ? index.row() : -1);
    };
    connect(m_view, &QTreeView::clicked, this, showRow);
    connect(m_view->selectionModel(), &QItemSelectionModel::currentRowChanged, this,
            [this, showRow](const QModelIndex& index) {
                updateControls();
                if (m_view->hasFocus()) {
                    showRow(index);
                }
            });
    updateControls();
}

void FindingsDock::buildActions() {
    m_go->setObjectName(u"goBeforeFinding"_s);
    m_suppress->setToolTip(
        tr("Hide this finding at this line. The rule goes into %1 in the working directory.")
            .arg(Suppressions::kDefaultFile));
    m_checks->setToolTip(
        tr("From the next Run or Restart on, each rank checks its arguments, datatypes and buffers."));
    connect(m_go, &QAction::triggered, this, [this] {
        const QModelIndex row = m_view->currentIndex();
        const QModelIndex side = row.parent().parent().isValid() ? row.parent() : row;
        goBeforeFinding(m_look, *current(), std::size_t(current() - m_findings.data()),
                        side.parent().isValid() ? side.row() : 0);
    });
    m_firstNan->setObjectName(u"firstNanOfFinding"_s);
    connect(m_firstNan, &QAction::triggered, this, [this] { emit m_look->commandWanted(u"first-nan"_s); });
    m_memory->setObjectName(u"checkMemoryOfFindings"_s);
    m_memory->setToolTip(
        tr("Replay all ranks to find overruns, uses after free, uninitialised values and growth."));
    connect(m_memory, &QPushButton::clicked, this, [this] { emit m_look->commandWanted(u"check-memory"_s); });
    m_threads->setObjectName(u"checkThreadsOfFindings"_s);
    m_threads->setToolTip(tr("Replay all ranks to find data races between their threads."));
    connect(m_threads, &QPushButton::clicked, this,
            [this] { emit m_look->commandWanted(u"check-threads"_s); });
    connect(m_suppress, &QAction::triggered, this, &FindingsDock::suppress);
    connect(m_update, &QAction::triggered, this, [this] {
        m_session.findings().busy() ? m_session.findings().cancel() : m_session.findings().update();
    });
    connect(m_checks, &QCheckBox::clicked, this, [this](bool on) {
        m_session.job().setChecks(on);
        updateControls();
    });
}

void FindingsDock::fill() {
    const std::vector<Finding>& findings = m_session.findings().findings();
    const auto summary = [](const Finding& one) { return QString(one.text + one.extentText()); };
    // The results of a memory search come first, and replace the selection.
    const bool hasNewCause = !findings.empty() && !m_findings.empty() &&
                             findings.front().kind != m_findings.front().kind &&
                             findings.front().kind <= FindingKind::UninitialisedValue;
    const QString selected =
        current() != nullptr && !hasNewCause ? Suppressions::ruleFor(*current()) : QString();
    const bool same = std::ranges::equal(findings, m_findings, {}, summary, summary);
    if (!same) {
        m_view->selectionModel()->clear();
        m_model->setRowCount(0);
    }
    m_findings = findings;
    for (const Finding& finding : same ? std::span<const Finding>() : findings) {
        constexpr std::array kIcons{QStyle::SP_MessageBoxCritical, QStyle::SP_MessageBoxWarning,
                                    QStyle::SP_MessageBoxInformation};
        auto* item = new QStandardItem(style()->standardIcon(kIcons.at(std::size_t(finding.level))),
                                       finding.rule().id.toString());
        item->setToolTip(u"%1: %2"_s.arg(levelText(finding.level), finding.rule().summary));
        for (const FindingSide& side : finding.sides) {
            item->appendRow({sideItem(side, palette()),
                             new QStandardItem(ranksPhrase(side.ranks) + u"  "_s + side.action)});
        }
        item->appendRow({new QStandardItem(tr("Hint")), new QStandardItem(finding.rule().advice.toString())});
        m_model->appendRow({item, new QStandardItem(u"%1 (%2)"_s.arg(finding.text, finding.extentText()))});
        item->row() == 0 ? m_view->expandRecursively(item->index()) : m_view->expand(item->index());
        if (item->row() == 0 || Suppressions::ruleFor(finding) == selected) {
            m_view->setCurrentIndex(item->index());
        }
    }
    setWindowTitle(findings.empty() ? tr("Findings") : tr("Findings (%1)").arg(findings.size()));
    updateControls();
}

const Finding* FindingsDock::current() const {
    QModelIndex index = m_view->currentIndex();
    while (index.parent().isValid()) {
        index = index.parent();
    }
    const auto row = std::size_t(index.row());
    return row < m_findings.size() ? &m_findings[row] : nullptr;
}

void FindingsDock::updateControls() {
    const FindingApi& monitor = m_session.findings();
    const Finding* finding = current();
    const bool opened = !m_session.recording().openedRecording().isEmpty();
    const bool checked = m_session.recording().hasChecks();
    m_go->setEnabled(finding != nullptr && canGoBefore(*finding) &&
                     m_session.control().operation().isEmpty());
    enableSearchControl(m_memory,
                        m_session.recording().hasEvents() && m_session.control().operation().isEmpty());
    enableSearchControl(m_threads, m_memory->isEnabled());
    enableSearchControl(m_firstNan);
    QStringList sentences = coverageSentences(m_session.memory());
    if (const QString kinds = uncheckedKinds(m_session.memory()); !kinds.isEmpty()) {
        sentences << tr("not checked: %1").arg(kinds);
    }
    for (QString& sentence : sentences) {
        sentence = sentence.left(1).toUpper() + sentence.mid(1) + u'.';
    }
    const QString coverage = m_session.memory().searching() ? QString() : sentences.join(u' ');
    m_coverage->setText(coverage);
    m_coverage->setVisible(!coverage.isEmpty());
    m_firstNan->setVisible(finding != nullptr && finding->kind == FindingKind::NotANumber);
    m_suppress->setEnabled(finding != nullptr);
    m_update->setText(monitor.busy() ? tr("Cancel (%1%)").arg(monitor.percent()) : tr("Update"));
    m_checks->setEnabled(!opened);
    m_checks->setChecked(opened ? checked : (m_session.job().launch().alsoNoted & trace::kNoteChecks) != 0);
    const bool pending = m_checks->isChecked() != checked && m_session.recording().hasEvents();
    m_checks->setText(tr("Check buffers and types") + (pending ? tr(" (at Restart)") : QString()));
    m_graph->setVisible(finding != nullptr && !finding->waits.empty());
    m_graph->setFinding(finding != nullptr ? *finding : Finding());
    m_view->setNote(!m_session.recording().hasEvents() || !monitor.upToDate()
                        ? tr("Deadlocks, mismatches and leaks appear here when the job stops or hangs.")
                        : tr("So far: %1.").arg(findingTotals({}, monitor.suppressed().size())) +
                              (checked ? QString() : tr(" This run did not check buffers and types.")));
}

void FindingsDock::showPlace(int index, int frame) {
    const Finding* finding = current();
    if (finding == nullptr || std::size_t(index) >= finding->sides.size()) {
        return;
    }
    const FindingSide side = finding->sides[std::size_t(index)];
    const FindingSource& place =
        std::size_t(frame) < side.stack.size() ? side.stack[std::size_t(frame)] : side.source;
    m_look->selectCall(side.call, !side.after && place.line == 0);
    if (place.line > 0) {
        emit m_look->callSourceWanted({place.file, place.line, place.function, {}});
    }
}

void FindingsDock::suppress() {
    const QString rule = Suppressions::ruleFor(*current());
    const QString wrong = m_session.findings().suppress(rule, true);
    m_session.notices().say(wrong.isEmpty() ? Severity::Info : Severity::Warning,
                            wrong.isEmpty() ? tr("Added `%1` to %2.").arg(rule, Suppressions::kDefaultFile)
                                            : wrong);
}

} // namespace stopline::app
