#include "app/views/array_dock.h"

#include "app/script/breakpoint_syntax.h"
#include "app/script/selected_frame.h"
#include "app/script/text.h"
#include "app/script/variable_node.h"
#include "app/views/csv_export.h"
#include "app/views/moment_notice.h"
#include "app/widgets/search_control.h"
#include "app/widgets/short_numbers.h"
#include "replay/debugger/session/inspect/message_data.h"
#include "replay/debugger/session/inspect/rank_queries.h"
#include "replay/debugger/session/over_time/step_change.h"

#include <QBoxLayout>
#include <QFormLayout>
#include <QFrame>
#include <QHBoxLayout>
#include <QHeaderView>
#include <QMenu>
#include <QPointer>
#include <QRegularExpression>
#include <QScrollArea>
#include <QScrollBar>
#include <QStackedWidget>
#include <QTextDocument>
#include <QToolButton>
#include <QVBoxLayout>
#include <functional>
#include <set>
#include <tuple>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// The functions with source outside `function`, innermost first. An empty name stands for the innermost one.
QStringList callersOf(const QString& function, const QVector<mi::Frame>& stack) {
    QStringList names;
    for (const mi::Frame& frame : stack) {
        if (frame.line > 0 && !names.contains(frame.function)) {
            names << frame.function;
        }
    }
    return names.mid(std::max<qsizetype>(names.indexOf(function), 0) + 1);
}

/// This slice suits a Fortran array whose bounds differ between the ranks. It is empty if its ghost cells do
/// too.
QString innerSliceOf(const QString& array, const WholeArray& whole) {
    const ArrayBlock& first = whole.blocks.front();
    const auto isAlike = [&first](const ArrayBlock& one) {
        return one.ghosts == first.ghosts && one.upperGhosts == first.upperGhosts;
    };
    QStringList ranges;
    for (std::size_t axis = 0; axis < whole.dimensions; ++axis) {
        ranges << u"lbound(%1,%2)+%3:ubound(%1,%2)-%4"_s.arg(array, QString::number(axis + 1),
                                                             QString::number(first.ghosts.at(axis)),
                                                             QString::number(first.upperGhosts.at(axis)));
    }
    return std::ranges::all_of(whole.blocks, isAlike) ? withSubscripts(array, ranges, true, false)
                                                      : QString();
}

/// Returns the array's slice without ghost cells. It is empty if there are none, or if the ranks differ in
/// it.
QString ownedSliceOf(const QString& array, const WholeArray& whole, bool isPython) {
    std::set<QStringList> slices;
    bool hasGhosts = false;
    for (const ArrayBlock& block : whole.blocks) {
        QStringList ranges;
        const QVector<ArrayLayout::Axis> axes = replay::rangesOf(*block.data);
        for (std::size_t axis = 0; axis < whole.dimensions; ++axis) {
            const qint64 first = axes.at(qsizetype(axis)).first + block.ghosts.at(axis);
            QString range =
                u"%1:%2"_s.arg(first).arg(first + block.extent.at(axis) - (whole.fortran ? 1 : 0));
            if (const qint64 width = axes.at(qsizetype(axis)).width; width != 0) {
                range += u" of %1"_s.arg(width);
            }
            ranges.insert(whole.fortran ? ranges.size() : 0, range);
            hasGhosts = hasGhosts || block.lengthWithGhosts(axis) != block.extent.at(axis);
        }
        slices.insert(ranges);
    }
    if (hasGhosts && slices.size() > 1 && whole.fortran && !array.contains(u'(')) {
        return innerSliceOf(array, whole);
    }
    const bool isPythonSlice = isPython && array.contains(u':'); // Its elements count from 0.
    const bool isUsable = hasGhosts && slices.size() == 1 && !isPythonSlice;
    return isUsable ? withSubscripts(array, *slices.begin(), whole.fortran, isPython) : QString();
}

} // namespace

