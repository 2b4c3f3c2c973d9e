#include "app/source/source_view.h"

#include "app/dispatch/front_end_state.h"
#include "app/source/external_tools.h"
#include "app/source/find_bar.h"
#include "app/source/print_line.h"
#include "app/source/run_overlay.h"
#include "app/source/source_watch.h"
#include "app/source/value_hover.h"
#include "app/widgets/breakpoint_dialog.h"
#include "app/widgets/look.h"
#include "app/widgets/search_control.h"
#include "app/widgets/value_actions.h"
#include "replay/model/symbols/function_label.h"

#include <QFileDialog>
#include <QFileInfo>
#include <QInputDialog>
#include <QLabel>
#include <QMenu>
#include <QPushButton>
#include <QRegularExpression>
#include <QShortcut>
#include <QSizePolicy>
#include <QStackedWidget>
#include <QTabWidget>
#include <QVBoxLayout>

namespace stopline::app {

using namespace replay;

namespace {

QLabel* notePage(QWidget* parent) {
    auto* label = new QLabel(parent);
    label->setAlignment(Qt::AlignCenter);
    label->setWordWrap(true);
    label->setTextFormat(Qt::RichText);
    label->setMargin(24);
    label->setAutoFillBackground(true);
    label->setBackgroundRole(QPalette::Base);
    return label;
}

} // namespace

SourceView::SourceView(Access session, Look* look, QWidget* parent)
    : QWidget(parent), m_look(look), m_session(session), m_stack(new QStackedWidget(this)),
      m_tabs(new QTabWidget(this)), m_notice(notePage(this)), m_find(new FindBar(this)),
      m_watch(new SourceWatch(m_session, this)), m_build(&look->frontEnd()->rememberSources(m_session)) {
    auto* layout = new QVBoxLayout(this);
    layout->setContentsMargins(0, 0, 0, 0);
    layout->setSpacing(0);
    layout->addWidget(m_stack, 1);
    layout->addWidget(m_find);
    auto* closeFind = new QShortcut(QKeySequence(Qt::Key_Escape), this, nullptr, nullptr, Qt::WidgetWithChildrenShortcut);
    connect(closeFind, &QShortcut::activated, m_find, &FindBar::close);
    m_tabs->setTabsClosable(true);
    m_tabs->setMovable(true);
    m_tabs->setDocumentMode(true);
    connect(m_tabs, &QTabWidget::tabCloseRequested, this, &SourceView::closeTab);
    m_tabs->setSizePolicy(QSizePolicy::Ignored,
                          QSizePolicy::Ignored); // no page may take room from other areas

    auto* missingPage = new QWidget(this);
    missingPage->setAutoFillBackground(true);
    missingPage->setBackgroundRole(QPalette::Base);
    m_missing = notePage(missingPage);
    auto* button = new QPushButton(tr("Locate the file…"), missingPage);
    connect(button, &QPushButton::clicked, this, [this] { locate(m_missingLocation); });
    auto* back = new QPushButton(tr("Back to the open files"), missingPage);
    connect(back, &QPushButton::clicked, this, [this] {
        m_stack->setCurrentWidget(m_tabs->count() > 0 ? static_cast<QWidget*>(m_tabs) : m_notice);
    });
    auto* missingLayout = new QVBoxLayout(missingPage);
    missingLayout->addStretch();
    missingLayout->addWidget(m_missing);
    missingLayout->addWidget(button, 0, Qt::AlignCenter);
    missingLayout->addWidget(back, 0, Qt::AlignCenter);
    missingLayout->addStretch();

    m_stack->addWidget(m_notice);
    m_stack->addWidget(m_tabs);
    m_stack->addWidget(missingPage);
    const auto searchShown = [this] {
        m_find->setEditor(currentEditor());
        emit frontChanged();
    };
    connect(m_tabs, &QTabWidget::currentChanged, this, searchShown);
    connect(m_stack, &QStackedWidget::currentChanged, this, searchShown);

    connect(look, &Look::executionAt, this, [this](const SourceLocation& location, bool innermost) {
        for (SourceEditor* editor : editors()) {
            editor->clearLines(SourceEditor::LineKind::Execution);
            editor->clearLines(SourceEditor::LineKind::Caller);
        }
        // After a change of thread or rank, the location arrives while the old stack is still shown.
        const mi::Frame frame = m_look->frames().value(m_look->frame());
        const bool framed = m_look->frame() >= 0 && !m_look->stale() &&
                            (frame.fullName == location.file || frame.file == location.file);
        if (SourceEditor* editor = framed ? editorFor(location.file, true) : nullptr) {
            m_watch->learn(m_look->rank(), editor->file(), frame.address);
            markOutdated();
        }
        const auto kind = innermost ? SourceEditor::LineKind::Execution : SourceEditor::LineKind::Caller;
        showLocation(location, kind, framed); // else what its module is will be known when the stack is there
    });
    connect(look, &Look::executionGone, this, [this] {
        for (SourceEditor* editor : editors()) {
            editor->clearLines(SourceEditor::LineKind::Execution);
            editor->clearLines(SourceEditor::LineKind::Caller);
            editor->clearLines(SourceEditor::LineKind::Call); // it could be taken for the rank's next place
        }
    });
    connect(look, &Look::callSourceWanted, this, [this](const SourceLocation& location) {
        showLocation(location, SourceEditor::LineKind::Call);
    });
    // The mark goes with its call: when another is selected, or the recording is replaced. What is wanted comes after.
    connect(look, &Look::callChanged, this, [this] {
        for (SourceEditor* editor : editors()) {
            editor->clearLines(SourceEditor::LineKind::Call);
        }
    });
    connect(m_session.events(), &SessionEvents::rankChanged, this, &SourceView::scheduleMarks);
    connect(m_session.events(), &SessionEvents::ranksChanged, this, &SourceView::scheduleMarks);
    connect(m_session.events(), &SessionEvents::focusChanged, this, &SourceView::scheduleMarks);
    connect(m_session.events(), &SessionEvents::breakpointsChanged, this, &SourceView::updateBreakpoints);
    connect(m_watch, &SourceWatch::changed, this, &SourceView::reload);
    connect(m_watch, &SourceWatch::programsChanged, this, &SourceView::markOutdated);
    connect(m_session.events(), &SessionEvents::timelineReplaced, this, &SourceView::forgetOutdated);
    connect(m_session.events(), &SessionEvents::focusChanged, this, &SourceView::markOutdated);
}

QVector<SourceEditor*> SourceView::editors() const {
    QVector<SourceEditor*> result;
    for (int i = 0; i < m_tabs->count(); ++i) {
        if (auto* editor = qobject_cast<SourceEditor*>(m_tabs->widget(i))) {
            result << editor;
        }
    }
    return result;
}

QString SourceView::textAt(const SourceLocation& location) {
    const SourceEditor* editor = editorFor(location.file, false);
    return editor != nullptr ? editor->text(location.line - 1) : QString();
}

int SourceView::openCount() const {
    return int(editors().size());
}

void SourceView::closeTab(int index) {
    if (auto* editor = qobject_cast<SourceEditor*>(m_tabs->widget(index))) {
        m_watch->unwatch(editor->file());
        if (editor == currentEditor()) {
            m_find->setEditor(nullptr);
        }
        m_tabs->removeTab(index); // those who follow the front must still find a whole editor
        delete editor;
    }
    m_stack->setCurrentWidget(m_tabs->count() > 0 ? static_cast<QWidget*>(m_tabs) : m_notice);
}

void SourceView::closeAll() {
    for (int index = m_tabs->count() - 1; index >= 0; --index) {
        closeTab(index);
    }
    m_stack->setCurrentWidget(m_notice);
}

void SourceView::setCorner(QWidget* widget) {
    m_tabs->setCornerWidget(widget);
}

void SourceView::editCurrentFile() {
    if (const SourceEditor* editor = currentEditor()) {
        openInEditor(editor->file(), editor->cursorLine(), this);
    } else {
        emit problem(tr("No source file is in front."), {});
    }
}

SourceEditor* SourceView::currentEditor() const {
    return m_stack->currentWidget() == m_tabs ? qobject_cast<SourceEditor*>(m_tabs->currentWidget())
                                              : nullptr;
}

bool SourceView::find() {
    if (currentEditor() == nullptr) {
        return false;
    }
    m_find->open();
    return true;
}

void SourceView::findAgain(bool forward) {
    m_find->again(forward);
}

void SourceView::showCursorLine() {
    if (SourceEditor* editor = currentEditor()) {
        editor->revealLine(editor->cursorLine());
    }
}

void SourceView::setSearchDirectories(const QStringList& directories) {
    m_finder.setSearchDirectories(directories);
}

void SourceView::setProgram(const QString& path) {
    m_watch->setProgram(path);
}

void SourceView::setNotice(const QString& html) {
    m_notice->setText(html);
}

SourceEditor* SourceView::editorFor(const QString& debugPath, bool open) {
    for (SourceEditor* editor : editors()) {
        if (sameSourceFile(editor->debugPath(), debugPath) || editor->file() == debugPath) {
            return editor;
        }
    }
    m_build->check(debugPath);
    const QString file = BuildSources::originalOf(m_finder.find(debugPath));
    if (!open || file.isEmpty()) {
        return nullptr;
    }
    auto* editor = new SourceEditor(debugPath, m_tabs);
    if (const QString wrong = editor->load(file); !wrong.isEmpty()) {
        emit problem(tr("%1 cannot be shown: %2.").arg(file, wrong), {});
        delete editor;
        return nullptr;
    }
    connectEditor(editor);
    const int index = m_tabs->addTab(editor, QFileInfo(file).fileName());
    m_tabs->setTabToolTip(index, file);
    m_watch->watch(file);
    markOutdated();
    updateBreakpoints();
    updateMarks();
    return editor;
}

void SourceView::goTo(const SourceLocation& location) {
    if (SourceEditor* editor = editorFor(location.file, true)) {
        openFile(editor->file(), location.line);
        if (location.line > 0) {
            editor->showLine(location.line, SourceEditor::LineKind::Call);
        }
        editor->setFocus();
    } else {
        showMissing(location);
    }
}

void SourceView::mapSources(const QString& from, const QString& to) {
    m_finder.map(from, to);
    if (m_stack->currentWidget() == m_missing->parentWidget()) {
        showLocation(m_missingLocation, SourceEditor::LineKind::Execution);
    }
}

void SourceView::connectEditor(SourceEditor* editor) {
    new ValueHover(m_session, m_look, editor);
    connect(editor, &SourceEditor::menuOpening, this, [this, editor](QMenu* menu, int line, const QString& expression) {
        const QString place = lineText({editor->debugPath(), line, {}, {}});
        const QVector<UserBreakpoint> here = breakpointsAt(editor, line);
        const auto edit = [this](const UserBreakpoint& b) { (new BreakpointDialog(m_session, b, this))->open(); };
        for (const UserBreakpoint& b : here) {
            menu->addAction(here.size() == 1 ? tr("Edit breakpoint…") : tr("Edit breakpoint %1…").arg(b.id), this,
                            [edit, b] { edit(b); });
        }
        menu->addAction(tr("Conditional breakpoint…"), this, [this, place, here, edit] {
            if (const auto stops = std::ranges::find(here, BreakpointKind::Line, &UserBreakpoint::kind); stops != here.end()) {
                edit(*stops);
            } else {
                emit breakpointDrafted(QStringLiteral("break %1 if CONDITION").arg(place));
            }
        });
        menu->addAction(tr("Logpoint…"), this,
                        [this, place] { emit breakpointDrafted(QStringLiteral("log %1 \"{EXPRESSION}\"").arg(place)); });
        const int printLine = lineForPrint(editor->text().split(u'\n'), line, expression);
        const QString print = expression + QStringLiteral(" at ") + lineText({editor->debugPath(), printLine, {}, {}});
        enableSearchControl(menu->addAction(tr("Add a print for the past…"), this,
                        [this, print] { emit m_look->viewWanted(QStringLiteral("print"), print); }));
        if (static const QRegularExpression kName(QStringLiteral(R"([A-Za-z_]\w*$)")); expression.contains(kName)) {
            menu->addAction(tr("Go to definition"), this,
                            [this, name = kName.match(expression).captured()] { emit definitionWanted(name); });
        }
        menu->addAction(tr("Open in editor"), this,
                        [this, editor, line] { openInEditor(editor->file(), line, this); });
        menu->addAction(tr("Use this loop for time steps"), this,
                        [this, place] { emit m_look->commandWanted(QStringLiteral("time-steps"), {place}); });
        if (RunOverlay& overlay = editor->overlay(); overlay.momentOf(line).isEmpty()) {
            if (!expression.isEmpty() && !overlay.stopLabelOf(line).isEmpty()) {
                menu->addSection(overlay.stopLabelOf(line));
            }
            addValueActions(*menu, m_session, *m_look, expression, wholeArrayOf(expression));
        } else {
            overlay.addIterationActions(*menu, line, expression);
        }
        enableSearchControl(menu->addAction(expression.isEmpty() ? tr("Past values at this line…") : tr("Plot its past values at this line"), this,
                        [this, print] { emit m_look->viewWanted(QStringLiteral("values"), print); }));
    });
    connect(editor, &SourceEditor::breakpointToggled, this,
            [this, editor](int line) { toggleBreakpoint(editor, line); });
    connect(editor, &SourceEditor::runToRequested, this, [this, editor](int line) {
        if (const QString why = m_session.control().whyNot(Verb::RunTo); !why.isEmpty()) {
            emit problem(tr("Cannot run to line %1.").arg(line), why);
            return;
        }
        emit m_look->commandWanted(QStringLiteral("runto"), {editor->debugPath() + u':' + QString::number(line)});
    });
}

void SourceView::showLocation(const SourceLocation& location, SourceEditor::LineKind kind, bool moduleKnown) {
    SourceEditor* editor = editorFor(location.file, true);
    if (editor == nullptr) {
        showMissing(location);
        return;
    }
    m_stack->setCurrentWidget(m_tabs);
    m_tabs->setCurrentWidget(editor);
    editor->showLine(location.line, kind);
    if (moduleKnown) {
        sayIfOutdated(editor);
    }
}

QString SourceView::openFile(const QString& path, int line) {
    const QFileInfo info(path);
    if (m_finder.find(info.absoluteFilePath()).isEmpty()) {
        return tr("%1 cannot be read.").arg(path);
    }
    SourceEditor* editor = editorFor(info.absoluteFilePath(), true);
    if (editor == nullptr) {
        return tr("%1 cannot be shown.").arg(path);
    }
    m_stack->setCurrentWidget(m_tabs);
    m_tabs->setCurrentWidget(editor);
    if (line > 0) {
        editor->setCursorPosition(line - 1, 0);
        editor->ensureLineVisible(qMin(line + 12, editor->lines() - 1));
        editor->ensureLineVisible(line - 1);
    }
    return {};
}

void SourceView::showMissing(const SourceLocation& location) {
    m_missingLocation = location;
    m_missing->setText(
        tr("<p><b>The source file is not where the debug information says.</b></p><p><code>%1</code>, line "
           "%2%3</p><p>Locate the file once, and Stopline also finds the files near it.</p>")
            .arg(location.file.toHtmlEscaped())
            .arg(location.line)
            .arg(location.function.isEmpty() ? QString()
                                             : tr(", in %1").arg(replay::functionLabel(location.function).toHtmlEscaped())));
    m_stack->setCurrentIndex(2);
}

void SourceView::locate(const SourceLocation& location) {
    auto* dialog = new QFileDialog(this, tr("Locate %1").arg(QFileInfo(location.file).fileName()));
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setFileMode(QFileDialog::ExistingFile);
    dialog->setNameFilters({QFileInfo(location.file).fileName(), tr("All files (*)")});
    connect(dialog, &QFileDialog::fileSelected, this, [this, location](const QString& file) {
        m_finder.learn(location.file, file);
        showLocation(location, SourceEditor::LineKind::Execution);
    });
    dialog->open();
}

void SourceView::toggleBreakpointAtCursor() {
    if (SourceEditor* editor = currentEditor()) {
        toggleBreakpoint(editor, editor->cursorLine());
    }
}

void SourceView::askForDefinition() {
    if (const SourceEditor* editor = currentEditor()) {
        int line = 0;
        int index = 0;
        editor->getCursorPosition(&line, &index);
        emit definitionWanted(editor->wordAtLineIndex(line, index));
    }
}

bool SourceView::askForLine() {
    SourceEditor* editor = currentEditor();
    if (editor == nullptr) {
        return false;
    }
    auto* dialog = new QInputDialog(this);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setWindowTitle(tr("Go to line"));
    dialog->setLabelText(tr("Line (1 to %1):").arg(editor->lines()));
    dialog->setInputMode(QInputDialog::IntInput);
    dialog->setIntRange(1, editor->lines());
    dialog->setIntValue(editor->cursorLine());
    connect(dialog, &QInputDialog::intValueSelected, editor,
            [this, editor](int line) { goTo({editor->debugPath(), line, {}, {}}); });
    dialog->open();
    return true;
}

void SourceView::runToCursor() {
    if (SourceEditor* editor = currentEditor()) {
        emit editor->runToRequested(editor->cursorLine());
    }
}

} // namespace stopline::app
