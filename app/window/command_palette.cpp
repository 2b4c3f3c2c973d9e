#include "app/window/command_palette.h"

#include "app/dispatch/completion.h"
#include "app/panels/frames/variables_dock.h"
#include "app/panels/frames/variables_model.h"
#include "app/panels/status/message_bar.h"
#include "app/widgets/actions.h"
#include "app/widgets/failure_sentence.h"
#include "app/widgets/look.h"
#include "app/widgets/theme.h"
#include "app/window/main_window.h"

#include <QApplication>
#include <QDockWidget>
#include <QHeaderView>
#include <QKeyEvent>
#include <QMenuBar>
#include <QRegularExpression>
#include <QStatusBar>
#include <QVBoxLayout>

namespace stopline::app {

using namespace Qt::StringLiterals;

CommandPalette::CommandPalette(MainWindow* window)
    : QFrame(window), m_window(window), m_link(window, {}),
      m_dispatcher(window->session(), commandsWithWindow(),
                   {.interactive = true,
                    .keepsStopAtStart = true,
                    .warn =
                        [window](const QString& text) {
                            window->messageBar()->show(replay::Severity::Warning, text, {});
                        },
                    .window = &m_link,
                    .frontEnd = window->look()->frontEnd()}) {
    setFrameStyle(QFrame::Box | QFrame::Plain);
    setAutoFillBackground(true);
    setAccessibleName(tr("Command palette"));
    m_entry->setPlaceholderText(tr("Search the commands, or type one: break solver.c:20, print n, array u"));
    m_entry->installEventFilter(this);
    m_list->setModel(m_rows);
    m_list->setHeaderHidden(true);
    m_list->setNote(tr("No command matches."));
    m_list->setFocusPolicy(Qt::NoFocus);
    m_list->setEditTriggers(QAbstractItemView::NoEditTriggers);
    m_list->header()->setStretchLastSection(false);
    m_list->header()->resizeSection(0, fontMetrics().averageCharWidth() * 38);
    m_list->header()->setSectionResizeMode(1, QHeaderView::Stretch);
    m_list->header()->setSectionResizeMode(2, QHeaderView::ResizeToContents);
    m_reply->setReadOnly(true);
    m_reply->setFont(fixedFont());
    m_reply->setFrameShape(QFrame::NoFrame);
    m_reply->setMaximumBlockCount(10'000);
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(6, 6, 6, 6);
    column->addWidget(m_entry);
    column->addWidget(m_list);
    column->addWidget(m_reply);
    hide();

    connect(m_entry, &QLineEdit::textChanged, this, &CommandPalette::search);
    connect(m_entry, &QLineEdit::returnPressed, this, &CommandPalette::choose);
    connect(m_list, &QTreeView::clicked, this, &CommandPalette::choose);
    // Buttons take no keyboard focus.
    connect(window->actions(), &Actions::commandGiven, this, &CommandPalette::dismiss);
    connect(qApp, &QApplication::focusChanged, this, [this](const QWidget*, const QWidget* now) {
        if (now != nullptr && now->window() == m_window && !isAncestorOf(now)) {
            hide();
        }
    });
}

void CommandPalette::open() {
    if (isHidden()) {
        m_focusBefore = m_window->focusWidget();
    }
    const int wide = std::min(fontMetrics().averageCharWidth() * 130, m_window->width());
    setGeometry((m_window->width() - wide) / 2, m_window->centralWidget()->y(), wide,
                fontMetrics().height() * 22);
    std::ignore = m_window->sourceIndex(); // it reads the functions for complete()
    search();
    show();
    raise();
    m_entry->setFocus();
    m_entry->selectAll(); // Enter repeats the last command, and typing replaces it
}

void CommandPalette::dismiss() {
    if (isVisible() && m_focusBefore) {
        m_focusBefore->setFocus();
    }
    hide();
}

void CommandPalette::search() {
    m_entries = paletteEntries(m_entry->text(), m_window->menuBar()->actions(), m_window->actions()->all(),
                               m_dispatcher);
    m_rows->setRowCount(0);
    for (const PaletteEntry& entry : std::as_const(m_entries)) {
        const QList row{new QStandardItem(entry.name), new QStandardItem(entry.help),
                        new QStandardItem(entry.key)};
        for (QStandardItem* cell : row) {
            cell->setToolTip(Qt::convertFromPlainText(entry.help, Qt::WhiteSpaceNormal));
            if (!entry.available) {
                cell->setForeground(palette().placeholderText());
            }
        }
        if (!entry.action) {
            row.first()->setFont(fixedFont());
        }
        m_rows->appendRow(row);
    }
    m_list->setCurrentIndex(m_rows->index(0, 0));
    m_reply->hide();
    m_list->show();
}

void CommandPalette::choose() {
    if (!m_list->currentIndex().isValid()) {
        return;
    }
    const PaletteEntry entry = m_entries.at(m_list->currentIndex().row());
    if (entry.incomplete) {
        m_entry->setText(entry.line + u' ');
    } else if (!entry.line.isEmpty()) {
        run(entry.line);
    } else if (const auto* dock =
                   entry.action ? qobject_cast<QDockWidget*>(entry.action->parent()) : nullptr) {
        dismiss();
        m_link.showPanel(dock->objectName(), {},
                         {}); // its action would close a panel that lies behind another
    } else if (entry.action && entry.action->isEnabled()) {
        dismiss();
        entry.action->trigger();
    } else if (entry.action) {
        showReply({entry.action->statusTip()});
    }
}

QStringList CommandPalette::knownWords(ArgumentKind kind) const {
    QStringList words;
    if (kind == arg::Location || kind == arg::FileLine) {
        for (const replay::SourceLocation& entry : m_window->sourceIndex()->entries()) {
            words << (entry.known() ? entry.function.section(u'(', 0, 0) : entry.file.section(u'/', -1));
        }
    } else if (kind == arg::Expression) {
        words = m_window->variables()->model()->variableNames();
    }
    return words;
}

void CommandPalette::complete() {
    static const QRegularExpression kLastWord(uR"((?<=^|[\s(\[,+*/=<>!&|])[^\s(\[,+*/=<>!&|]*$)"_s);
    const QString text = m_entry->text();
    const QString start = kLastWord.match(text).captured();
    const QString before = text.chopped(start.size());
    QStringList words = completeLine(m_dispatcher.registry(), before.left(before.lastIndexOf(u' ') + 1),
                                     [this](ArgumentKind kind) { return knownWords(kind); });
    words.removeIf([&start](const QString& word) { return !word.startsWith(start); });
    words.sort();
    words.removeDuplicates();
    if (words.isEmpty()) {
        return;
    }
    const auto common =
        std::ranges::mismatch(words.constFirst(), words.constLast()).in1 - words.constFirst().begin();
    m_entry->setText(before + words.constFirst().left(common));
    if (words.size() > 1) {
        showReply(words);
    }
}

void CommandPalette::run(const QString& text) {
    m_running.reset(); // one that still waits has been overtaken
    m_entry->selectAll();
    const Result<ScriptLine> line = m_dispatcher.parse(text);
    if (!line) {
        showReply({line.error().text});
        return;
    }
    m_window->messageBar()->clear();
    showReply({tr("Running… Esc closes the palette and lets the command finish.")});
    m_running = std::make_unique<Invocation>(m_dispatcher, line.value());
    const Invocation* invocation = m_running.get();
    connect(invocation, &Invocation::progressed, this,
            [this](const QString& progress) { m_reply->setPlainText(progress); });
    connect(invocation, &Invocation::finished, this,
            [this, invocation, name = line.value().name] { finish(name, invocation->reply()); });
    m_running->start();
}

void CommandPalette::finish(const QString& name, const Reply& reply) {
    const QString error = reply.error ? failureSentence(name, reply.error->text) : QString();
    if (reply.exitCode) {
        dismiss();
        QMetaObject::invokeMethod(m_window, &QWidget::close, Qt::QueuedConnection);
    } else if (m_reply->isVisible() && reply.text.isEmpty() && !reply.error) {
        dismiss();
    } else if (m_reply->isVisible()) {
        showReply(reply.error ? reply.text + QStringList(error) : reply.text);
    } else if (reply.error) { // the user has gone on meanwhile
        m_window->messageBar()->show(replay::Severity::Warning, error, {});
    } else {
        m_window->statusBar()->showMessage(reply.text.value(0));
    }
}

void CommandPalette::showReply(const QStringList& lines) {
    m_reply->setPlainText(lines.join(u'\n'));
    m_list->hide();
    m_reply->show();
}

void CommandPalette::keyPressEvent(QKeyEvent* event) {
    if (event->key() == Qt::Key_Escape) {
        dismiss();
    }
}

bool CommandPalette::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() == QEvent::KeyPress && dynamic_cast<QKeyEvent&>(*event).key() == Qt::Key_Tab) {
        complete();
        return true;
    }
    constexpr std::array kListKeys{Qt::Key_Up, Qt::Key_Down, Qt::Key_PageUp, Qt::Key_PageDown};
    if (event->type() == QEvent::KeyPress &&
        std::ranges::count(kListKeys, dynamic_cast<QKeyEvent&>(*event).key()) != 0) {
        QCoreApplication::sendEvent(m_list->isHidden() ? static_cast<QWidget*>(m_reply) : m_list, event);
        return true;
    }
    return QFrame::eventFilter(watched, event);
}

} // namespace stopline::app