ArrayDock::ArrayDock(Access session, Look* look, QWidget* parent)
    : FollowingDock(tr("Array"), u"array"_s, session, look, parent), m_session(session) {
    m_entry->setPlaceholderText(tr("Array or slice"));
    m_rankEntry->setPlaceholderText(tr("shown rank"));
    m_rankEntry->setToolTip(tr("The ranks to show side by side: all, 0-3,7 or a group"));
    m_page->addItems({tr("Table"), tr("Line plot"), tr("Heat map"), tr("Statistics"), tr("Whole array")});
    m_table->setModel(&m_model);
    m_table->verticalHeader()->setDefaultSectionSize(fontMetrics().height() + 4);
    m_table->horizontalHeader()->setDefaultSectionSize(fontMetrics().horizontalAdvance(u" -0.0001234567 "_s));
    m_table->setContextMenuPolicy(Qt::ActionsContextMenu);
    m_table->addAction(tr("Stop when this element changes"), this, &ArrayDock::watchElement);
    m_table->addAction(tr("Where did this value come from?"), this, &ArrayDock::traceElement);
    m_statistics->setReadOnly(true);
    m_status->setObjectName(u"arrayStatus"_s);
    m_status->setTextFormat(Qt::PlainText);
    m_status->setWordWrap(true);
    m_status->setMargin(3);
    auto* pages = new QStackedWidget(this);
    for (QWidget* page : QList<QWidget*>{m_table, m_line, m_heat, m_statistics, m_whole->picture()}) {
        pages->addWidget(page);
    }
    buildContent(pages);
    connectWholePage();
    followValues();
    connect(m_session.events(), &SessionEvents::focusChanged, this, [this] {
        if (m_ranks.isEmpty() && !showsWhole()) {
            invalidate();
        }
    });
    connect(m_page, &QComboBox::currentIndexChanged, pages, &QStackedWidget::setCurrentIndex);
    connect(m_page, &QComboBox::currentIndexChanged, this, [this, wasWhole = false]() mutable {
        if (std::exchange(wasWhole, showsWhole()) != showsWhole()) {
            m_whole->setVisible(showsWhole());
            m_compared->setVisible(showsWhole());
            m_rankEntry->setPlaceholderText(showsWhole() ? tr("all") : tr("shown rank"));
            setSlice(m_entry->text(), m_rankEntry->text());
        }
    });
    connect(m_button, &QPushButton::clicked, this, &ArrayDock::cancelOrExport);
    connect(m_entry, &QLineEdit::returnPressed, this, [this] { m_scopes.clear(); });
    for (QLineEdit* entry : {m_entry, m_rankEntry}) {
        connect(entry, &QLineEdit::returnPressed, this,
                [this] { setSlice(m_entry->text(), m_rankEntry->text()); });
    }
    for (ArrayPlot* plot : {m_line, m_heat}) {
        connect(plot, &ArrayPlot::elementClicked, this, [this](qsizetype array, qint64 element) {
            m_page->setCurrentIndex(0);
            m_table->setCurrentIndex(m_model.indexOf(array, element));
        });
        connect(plot, &ArrayPlot::elementMenuWanted, this, &ArrayDock::openElementMenu);
    }
    connect(m_table->selectionModel(), &QItemSelectionModel::currentChanged, this,
            [this](const QModelIndex& cell) {
                m_cell = {cell.column(), cell.row()};
            });
}

void ArrayDock::openElementMenu(qsizetype array, qint64 element, const QPoint& globalPoint) {
    if (m_table->contextMenuPolicy() == Qt::NoContextMenu) {
        return;
    }
    m_table->setCurrentIndex(m_model.indexOf(array, element));
    auto* menu = new QMenu(this);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    menu->addSection(
        u"%1 = %2"_s.arg(m_arrays[array]->layout().label(element), m_arrays[array]->text(element)));
    menu->addActions(m_table->actions());
    menu->popup(globalPoint);
}

