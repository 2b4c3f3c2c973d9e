#include "app/source/quick_open.h"

#include "gdbmi/source/source_file.h"
#include "replay/model/symbols/function_label.h"

#include <QBoxLayout>
#include <QFileInfo>
#include <QHeaderView>
#include <QKeyEvent>
#include <QRegularExpression>
#include <QTreeView>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

QuickOpen::QuickOpen(std::shared_ptr<const SourceIndex> index, QWidget* parent)
    : QDialog(parent), m_index(std::move(index)) {
    setAttribute(Qt::WA_DeleteOnClose);
    setWindowTitle(tr("Go to file or function"));
    m_entry->setPlaceholderText(tr("File, FILE:LINE or function"));
    m_view->setModel(&m_rows);
    m_view->setHeaderHidden(true);
    m_view->setFocusPolicy(Qt::NoFocus);
    m_view->setEditTriggers(QAbstractItemView::NoEditTriggers);
    m_view->header()->setSectionResizeMode(QHeaderView::Stretch);
    auto* column = new QVBoxLayout(this);
    column->addWidget(m_entry);
    column->addWidget(m_view);
    resize(fontMetrics().averageCharWidth() * 100, fontMetrics().height() * 22);
    connect(m_index.get(), &SourceIndex::finished, this, &QuickOpen::search);
    connect(m_entry, &QLineEdit::textChanged, this, &QuickOpen::search);
    connect(m_entry, &QLineEdit::returnPressed, this, &QuickOpen::choose);
    connect(m_view, &QTreeView::clicked, this, &QuickOpen::choose);
    search();
}

void QuickOpen::findDefinition(const QString& name) {
    m_entry->setText(name);
    connect(m_index.get(), &SourceIndex::finished, this, [this, name] { chooseOnlyDefinition(name); });
    open();
    if (m_index->done()) {
        chooseOnlyDefinition(name);
    }
}

void QuickOpen::chooseOnlyDefinition(const QString& name) {
    const auto hasName = [&name](const SourceLocation& entry) {
        const bool isFortran = source::isFortranFile(entry.file.toStdString());
        const QString last = replay::functionLabel(entry.function).section(u'(', 0, 0).section(u"::"_s, -1);
        return entry.known() && last.compare(name, isFortran ? Qt::CaseInsensitive : Qt::CaseSensitive) == 0;
    };
    if (m_entry->text() == name && std::ranges::count_if(m_matches, hasName) == 1) {
        m_view->setCurrentIndex(
            m_rows.index(int(std::ranges::find_if(m_matches, hasName) - m_matches.begin()), 0));
        choose();
    }
}

void QuickOpen::search() {
    static const QRegularExpression lineSuffix(u":\\d*$"_s);
    const QString pattern = m_entry->text().trimmed().remove(lineSuffix);
    m_matches = matchSources(m_index->entries() + m_index->bindings(), pattern).mid(0, 200);
    m_rows.setRowCount(0);
    for (const SourceLocation& match : std::as_const(m_matches)) {
        const QFileInfo file(match.file);
        m_rows.appendRow(
            {new QStandardItem(match.known() ? replay::functionLabel(match.function) : file.fileName()),
             new QStandardItem(match.known() ? lineText(match) : file.path())});
        if (match.known()) {
            m_rows.item(m_rows.rowCount() - 1)
                ->setToolTip(u"<p>%1</p>"_s.arg(match.function.toHtmlEscaped()));
        }
    }
    m_view->setCurrentIndex(m_rows.index(0, 0));
    if (!m_index->done()) {
        m_view->setNote(tr("Reading the program's symbols…"));
    } else if (!m_index->problem().isEmpty()) {
        m_view->setNote(tr("Some files are not listed: %1").arg(m_index->problem()));
    } else if (m_index->entries().isEmpty()) {
        m_view->setNote(tr("The program has no debug information. Compile it with -g."));
    } else {
        m_view->setNote(tr("Nothing matches."));
    }
}

void QuickOpen::choose() {
    if (!m_view->currentIndex().isValid()) {
        return;
    }
    SourceLocation location = m_matches.at(m_view->currentIndex().row());
    if (!location.known()) {
        location.line = m_entry->text().section(u':', 1).toInt();
    }
    accept();
    emit chosen(location);
}

void QuickOpen::keyPressEvent(QKeyEvent* event) {
    if (event->key() != Qt::Key_Down && event->key() != Qt::Key_Up) {
        QDialog::keyPressEvent(event);
        return;
    }
    const int by = event->key() == Qt::Key_Down ? 1 : -1;
    if (const QModelIndex next = m_rows.index(m_view->currentIndex().row() + by, 0); next.isValid()) {
        m_view->setCurrentIndex(next);
    }
}

} // namespace stopline::app
