#include "app/panels/frames/variables_dock.h"

#include "app/script/module_row.h"
#include "app/widgets/debug_build_choice.h"
#include "replay/debugger/job/verdicts.h"
#include "app/widgets/column_share.h"
#include "app/widgets/look.h"
#include "app/widgets/note_view.h"
#include "app/panels/frames/last_values_button.h"
#include "app/panels/frames/variables_model.h"
#include "app/panels/frames/watch_memory.h"
#include "replay/model/describe/words.h"
#include "app/widgets/value_actions.h"
#include "replay/debugger/session/language/language.h"
#include "replay/model/symbols/function_label.h"
#include "app/script/text.h"

#include <QAction>
#include <QBoxLayout>
#include <QClipboard>
#include <QGuiApplication>
#include <QItemSelectionModel>
#include <QLineEdit>
#include <QPointer>

#include <algorithm>

namespace stopline::app {

namespace {

/// Sooner, "reading…" would flicker at every step.
constexpr int kPatienceMs = 200;
/// A method with so few works on its members, and there is room for them.
constexpr int kFewVariables = 5;
constexpr auto kEditTriggers = QAbstractItemView::DoubleClicked | QAbstractItemView::EditKeyPressed |
                               QAbstractItemView::SelectedClicked;

/// What to say of a failure; nothing where the rank has only gone on meanwhile.
QString failureText(const Error& error) {
    const bool gone = error.code == ErrorCode::Cancelled || error.code == ErrorCode::NotStopped ||
                      error.code == ErrorCode::Unavailable;
    return gone ? QString() : error.text;
}

/// The variables of a frame. A Fortran frame also gets a row for each module.
Task<QVector<mi::Variable>> readVariableRows(replay::Uses<replay::InspectorApi> session, RankId rank, replay::FrameId frame) {
    const QVector<mi::Variable> locals = co_await session.inspector().variables(rank, frame);
    if (!replay::languageOf(frame).hasModules()) {
        co_return locals;
    }
    const Result<QVector<mi::Variable>> modules = co_await attempt(session.inspector().modules(rank, frame));
    co_return modules ? locals + modules.value() : locals;
}

} // namespace

VariablesDock::VariablesDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("Variables"), parent), m_session(session), m_look(look), m_model(new VariablesModel(this)),
      m_view(new NoteView(this)), m_lastValues(new LastValuesButton(session, m_model, this)),
      m_debugBuild(new QPushButton(tr("Show in debug build"), this)), m_filter(new QLineEdit(this)) {
    setObjectName(QStringLiteral("variables"));
    setWidget(new QWidget(this));
    widget()->setFocusProxy(m_view);
    auto* column = new QVBoxLayout(widget());
    column->setContentsMargins({});
    column->setSpacing(0);
    column->addWidget(m_view, 1);
    auto* offers = new QHBoxLayout;
    m_filter->setObjectName(QStringLiteral("variableFilter"));
    m_filter->setPlaceholderText(tr("Filter by name"));
    m_filter->setClearButtonEnabled(true);
    connect(m_filter, &QLineEdit::textChanged, this, &VariablesDock::applyFilter);
    column->addWidget(m_filter);
    offers->addWidget(m_lastValues);
    offers->addWidget(m_debugBuild);
    column->addLayout(offers);
    m_debugBuild->setObjectName(QStringLiteral("debugBuildOffer"));
    m_debugBuild->setToolTip(tr("Recompute this rank up to its last MPI call in a build without optimisation, which has all variables"));
    m_debugBuild->setSizePolicy(m_lastValues->sizePolicy());
    m_debugBuild->hide();
    connect(m_debugBuild, &QPushButton::clicked, this, [this] {
        chooseDebugBuild(m_session, this, [this](const QStringList& words) { emit m_look->commandWanted(QStringLiteral("debug-build"), words); });
    });
    m_view->setModel(m_model);
    m_view->setMinimumHeight(3 * fontMetrics().height());
    m_view->setRootIsDecorated(true);
    m_view->setIndentation(m_view->fontMetrics().height());
    m_view->setEditTriggers(kEditTriggers);
    new ColumnShare(m_view);
    // In the empty row whatever is typed begins an expression; elsewhere it looks for a name.
    connect(m_view->selectionModel(), &QItemSelectionModel::currentChanged, this, [this](const QModelIndex& now) {
        m_view->setEditTriggers(m_model->isAdd(now) ? kEditTriggers | QAbstractItemView::AnyKeyPressed : kEditTriggers);
    });

    auto* remove = new QAction(tr("Remove watched expression"), this);
    remove->setShortcut(QKeySequence::Delete);
    remove->setShortcutContext(Qt::WidgetShortcut);
    connect(remove, &QAction::triggered, this, [this] { m_model->removeWatch(m_view->currentIndex()); });
    m_view->addAction(remove);
    m_view->setContextMenuPolicy(Qt::CustomContextMenu);
    connect(m_view, &QWidget::customContextMenuRequested, this, [this, remove](const QPoint& point) {
        auto* menu = new QMenu(this);
        menu->setAttribute(Qt::WA_DeleteOnClose);
        const QString expression = m_model->expression(m_view->indexAt(point));
        addValueActions(*menu, m_session, *m_look, expression, expression);
        if (!menu->isEmpty()) {
            const QString value = m_view->indexAt(point).siblingAtColumn(VariablesModel::Value).data(Qt::EditRole).toString();
            menu->addAction(tr("Copy value"), this, [value] { QGuiApplication::clipboard()->setText(value); });
        }
        if (menu->isEmpty() || m_model->isWatch(m_view->indexAt(point))) {
            menu->addAction(remove);
        }
        menu->popup(m_view->viewport()->mapToGlobal(point));
    });
    connect(m_model, &VariablesModel::assignmentWanted, this, &VariablesDock::assign);
    connect(look, &Look::watchWanted, this, [this](const QString& expression) {
        m_model->setData(m_model->index(m_model->rowCount() - 1, 0), expression, Qt::EditRole);
        m_view->scrollToTop();
    });
    connect(look, &Look::valueEdited, this, &VariablesDock::reload);

    connect(m_model, &VariablesModel::watchesEdited, this, [this] {
        rememberWatches(m_program, m_model->watches());
        m_watchHomes.removeIf([this](const auto& home) { return !m_model->watches().contains(home.key()); });
        evaluateWatches();
    });
    connect(m_model, &VariablesModel::openWanted, this, &VariablesDock::open);
    connect(m_model, &VariablesModel::partsWanted, this, &VariablesDock::list);
    connect(m_model, &VariablesModel::valueDropped, this,
            [this](const QString& handle) { m_session.inspector().closeValue(m_rank, handle); });
    connect(m_model, &VariablesModel::rowsInserted, this, &VariablesDock::reopen);
    connect(m_model, &VariablesModel::rowsInserted, this, [this](const QModelIndex& above, int first, int last) {
        if (!m_filter->text().isEmpty()) {
            filterRows(above, first, last);
        }
    });
    connect(m_model, &VariablesModel::openableChanged, m_view, &NoteView::scheduleDelayedItemsLayout);
    connect(m_model, &VariablesModel::dataChanged, this, [this](const QModelIndex& first) {
        if (first.isValid() && !m_view->isExpanded(first)) { // may have got something inside
            reopen(first.parent(), first.row(), first.row());
        }
    });
    connect(m_view, &QTreeView::expanded, this,
            [this](const QModelIndex& index) { m_opened[m_function].insert(m_model->path(index)); });
    connect(m_view, &QTreeView::collapsed, this,
            [this](const QModelIndex& index) { m_opened[m_function].remove(m_model->path(index)); });
    connect(m_view, &QTreeView::clicked, this, [this](const QModelIndex& index) {
        followChoice(index);
        if (m_model->isAdd(index)) {
            m_view->edit(index.siblingAtColumn(VariablesModel::Name));
        }
    });
    connect(m_view, &QTreeView::activated, this, &VariablesDock::followChoice);
    m_patience.setParent(this);
    m_patience.setSingleShot(true);
    m_patience.setInterval(kPatienceMs);
    connect(&m_patience, &QTimer::timeout, this, [this] { m_model->setNote(tr("reading…")); });
    connect(look, &Look::frameChanged, this, &VariablesDock::reload);
    connect(look, &Look::readingStarted, this, &VariablesDock::await);
    m_model->setDifferenceFinder([this](const QString& expression, const QString& value) {
        const auto* found = m_look->frame() < 0 ? nullptr
                                                : replay::differenceIn(m_session.ranks().rank(m_look->rank()), expression,
                                                                       m_look->frames().at(m_look->frame()).function, value);
        return found != nullptr ? replay::variableText(*found) : QString();
    });
    connect(session.events(), &replay::SessionEvents::rankChanged, m_view->viewport(), qOverload<>(&QWidget::update));
}