/// All controls and texts stand at the side, so the picture has the full height and keeps it.
void ArrayDock::buildContent(QWidget* pages) {
    setWidget(new QWidget(this));
    auto* side = new QScrollArea(widget());
    side->setFixedWidth(fontMetrics().height() * 18);
    side->setFrameShape(QFrame::NoFrame);
    side->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    side->setWidgetResizable(true);
    side->setWidget(new QWidget(side));
    auto* form = new QFormLayout(side->widget());
    form->setContentsMargins(8, 6, 8, 4);
    form->setVerticalSpacing(3);
    form->addRow(m_entry);
    form->addRow(tr("Ranks"), m_rankEntry);
    auto* choice = new QHBoxLayout;
    choice->addWidget(m_page, 1);
    choice->addWidget(m_button);
    form->addRow(choice);
    form->addRow(m_compared);
    form->addRow(buildOverTimeButton());
    form->addRow(m_whole);
    form->addRow(m_status);
    m_whole->hide();
    m_compared->hide();
    m_status->setAlignment(Qt::AlignTop);
    auto* row = new QHBoxLayout;
    row->addWidget(pages, 1);
    row->addWidget(side);
    auto* column = new QVBoxLayout(widget());
    column->setContentsMargins({});
    column->setSpacing(0);
    column->addLayout(row, 1);
    m_notice = new MomentNotice(m_session, &look(), this);
    column->removeWidget(m_notice);
    qobject_cast<QBoxLayout*>(m_notice->layout())->setDirection(QBoxLayout::TopToBottom);
    form->insertRow(3, m_notice);
    m_notice->hide();
    setFocusProxy(m_entry);
}

QWidget* ArrayDock::buildOverTimeButton() {
    auto* menu = new QMenu(this);
    const auto add = [this, menu](const QString& name, const QString& text, const QString& reduction) {
        QAction* action = menu->addAction(text, this, [this, reduction] {
            QStringList words{reduction.arg(m_ownedSlice.isEmpty() ? m_expression : m_ownedSlice)};
            if (!m_ranks.isEmpty()) {
                words << u"rank"_s << m_ranks;
            }
            emit look().viewWanted(u"values"_s, {});
            emit look().commandWanted(u"values"_s, words);
        });
        action->setObjectName(name);
        connect(menu, &QMenu::aboutToShow, action,
                [this, action] { action->setEnabled(!m_expression.isEmpty()); });
    };
    add(u"arraySumOverTime"_s, tr("Sum"), u"allsum(%1)"_s);
    add(u"arrayMinOverTime"_s, tr("Minimum"), u"allmin(%1)"_s);
    add(u"arrayMaxOverTime"_s, tr("Maximum"), u"allmax(%1)"_s);
    add(u"arrayMagnitudeOverTime"_s, tr("Largest magnitude"), u"allmax(abs(%1))"_s);
    add(u"arrayNansOverTime"_s, tr("Count of NaNs"), u"allcount(isnan(%1))"_s);
    auto* button = new QToolButton(this);
    button->setText(tr("Plot over time"));
    button->setMenu(menu);
    button->setPopupMode(QToolButton::InstantPopup);
    enableSearchControl(button);
    return button;
}

void ArrayDock::setStatus(const QString& text) {
    m_status->setText(withShortNumbers(text));
    m_status->setToolTip(Qt::convertFromPlainText(text, Qt::WhiteSpaceNormal));
}

void ArrayDock::connectWholePage() {
    m_compared->setObjectName(u"arrayCompared"_s);
    m_compared->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    m_compared->addItems({tr("Values"), tr("Change since the last shown step"),
                          tr("This run minus the good run"), tr("Change within the time step")});
    connect(m_compared, &QComboBox::currentIndexChanged, this, [this] {
        m_whole->setArray(nullptr);
        invalidate();
    });
    connect(m_session.events(), &SessionEvents::historyChanged, this, [this] { m_baseline.noteMove(); });
    connect(m_session.events(), &SessionEvents::timelineReplaced, this, [this] {
        m_tasks.cancel();
        m_baseline.forget();
    });
    connect(m_whole, &WholeArrayView::requestChanged, this,
            [this] { setSlice(m_entry->text(), m_rankEntry->text()); });
    connect(m_whole, &WholeArrayView::described, this, [this](const QString& text) {
        const QStringList notes = m_reader ? m_reader->problems() + m_reader->doubts() : QStringList();
        setStatus((notes.mid(0, 1) + QStringList{text}).join(u'\n') + m_pictureNote);
    });
    connect(m_whole->picture(), &ArrayPicture::cellClicked, this, [this](const ArrayCell& cell) {
        // A difference has no addresses.
        const auto own = std::ranges::find(m_arrays, cell.block->data->rank(), &ArrayData::rank);
        if (own != m_arrays.end() && cell.element() < (*own)->count()) {
            trace(**own, cell.element());
        }
    });
}

