#include "app/panels/output/output_dock.h"

#include "app/panels/output/future_output.h"
#include "app/script/text.h"
#include "app/widgets/search_control.h"
#include "app/widgets/theme.h"
#include "replay/model/describe/words.h"

#include <QEvent>
#include <QHBoxLayout>
#include <QLineEdit>
#include <QMenu>
#include <QMouseEvent>
#include <QPlainTextEdit>
#include <QScrollBar>
#include <QTextBlock>
#include <QTextCharFormat>
#include <QTextCursor>
#include <QTextEdit>
#include <QTimer>
#include <QToolTip>
#include <QVBoxLayout>

namespace stopline::app {

OutputDock::OutputDock(Access session, QWidget* parent)
    : QDockWidget(tr("Output"), parent), m_session(session), m_log(new OutputLog(this)),
      m_view(new QPlainTextEdit(this)), m_ranks(new QLineEdit(this)), m_text(new QLineEdit(this)),
      m_stdout(new QAction(tr("Show stdout"), this)), m_stderr(new QAction(tr("Show stderr"), this)),
      m_input(new QLineEdit(this)) {
    setObjectName(QStringLiteral("output"));
    m_view->setReadOnly(true);
    m_view->setFont(fixedFont());
    m_view->setLineWrapMode(QPlainTextEdit::NoWrap);
    m_view->setMaximumBlockCount(OutputLog::kMostLines);
    m_view->setFrameShape(QFrame::NoFrame);
    m_view->setPlaceholderText(tr("Program output appears here, prefixed with the rank: [2] hello"));
    m_view->setToolTip(tr("Click a line to take its rank to where it was printed. Drag to select text."));
    m_view->viewport()->installEventFilter(this);
    m_view->setContextMenuPolicy(Qt::CustomContextMenu);
    connect(m_view, &QWidget::customContextMenuRequested, this, [this](const QPoint& point) {
        QMenu* menu = m_view->createStandardContextMenu();
        menu->setAttribute(Qt::WA_DeleteOnClose);
        const int number = m_view->cursorForPosition(point).block().userState();
        enableSearchControl(menu->addAction(tr("Go to where this was printed"), this, [this, number] { goToLine(number); }), number >= 0);
        menu->addSeparator();
        menu->addActions({m_stdout, m_stderr});
        menu->popup(m_view->viewport()->mapToGlobal(point));
    });
    m_ranks->setPlaceholderText(tr("all ranks, or 0-3,7"));
    m_ranks->setClearButtonEnabled(true);
    m_ranks->setMaximumWidth(150);
    m_text->setPlaceholderText(tr("only lines with…"));
    m_text->setClearButtonEnabled(true);
    m_text->setObjectName(QStringLiteral("outputText"));
    for (QAction* stream : {m_stdout, m_stderr}) {
        stream->setCheckable(true);
        stream->setChecked(true);
        connect(stream, &QAction::toggled, this, &OutputDock::rebuild);
    }
    m_input->setPlaceholderText(tr("input for rank 0"));

    auto* bar = new QHBoxLayout;
    bar->setContentsMargins(6, 2, 6, 2);
    bar->setSpacing(6);
    bar->addWidget(m_ranks);
    bar->addWidget(m_text, 1);
    bar->addWidget(m_input, 1);
    auto* body = new QWidget(this);
    auto* layout = new QVBoxLayout(body);
    layout->setContentsMargins(0, 0, 0, 0);
    layout->setSpacing(0);
    layout->addWidget(m_view, 1);
    layout->addLayout(bar);
    setWidget(body);

    connect(m_ranks, &QLineEdit::textChanged, this, &OutputDock::readFilter);
    connect(m_text, &QLineEdit::textChanged, this, &OutputDock::rebuild);
    followPlaces();
    connect(m_input, &QLineEdit::returnPressed, this, [this] {
        m_session.job().writeInput(m_input->text().toUtf8() + '\n');
        m_input->clear();
    });
    connect(m_log, &OutputLog::linesAdded, this, &OutputDock::append);
    connect(m_log, &OutputLog::cleared, m_view, &QPlainTextEdit::clear);
    connect(session.events(), &replay::SessionEvents::outputAdded, m_log, &OutputLog::add);
    connect(session.events(), &replay::SessionEvents::outputCleared, m_log, &OutputLog::clear);
    connect(session.events(), &replay::SessionEvents::jobEnded, this, [this] {
        for (const OutputLine& line : m_log->unfinished()) {
            if (matches(line)) {
                appendLine(line);
            }
        }
    });
}

void OutputDock::followPlaces() {
    m_future = std::make_shared<FutureOutput>(m_session, *m_log, [this] { showBorder(); });
    connect(m_log, &OutputLog::linesAdded, this, [this] { m_future->noteArrivals(); });
    connect(m_log, &OutputLog::cleared, this, [this] { m_future->clear(); });
    auto* due = new QTimer(this);
    due->setSingleShot(true);
    due->callOnTimeout(this, [this] {
        if (!visibleRegion().isEmpty()) {
            m_future->update();
        }
    });
    connect(this, &QDockWidget::visibilityChanged, due, qOverload<>(&QTimer::start));
    for (const auto signal : {&replay::SessionEvents::stopped, &replay::SessionEvents::operationChanged}) {
        connect(m_session.events(), signal, due, qOverload<>(&QTimer::start));
    }
    // The range also changes without new lines, as when the horizontal scroll bar appears.
    QScrollBar* bar = m_view->verticalScrollBar();
    connect(
        bar, &QScrollBar::rangeChanged, this,
        [this, bar] {
            if (m_follows) {
                bar->setValue(bar->maximum());
            }
            dim();
        },
        Qt::QueuedConnection);
    connect(bar, &QScrollBar::valueChanged, this, [this, bar](int value) {
        m_follows = value == bar->maximum();
        dim();
    });
}

void OutputDock::dim() {
    QList<QTextEdit::ExtraSelection> dimmed;
    QTextCharFormat faint;
    faint.setForeground(accent(Accent::Muted, isDark(palette())));
    QTextBlock block = m_view->document()->findBlockByNumber(m_view->verticalScrollBar()->value());
    for (int rows = m_view->height() / m_view->fontMetrics().height() + 2; block.isValid() && rows > 0;
         --rows, block = block.next()) {
        if (m_future->isAhead(block.userState() - m_log->dropped())) {
            QTextCursor line(block);
            line.movePosition(QTextCursor::EndOfBlock, QTextCursor::KeepAnchor);
            dimmed.append({line, faint});
        }
    }
    m_view->setExtraSelections(dimmed);
}

void OutputDock::showBorder() {
    QTextBlock block = m_view->document()->begin();
    while (block.isValid() && !m_future->isAhead(block.userState() - m_log->dropped())) {
        block = block.next();
    }
    QScrollBar* bar = m_view->verticalScrollBar();
    if (!block.isValid() && !m_view->extraSelections().isEmpty()) { // back in the present
        bar->setValue(bar->maximum());
    } else if (const int row = block.blockNumber() - bar->value();
               block.isValid() && (row < 1 || row >= bar->pageStep())) {
        bar->setValue(block.blockNumber() - bar->pageStep() / 2);
    }
    dim();
}

QString OutputDock::shownText() const {
    return m_view->toPlainText();
}

void OutputDock::setFilter(const QString& ranks, const QString& text) {
    m_ranks->setText(ranks);
    m_text->setText(text);
}

void OutputDock::readFilter() {
    const QString text = m_ranks->text().trimmed();
    m_wanted.reset();
    QPalette colours; // only what differs, so that the rest follows the window's colours
    if (!text.isEmpty() && text != QLatin1StringView("all")) {
        if (const auto ranks = parseRankSet(text)) {
            m_wanted = QSet<int>(ranks->begin(), ranks->end());
        } else {
            colours.setColor(QPalette::Text, accent(Accent::Red, isDark(palette())));
        }
    }
    m_ranks->setPalette(colours);
    rebuild();
}

bool OutputDock::matches(const OutputLine& line) const {
    return (!m_wanted || m_wanted->contains(line.rank.value())) &&
           (line.stream == 2 ? m_stderr->isChecked() : m_stdout->isChecked()) &&
           (m_text->text().isEmpty() || line.text.contains(m_text->text(), Qt::CaseInsensitive));
}

void OutputDock::appendLine(const OutputLine& line, int number) {
    const bool dark = isDark(palette());
    QTextCursor cursor(m_view->document());
    cursor.movePosition(QTextCursor::End);
    if (!m_view->document()->isEmpty()) {
        cursor.insertBlock();
    }
    QTextCharFormat tag;
    tag.setForeground(line.rank.value() < 0 ? accent(Accent::Muted, dark) : accent(Accent::Blue, dark));
    QTextCharFormat body;
    body.setForeground(line.stream == 2 ? accent(Accent::Red, dark) : palette().color(QPalette::Text));
    const QString who =
        line.rank.value() < 0 ? tr("[launcher] ") : QStringLiteral("[%1] ").arg(rankText(line.rank));
    cursor.block().setUserState(number);
    cursor.insertText(who, tag);
    cursor.insertText(line.text, body);
}

void OutputDock::append(int from) {
    QScrollBar* bar = m_view->verticalScrollBar();
    const bool follow = m_follows;
    m_view->setUpdatesEnabled(false);
    const auto& lines = m_log->lines();
    for (qsizetype i = from; i < lines.size(); ++i) {
        if (matches(lines.at(i))) {
            appendLine(lines.at(i), int(m_log->dropped() + i));
        }
    }
    m_view->setUpdatesEnabled(true);
    if (follow) {
        bar->setValue(bar->maximum());
    }
}

void OutputDock::rebuild() {
    m_view->clear();
    append(0);
    m_view->verticalScrollBar()->setValue(m_view->verticalScrollBar()->maximum());
    dim();
}

/// A stray click must not pause or re-execute a job. The context menu does that.
bool OutputDock::eventFilter(QObject* watched, QEvent* event) {
    const auto* click = event->type() == QEvent::MouseButtonRelease ? static_cast<QMouseEvent*>(event) : nullptr;
    if (click != nullptr && click->button() == Qt::LeftButton && !m_view->textCursor().hasSelection()) {
        QTextCursor end = m_view->cursorForPosition(click->pos());
        end.movePosition(QTextCursor::EndOfBlock);
        const QPoint corner = m_view->cursorRect(end).bottomRight();
        const bool onText = click->pos().x() <= corner.x() && click->pos().y() <= corner.y();
        if (onText && (m_session.ranks().anyoneLives() ? m_session.ranks().allStopped() : m_session.ranks().retired())) {
            goToLine(end.block().userState());
        } else if (onText) {
            QToolTip::showText(click->globalPosition().toPoint(), tr("The job is not stopped. Use the context menu to go to this line anyway."), m_view);
        }
    }
    return QDockWidget::eventFilter(watched, event);
}

void OutputDock::goToLine(int number) {
    if (const Status begun = m_session.searches().searching() ? Unit{} : m_session.searches().goToOutput(number); !begun) {
        m_session.notices().say(replay::Severity::Warning, tr("Cannot go to that output: %1.").arg(begun.error().text));
    }
}

void OutputDock::changeEvent(QEvent* event) {
    QDockWidget::changeEvent(event);
    if (event->type() == QEvent::PaletteChange) {
        readFilter(); // its colours, and those of the lines
    }
}

} // namespace stopline::app