void VariablesDock::setProgram(const QString& path) {
    if (path != m_program) {
        m_program = path;
        m_model->setWatches(watchesOf(path));
        evaluateWatches();
    }
}

QTreeView* VariablesDock::view() const {
    return m_view;
}

void VariablesDock::applyFilter() {
    filterRows({}, 0, m_model->rowCount() - 1);
}

/// The filter applies to variables, also to those of a Fortran module.
void VariablesDock::filterRows(const QModelIndex& parent, int first, int last) {
    const auto isModule = [](const QModelIndex& index) { return isModuleRow(index.data().toString()); };
    for (int row = first; row <= last && (!parent.isValid() || isModule(parent)); ++row) {
        const QModelIndex index = m_model->index(row, VariablesModel::Name, parent);
        const bool stays = m_model->isAdd(index) || m_model->isMore(index) || isModule(index) ||
                           index.data().toString().contains(m_filter->text().trimmed(), Qt::CaseInsensitive);
        m_view->setRowHidden(row, parent, !stays);
        filterRows(index, 0, m_model->rowCount(index) - 1);
    }
}

void VariablesDock::followChoice(const QModelIndex& index) {
    if (m_model->isMore(index)) {
        m_model->fetchRest(index);
    }
}

/// Opens what was open the last time: as rows come, from the top down.
void VariablesDock::reopen(const QModelIndex& parent, int first, int last) {
    const auto paths = m_opened.constFind(m_function);
    if (paths == m_opened.cend() || paths->isEmpty()) {
        return;
    }
    for (int row = first; row <= last; ++row) {
        const QModelIndex index = m_model->index(row, 0, parent);
        if (m_model->hasChildren(index) && paths->contains(m_model->path(index))) {
            // Not from inside the change of the model that told of the row.
            QMetaObject::invokeMethod(
                m_view,
                [this, kept = QPersistentModelIndex(index)] {
                    if (kept.isValid()) {
                        m_view->expand(kept);
                    }
                },
                Qt::QueuedConnection);
        }
    }
}