void ArrayDock::showPlot() {
    const auto* pages = qobject_cast<QStackedWidget*>(m_heat->parentWidget());
    if (pages->currentWidget() == m_table || pages->currentWidget() == m_statistics) {
        m_page->setCurrentIndex(pages->indexOf(m_heat));
    }
}

void ArrayDock::showWhole(QString text, const QString& ranks) {
    const auto change = int(ArrayBaseline::Kind::StartOfStep);
    if (const bool showsChange = takeChangeClause(text);
        showsChange != (m_compared->currentIndex() == change)) {
        m_compared->setCurrentIndex(showsChange ? change : int(ArrayBaseline::Kind::None));
    }
    const PlacementRequest request = PlacementRequest::take(text);
    m_page->setCurrentIndex(m_page->count() - 1);
    m_scopes.clear();
    setSlice(text, ranks);
    m_whole->forgetFound();
    m_whole->setRequest(request);
}

void ArrayDock::showCell(const QString& array, const QString& function, const SelectedCell& cell) {
    showWhole(array, {});
    m_scopes = function.isEmpty() ? QStringList() : QStringList{function};
    m_selected = cell;
    m_triedAt.reset();
}

void ArrayDock::setSlice(const QString& expression, const QString& ranks) {
    if (expression.trimmed() != m_expression) {
        m_selected.reset();
        m_ownedSlice.clear();
        m_shownIn.clear();
        m_cell = {-1, -1};
    }
    if (expression.trimmed() != m_expression || ranks.trimmed() != m_ranks) {
        m_whole->forgetFound();
    }
    if (expression.trimmed() != m_expression || !showsWhole()) {
        m_scopes.clear();
    }
    m_entry->setText(m_expression = expression.trimmed());
    m_rankEntry->setText(m_ranks = ranks.trimmed());
    m_isNew = true;
    invalidate();
}

void ArrayDock::reload() {
    m_tasks.cancel();
    m_reader.reset();
    const bool message = m_expression.startsWith(u"payload ");
    m_table->setContextMenuPolicy(message ? Qt::NoContextMenu
                                          : Qt::ActionsContextMenu); // it has no addresses
    m_notice->setRanks({});
    if (message) {
        readMessage(m_expression.section(u' ', 1));
        return;
    }
    std::optional<QVector<RankId>> ranks;
    if (m_ranks.isEmpty() && !showsWhole()) {
        ranks = QVector<RankId>{look().rank()};
    } else if (m_ranks.isEmpty() || m_ranks == u"all") {
        ranks = everyRank(m_session.ranks());
    } else {
        ranks = parseRanks(m_ranks, m_session.groups());
    }
    if (m_expression.isEmpty() || !ranks) {
        showArrays({}, {ranks ? tr("Type an array or a slice: grid, p[0:n], p[0:rows][0:columns], u(1,:,:)")
                              : tr("Ranks are all, a list like 0-3,7, or a group.")});
        return;
    }
    if (m_session.ranks().rank(look().rank()).phase == RankPhase::Exited) {
        showArrays({}, {tr("The program has exited. Choose a time step with the slider above, or "
                           "double-click a call, to see the array as it was.")});
        return;
    }
    m_notice->setRanks(*ranks);
    if (m_scopes.isEmpty()) {
        read(*ranks, selectedFunction(m_session));
        return;
    }
    request(m_session.inspector().stack(look().rank()),
            [this, ranks = *ranks](const Result<QVector<mi::Frame>>& stack) {
                const QVector<mi::Frame> frames = stack ? stack.value() : QVector<mi::Frame>();
                // The function of a blow-up's array lacks the module or class that gdb adds.
                const auto isIn = [](const QString& scope, const mi::Frame& frame) {
                    return frame.function == scope || frame.function.endsWith(QStringLiteral("::") + scope);
                };
                const auto active = std::ranges::find_first_of(m_scopes, frames, isIn);
                read(ranks, active != m_scopes.end()
                                ? std::ranges::find_if(frames, std::bind_front(isIn, *active))->function
                                : QString());
            });
}

