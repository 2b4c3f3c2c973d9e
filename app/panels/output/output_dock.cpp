#include "app/panels/output/output_dock.h"

#include "app/script/text.h"
#include "app/widgets/theme.h"
#include "replay/describe/words.h"

#include <QCheckBox>
#include <QEvent>
#include <QHBoxLayout>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QMouseEvent>
#include <QPlainTextEdit>
#include <QScrollBar>
#include <QTextBlock>
#include <QTextCursor>
#include <QToolTip>
#include <QVBoxLayout>

namespace stopline::app {

OutputDock::OutputDock(Access session, QWidget* parent)
    : QDockWidget(tr("Output"), parent), m_session(session), m_log(new OutputLog(this)),
      m_view(new QPlainTextEdit(this)), m_ranks(new QLineEdit(this)), m_text(new QLineEdit(this)),
      m_stdout(new QCheckBox(tr("stdout"), this)), m_stderr(new QCheckBox(tr("stderr"), this)),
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
        menu->addAction(tr("Go to where this was printed"), this, [this, number] { goToLine(number); })->setEnabled(number >= 0);
        menu->popup(m_view->viewport()->mapToGlobal(point));
    });
    m_ranks->setPlaceholderText(tr("all ranks, or 0-3,7"));
    m_ranks->setClearButtonEnabled(true);
    m_ranks->setMaximumWidth(150);
    m_text->setPlaceholderText(tr("only lines with…"));
    m_text->setClearButtonEnabled(true);
    m_text->setObjectName(QStringLiteral("outputText"));
    m_stdout->setChecked(true);
    m_stderr->setChecked(true);
    m_input->setPlaceholderText(tr("Standard input of rank 0. Press Enter to send the line."));

    auto* bar = new QHBoxLayout;
    bar->setContentsMargins(6, 2, 6, 2);
    bar->setSpacing(6);
    bar->addWidget(new QLabel(tr("Ranks"), this));
    bar->addWidget(m_ranks);
    bar->addWidget(m_text, 1);
    bar->addWidget(m_stdout);
    bar->addWidget(m_stderr);
    auto* body = new QWidget(this);
    auto* layout = new QVBoxLayout(body);
    layout->setContentsMargins(0, 0, 0, 0);
    layout->setSpacing(0);
    layout->addLayout(bar);
    layout->addWidget(m_view, 1);
    layout->addWidget(m_input);
    setWidget(body);

    connect(m_ranks, &QLineEdit::textChanged, this, &OutputDock::readFilter);
    connect(m_text, &QLineEdit::textChanged, this, &OutputDock::rebuild);
    connect(m_stdout, &QCheckBox::toggled, this, &OutputDock::rebuild);
    connect(m_stderr, &QCheckBox::toggled, this, &OutputDock::rebuild);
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
    const bool follow = bar->value() == bar->maximum();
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