void VariablesDock::assign(const QString& expression, const QString& value) {
    if (m_look->frame() < 0 || m_look->stale()) {
        return;
    }
    const auto done = [session = m_session, look = QPointer(m_look), expression](const Result<replay::EvaluatedValue>& answer) {
        if (look && answer) {
            emit look->valueEdited();
        } else if (look) {
            session.notices().say(replay::Severity::Warning,
                                                 tr("%1 was not changed: %2").arg(expression, answer.error().text));
        }
    };
    m_requests.start(m_session.inspector().assign(m_look->rank(), m_look->frames().at(m_look->frame()),
                                QStringLiteral("%1 = %2").arg(expression, value)), done);
}

void VariablesDock::clearValues() {
    m_model->clearVariables();
    m_model->clearWatchValues();
    m_scope.clear();
}

/// Values have been asked for, or the stack that says which.
void VariablesDock::await() {
    m_reading = true;
    if (!m_patience.isActive()) {
        m_patience.start();
    }
}

/// They are there, or none are awaited any more; `note`: why there are none.
void VariablesDock::answered(const QString& note) {
    m_reading = false;
    m_patience.stop();
    m_model->setNote(note);
}

void VariablesDock::reload() {
    m_reads.cancel();
    m_lastValues->withdraw();
    m_debugBuild->hide();
    const int level = m_look->frame();
    if (!m_look->reading() && (level < 0 || m_look->stale())) {
        answered();
    }
    if (level < 0) {
        setWindowTitle(tr("Variables"));
        clearValues();
        return;
    }
    if (m_look->stale()) {
        m_model->setStale(true);
        return;
    }
    const mi::Frame& frame = m_look->frames().at(level);
    const RankId rank = m_look->rank();
    setWindowTitle(tr("Variables — rank %1, %2").arg(rankText(rank)).arg(shortFunction(frame.function)));
    // The depth tells apart the calls of a function that calls itself.
    const QString function = QStringLiteral("%1 %2").arg(frame.function, frame.fullName);
    const QString scope =
        QStringLiteral("%1 %2 %3").arg(rankText(rank)).arg(m_look->frames().size() - level).arg(function) +
                          QStringLiteral(" thread %1").arg(m_session.ranks().rank(rank).thread);
    if (scope != m_scope) {
        clearValues(); // under the new title they would be taken for this frame's
    }
    await();
    m_reads.start(
        readVariableRows(m_session, rank, frame),
        [this, rank, frame, function, scope](Result<QVector<mi::Variable>> answer) {
            m_function = function;
            answered(answer ? QString() : failureText(answer.error()));
            if (answer) {
                if (rank != m_rank) {
                    clearValues(); // closes what the other rank's gdb has kept
                    m_rank = rank;
                }
                m_scope = scope;
                if (answer.value().size() <= kFewVariables && !m_opened.contains(function)) {
                    m_opened[function].insert(QStringLiteral("this"));
                }
                // The opened values end with their process, and with their gdb.
                const replay::RankView view = m_session.ranks().rank(rank);
                const QString file = frame.fullName.isEmpty() ? frame.file : frame.fullName;
                m_model->setLineNames(m_lineNames.at(file, frame.line));
                m_model->setConstants(m_lineNames.constantsAt(file, frame.line));
                m_model->setVariables(scope, answer.value(), view.gdbPid << 32 | view.pid);
                m_lastValues->offer(rank, frame, answer.value());
                m_debugBuild->setHidden(m_lastValues->isHidden() || m_session.ranks().rank(rank).untraced);
                update(rank);
            } else {
                clearValues();
            }
            evaluateWatches();
        });
}