void ArrayDock::startReader(const QVector<RankId>& ranks, const QString& function) {
    m_reader = std::make_unique<ArrayReader>(m_session.inspector(), ranks, function, m_expression);
    m_status->setText(tr("Reading…"));
    m_button->setText(tr("Cancel"));
    m_button->setEnabled(true);
    connect(m_reader.get(), &ArrayReader::progressed, this,
            [this](int percent) { m_status->setText(tr("Reading… %1%").arg(percent / 10 * 10)); });
}

void ArrayDock::read(const QVector<RankId>& ranks, const QString& function) {
    startReader(ranks, function);
    connect(m_reader.get(), &ArrayReader::finished, this, [this, ranks, function] {
        if (!m_reader->arrays().isEmpty()) {
            m_shownIn = look().frames().value(look().frame()).function;
        } else if (const QString selected = selectedFunction(m_session);
                   showsWhole() && function != selected && m_reader->barePointers().empty()) {
            // The function that had the array has returned, but the present one can have it too.
            m_tasks.start(readNextTurn(ranks, selected), [](const Status&) {});
            return;
        } else if (!m_shownIn.isEmpty() && !showsWhole() && m_reader->barePointers().empty()) {
            m_tasks.start(readInCallers(ranks, m_reader->problems()), [this](const Status& status) {
                if (!status) {
                    showArrays({}, {status.error().text});
                }
            });
            return;
        }
        showArrays(m_reader->arrays(), m_reader->problems() + m_reader->doubts());
        if (std::exchange(m_isNew, false) && ranks.size() == 1 && !m_reader->barePointers().empty()) {
            findLength(m_reader->barePointers().front());
        } else if (m_selected) {
            const auto& bare = m_reader->barePointers();
            if (const auto own = std::ranges::find(bare, m_selected->rank, &BarePointer::rank);
                own != bare.end() && m_triedAt != m_session.ranks().rank(own->rank).place.event) {
                m_triedAt = m_session.ranks().rank(own->rank).place.event;
                findLength(*own);
            }
        }
        if (showsWhole() && !m_arrays.isEmpty()) {
            noteScopes();
            assemble(ranks, function);
        }
    });
}

// A reader cannot be replaced while it emits its signal.
Task<> ArrayDock::readNextTurn(QVector<RankId> ranks, QString function) {
    co_await nextTurn();
    read(ranks, function);
    co_return Unit{};
}

Task<> ArrayDock::readInCallers(QVector<RankId> ranks, QStringList problems) {
    const Result<QVector<mi::Frame>> stack = co_await attempt(m_session.inspector().stack(look().rank()));
    const QStringList callers =
        callersOf(selectedFunction(m_session), stack ? stack.value() : QVector<mi::Frame>());
    for (const QString& caller : callers) {
        startReader(ranks, caller);
        Future<> end;
        connect(
            m_reader.get(), &ArrayReader::finished, this, [done = end.handler()] { done(Unit{}); },
            Qt::QueuedConnection);
        co_await end;
        if (!m_reader->arrays().isEmpty()) {
            m_shownIn = caller;
            showArrays(m_reader->arrays(), m_reader->problems() + m_reader->doubts(),
                       tr("Read in the caller %1.").arg(shortFunction(caller)));
            co_return Unit{};
        }
    }
    showArrays({}, problems, tr("The array was last shown in %1.").arg(shortFunction(m_shownIn)));
    co_return Unit{};
}

void ArrayDock::findLength(const BarePointer& bare) {
    const auto show = [self = QPointer(this), bare](const PointerTarget& target) {
        if (const QString slice = bare.sliceOf(target);
            self && self->m_expression == target.expression && !slice.isEmpty()) {
            const auto kept = std::pair(self->m_selected, self->m_scopes);
            self->setSlice(slice, QString::number(bare.rank.value())); // other ranks have other lengths
            std::tie(self->m_selected, self->m_scopes) = kept;
        }
    };
    // Without a replay, the request for a range stays.
    std::ignore = m_session.origin().findTarget(bare.rank, m_expression, show);
}

