#include "app/window/guide_search.h"

#include <QKeyEvent>
#include <QLabel>
#include <QLineEdit>
#include <QListWidget>
#include <QScrollBar>
#include <QShortcut>
#include <QTextBrowser>
#include <QVBoxLayout>

namespace stopline::app {

namespace {

/// One letter matches every section.
constexpr qsizetype kShortestGuideQuery = 2;
/// With black text, it suits both the light and the dark style.
constexpr QRgb kGuideMatchColour = 0xffe066;

} // namespace

GuideSearch::GuideSearch(QWidget* contents, QTextBrowser* view, std::function<GuideIndex()> makeIndex,
                         QWidget* parent)
    : QWidget(parent), m_contents(contents), m_view(view), m_field(new QLineEdit(this)),
      m_count(new QLabel(this)), m_results(new QListWidget(this)), m_makeIndex(std::move(makeIndex)) {
    m_field->setPlaceholderText(tr("Search the guide"));
    m_field->setAccessibleName(m_field->placeholderText());
    m_field->setToolTip(tr("Find sections with all these words (Ctrl+F). Enter shows the next one."));
    m_field->setClearButtonEnabled(true);
    m_field->installEventFilter(this);
    m_count->setWordWrap(true);
    m_count->setIndent(4);
    m_results->setObjectName(QStringLiteral("guideResults"));
    m_results->setAccessibleName(tr("Search results"));
    m_results->setHorizontalScrollBarPolicy(Qt::ScrollBarAlwaysOff);
    m_results->setAlternatingRowColors(true);
    m_results->setWordWrap(true);
    setFocusProxy(m_field);

    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(4, 4, 0, 4);
    for (QWidget* widget : std::initializer_list<QWidget*>{m_field, m_count, m_contents, m_results}) {
        column->addWidget(widget);
    }
    connect(m_field, &QLineEdit::textChanged, this, &GuideSearch::search);
    connect(m_results, &QListWidget::currentRowChanged, this, &GuideSearch::showMatch);
    // A link may have led away from the current result.
    connect(m_results, &QListWidget::clicked, this,
            [this](const QModelIndex& index) { showMatch(index.row()); });
    connect(m_view, &QTextBrowser::sourceChanged, this, &GuideSearch::highlightWords);
    connect(new QShortcut(QKeySequence::Find, this), &QShortcut::activated, this, [this] {
        m_field->setFocus(Qt::ShortcutFocusReason);
        m_field->selectAll();
    });
    search();
}

bool GuideSearch::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() != QEvent::KeyPress || m_field->text().isEmpty()) {
        return QWidget::eventFilter(watched, event);
    }
    const auto* press = static_cast<QKeyEvent*>(event);
    if (press->key() == Qt::Key_Escape) { // otherwise it closes the guide
        m_field->clear();
        return true;
    }
    const bool enter = press->key() == Qt::Key_Return || press->key() == Qt::Key_Enter;
    const bool back = press->key() == Qt::Key_Up || (enter && press->modifiers().testFlag(Qt::ShiftModifier));
    const int count = m_results->count();
    if (count == 0 || !(enter || back || press->key() == Qt::Key_Down)) {
        return false;
    }
    m_results->setCurrentRow((m_results->currentRow() + (back ? count - 1 : 1)) % count);
    return true;
}

void GuideSearch::search() {
    const QString query = m_field->text().simplified();
    const bool active = query.size() >= kShortestGuideQuery;
    if (active && !m_index) {
        m_index = m_makeIndex();
    }
    m_results->clear();
    m_matches = active ? m_index->find(query) : QList<GuideMatch>();
    for (const GuideMatch& match : std::as_const(m_matches)) {
        m_results->addItem(match.heading == match.pageTitle
                               ? match.heading
                               : tr("%1 › %2").arg(match.pageTitle, match.heading));
    }
    if (m_matches.isEmpty()) {
        m_count->setText(tr("No section has all these words."));
    } else if (m_matches.size() == 1) {
        m_count->setText(tr("1 section"));
    } else {
        m_count->setText(tr("%1 sections").arg(m_matches.size()));
    }
    m_contents->setVisible(!active);
    m_count->setVisible(active);
    m_results->setVisible(active);
    m_results->setCurrentRow(0);
    highlightWords();
}

void GuideSearch::showMatch(int row) {
    if (row < 0) {
        return;
    }
    const GuideMatch& match = m_matches.at(row);
    if (m_view->source() != match.page) {
        m_view->setSource(match.page);
    }
    QTextCursor cursor(m_view->document());
    cursor.setPosition(match.position);
    m_view->setTextCursor(cursor);
    // Asking for the size completes the layout, and with it the range of the scroll bar.
    QScrollBar* bar = m_view->verticalScrollBar();
    bar->setMaximum(qRound(m_view->document()->size().height()) - m_view->viewport()->height());
    bar->setValue(bar->value() + m_view->cursorRect().top() - m_view->viewport()->height() / 4);
}

void GuideSearch::highlightWords() {
    QTextCharFormat format;
    format.setBackground(QColor(kGuideMatchColour));
    format.setForeground(Qt::black);
    QList<QTextEdit::ExtraSelection> selections;
    const QStringList words = m_matches.isEmpty() ? QStringList() : m_field->text().simplified().split(u' ');
    for (const QString& word : words) {
        const QTextDocument* document = m_view->document();
        for (QTextCursor found = document->find(word); !found.isNull(); found = document->find(word, found)) {
            selections.append({found, format});
        }
    }
    m_view->setExtraSelections(selections);
}

} // namespace stopline::app