void VariablesDock::update(RankId rank) {
    m_reads.start(m_session.inspector().updateValues(rank), [this](Result<QVector<mi::ValueChange>> answer) {
        if (answer) {
            m_model->applyChanges(answer.value());
        }
    });
}

void VariablesDock::open(quint64 row, const QString& expression) {
    const int level = m_look->frame();
    if (level < 0 || m_look->stale()) {
        m_model->partsFailed(row, {});
        return;
    }
    const auto show = [this, row](const Result<mi::ValueTree>& answer) {
        if (answer) {
            m_model->valueOpened(row, answer.value());
        } else {
            m_model->partsFailed(row, failureText(answer.error()));
        }
    };
    m_requests.start(m_session.inspector().openValue(m_look->rank(), m_look->frames().at(level), expression), show);
}

void VariablesDock::list(quint64 row, const QString& handle, int from, int to) {
    const auto show = [this, row, from](const Result<QVector<mi::ValueTree>>& answer) {
        if (answer) {
            m_model->partsListed(row, from, answer.value());
        } else {
            m_model->partsFailed(row, failureText(answer.error()));
        }
    };
    m_requests.start(m_session.inspector().valueParts(m_rank, handle, from, to), show);
}

void VariablesDock::evaluateWatches() {
    const int level = m_look->frame();
    if (level < 0 || m_look->stale()) {
        return;
    }
    const replay::FrameId frame = m_look->frames().at(level);
    for (const QString& expression : m_model->watches()) {
        if (replay::languageOf(frame).assigns(expression)) {
            m_model->setWatchValue(expression, tr("This would change the program at every stop."), true);
            continue;
        }
        const QVector<mi::Frame>& frames = m_look->frames();
        const QString function = m_watchHomes.value(expression, frames[level].function);
        const auto home = std::ranges::find(frames, function, &mi::Frame::function);
        evaluateWatch(expression, home == frames.end() || frames[level].function == function
                                      ? level
                                      : int(home - frames.begin()));
    }
}

void VariablesDock::evaluateWatch(const QString& expression, int level) {
    const mi::Frame frame = m_look->frames().at(level);
    const auto show = [this, expression, level, frame](const Result<replay::EvaluatedValue>& answer) {
        constexpr int kMostCallers = 16;
        // gdb finds a function of libc for names such as `step` and `time`.
        const bool isFunction = answer && answer.value().text.startsWith(u"{<text ");
        const bool isUnknown = isFunction || (!answer && answer.error().text.startsWith(u"No symbol"));
        if (isUnknown && level + 1 < m_look->frames().size() && level < m_look->frame() + kMostCallers) {
            evaluateWatch(expression, level + 1);
            return;
        }
        const bool hasValue = answer && !isFunction;
        if (hasValue && !m_watchHomes.contains(expression)) {
            m_watchHomes.insert(expression, frame.function);
        }
        m_model->setWatchValue(expression,
                               hasValue     ? answer.value().text
                               : isFunction ? tr("No such variable here.")
                                            : answer.error().text,
                               !hasValue,
                               hasValue && level != m_look->frame() ? replay::functionLabel(frame.function)
                                                                    : QString(),
                               hasValue ? answer.value().doubt : QString());
    };
    m_reads.start(m_session.inspector().evaluate(m_look->rank(), frame, expression), show);
}

} // namespace stopline::app