void ArrayDock::noteScopes() {
    if (m_scopes.isEmpty() && !look().stale()) {
        for (const mi::Frame& frame : look().frames().mid(std::max(0, look().frame()))) {
            if (frame.line > 0) {
                m_scopes << frame.function;
            }
        }
    }
}

void ArrayDock::assemble(const QVector<RankId>& ranks, const QString& function) {
    awaitAnswer();
    m_baseline.note(m_arrays, m_expression, function);
    const auto finish = [this](const Status& status) {
        answered();
        if (!status) {
            m_whole->setArray(nullptr);
            m_status->setText(status.error().text);
        }
    };
    request(assembleArray(m_session, m_arrays, ranks, function, m_whole->request()),
            [this, finish](const Result<WholeArrayPtr>& whole) {
                whole ? m_tasks.start(showPicture(whole.value()), finish) : finish(whole.error());
            });
}

Task<> ArrayDock::showChange(WholeArrayPtr whole) {
    m_whole->setArray(nullptr);
    m_status->setText(tr("Replaying the time step…"));
    const Result<StepChange> found =
        co_await attempt(findStepChange(m_session, look().rank(), whole, m_expression));
    if (!found) {
        co_return failure(tr("No comparison: %1.").arg(found.error().text));
    }
    const StepChange& change = found.value();
    std::optional<SelectedCell> mark;
    m_pictureNote = tr("\nNo element has changed %1.").arg(change.text());
    if (!change.largest.empty()) {
        const auto textOf = [](const ChangedCell& cell) {
            return tr("%1, at %2 of rank %3")
                .arg(QString::number(cell.change()), cell.name, rankText(cell.rank));
        };
        const ChangedCell& largest = change.largest.front();
        const ChangedCell& cell = change.isolated.empty() ? largest : change.isolated.front();
        const auto own = std::ranges::find(whole->blocks, cell.rank,
                                           [](const ArrayBlock& one) { return one.data->rank(); });
        mark = SelectedCell{.rank = cell.rank, .subscripts = own->data->layout().label(cell.element)};
        m_pictureNote = tr("\nThe largest change %1 is %2.").arg(change.text(), textOf(largest));
        if (cell.rank != largest.rank || cell.element != largest.element) {
            m_pictureNote += tr(" The marked one differs most from its neighbours: %1.").arg(textOf(cell));
        }
        m_pictureNote += tr(" Click a cell to see its origin.");
    }
    m_whole->picture()->setStaleGhosts({});
    m_whole->setArray(change.array, mark);
    co_return Unit{};
}

Task<> ArrayDock::showPicture(WholeArrayPtr whole) {
    m_ownedSlice = ownedSliceOf(m_expression, *whole, selectedLocation(m_session).file.endsWith(u".py"));
    const auto kind = ArrayBaseline::Kind(m_compared->currentIndex());
    if (kind == ArrayBaseline::Kind::StartOfStep) {
        co_return co_await showChange(whole);
    }
    if (kind == ArrayBaseline::Kind::GoodRun) {
        m_whole->setArray(nullptr);
        m_status->setText(tr("Replaying the good run…"));
    }
    const Result<WholeArrayPtr> shown = co_await attempt(m_baseline.subtractFrom(whole, kind));
    if (!shown) {
        co_return failure(tr("No comparison: %1.").arg(shown.error().text));
    }
    StaleGhosts stale = co_await findStaleGhosts(whole);
    m_pictureNote = stale.count == 0 ? QString()
                                     : tr("\nGhost cells that differ from their owners (□): %1. %2.")
                                           .arg(stale.count)
                                           .arg(stale.first);
    m_whole->picture()->setStaleGhosts(std::move(stale.points));
    m_whole->setArray(shown.value(), m_selected);
    co_return Unit{};
}

void ArrayDock::readMessage(const QString& words) {
    const auto request = PayloadRequest::parse(m_session.recording().timeline(), words);
    if (!request) {
        showArrays({}, {request.error().text});
        return;
    }
    m_status->setText(tr("Reading…"));
    requestLast(readPayloads(m_session, request.value()), [this](const Result<QVector<Payload>>& payloads) {
        Arrays arrays;
        QStringList titles;
        for (const Payload& payload : payloads ? payloads.value() : QVector<Payload>()) {
            arrays << payloadArray(payload);
            const qint64 rows = arrays.last()->layout().rows();
            titles << payload.lines(0).first() +
                          (rows < payload.elements() ? tr(" (the first %1 are shown)").arg(rows) : QString());
        }
        showArrays(arrays, {payloads ? titles.join(u"; ") : payloads.error().text});
    });
}

void ArrayDock::fillTable() {
    const bool wasEmpty = m_model.rowCount({}) == 0;
    m_model.setArrays(m_arrays);
    if (const QModelIndex cell = m_model.index(m_cell.y(), m_cell.x()); cell.isValid()) {
        m_table->setAutoScroll(wasEmpty); // else the user may have scrolled elsewhere
        m_table->setCurrentIndex(cell);
        m_table->setAutoScroll(true);
    }
    for (qsizetype i = 0; m_selected && i < m_arrays.size(); ++i) {
        if (const std::optional<qint64> element = m_selected->elementIn(*m_arrays[i])) {
            m_table->setCurrentIndex(m_model.indexOf(i, *element));
        }
    }
}

void ArrayDock::showArrays(const Arrays& arrays, const QStringList& notes, const QString& remark) {
    m_arrays = arrays;
    answered();
    fillTable();
    m_line->setArrays(arrays);
    m_heat->setArrays(arrays);
    if (!showsWhole() || arrays.isEmpty() || !m_reader) {
        m_whole->setArray(nullptr);
    }
    m_button->setText(tr("Export CSV…"));
    m_button->setEnabled(!arrays.isEmpty());
    QStringList lines = notes;
    ValueRange range;
    QVector<RankId> nonFinite;
    for (const auto& array : arrays) {
        lines << u"[%1] %2 %3: %4"_s.arg(rankText(array->rank()), shortType(array->layout().type),
                                         array->layout().shapeText(), array->statisticsText());
        range.add(array->range());
        if (array->range().nonFinite) {
            nonFinite << array->rank();
        }
    }
    m_statistics->setPlainText(lines.join(u'\n'));
    QString status = lines.value(0);
    if (notes.isEmpty() && arrays.size() > 1 && !range.empty()) {
        status = tr("%1 ranks: min %2, max %3").arg(arrays.size()).arg(range.low).arg(range.high);
        status +=
            nonFinite.isEmpty() ? QString() : tr(", NaN or infinity on %1").arg(rankListText(nonFinite));
    }
    if (m_model.truncated()) {
        status += tr(". The table ends after a million rows or columns.");
    }
    setStatus(remark.isEmpty() ? status : remark + u'\n' + status);
}

void ArrayDock::cancelOrExport() {
    if (m_reader && !m_reader->done()) {
        m_tasks.cancel();
        m_reader.reset();
        showArrays({}, {tr("Cancelled.")});
        return;
    }
    exportCsvByDialog(std::bind_front(writeCsv, m_arrays), m_status, this);
}

void ArrayDock::traceElement() {
    if (const auto [array, element] = m_model.elementAt(m_table->currentIndex()); array != nullptr) {
        trace(*array, element);
    }
}

void ArrayDock::trace(const ArrayData& array, qint64 element) {
    if (m_session.control().operation().isEmpty()) { // else the addresses belong to an earlier stop
        const QString memory = array.layout().memoryOf(element);
        static const QRegularExpression kSlice(uR"((\[[^\]]*\])+$|\([^()]*\)$)"_s);
        const QString name =
            (m_expression.contains(u':') ? QString(m_expression).remove(kSlice) : m_expression) +
            array.layout().label(element);
        look().showRank(array.rank());
        emit look().elementOriginWanted(memory, name);
    }
}

void ArrayDock::watchElement() {
    if (const auto [array, element] = m_model.elementAt(m_table->currentIndex()); array != nullptr) {
        BreakpointSpec spec;
        spec.kind = BreakpointKind::Watch;
        spec.location = array->layout().memoryOf(element);
        spec.ranks << array->rank();
        m_session.breakpoints().add(spec);
    }
}

} // namespace stopline::app
