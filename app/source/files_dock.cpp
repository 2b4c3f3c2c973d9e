#include "app/source/files_dock.h"

#include "replay/model/symbols/function_label.h"

#include <QDir>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr int kFileRole = Qt::UserRole;
constexpr int kLineRole = Qt::UserRole + 1;

/// A folder whose only entry is a folder shares its row.
void joinLoneFolders(QStandardItem* folder) {
    const auto isFolder = [](const QStandardItem* item) { return item->data(kFileRole).isNull(); };
    for (int row = 0; row < folder->rowCount(); ++row) {
        QStandardItem* item = folder->child(row);
        while (isFolder(item) && item->rowCount() == 1 && isFolder(item->child(0))) {
            QStandardItem* inner = item->takeRow(0).first();
            inner->setText(item->text() + inner->text());
            folder->setChild(row, inner);
            item = inner;
        }
        joinLoneFolders(item);
    }
}

} // namespace

FilesDock::FilesDock(IndexSource source, QWidget* parent)
    : QDockWidget(tr("Files"), parent), m_source(std::move(source)) {
    setObjectName(u"files"_s);
    setWidget(m_view);
    setFocusProxy(m_view);
    m_view->setModel(&m_rows);
    m_view->setHeaderHidden(true);
    m_view->setRootIsDecorated(true);
    m_view->setIndentation(fontMetrics().height());
    m_view->setTextElideMode(Qt::ElideMiddle);
    m_view->setEditTriggers(QAbstractItemView::NoEditTriggers);
    connect(this, &QDockWidget::visibilityChanged, this, &FilesDock::refresh);
    for (const auto signal : {&QTreeView::clicked, &QTreeView::activated}) {
        connect(m_view, signal, this, [this](const QModelIndex& index) {
            if (const QString file = index.data(kFileRole).toString(); !file.isEmpty()) {
                listFunctions(index);
                emit chosen({file, index.data(kLineRole).toInt(), {}, {}});
            }
        });
    }
}

void FilesDock::refresh() {
    if (const auto index = isVisible() ? m_source() : m_index; index != m_index) {
        m_index = index;
        connect(m_index.get(), &SourceIndex::finished, this, &FilesDock::listFiles);
        listFiles();
    }
}

void FilesDock::listFiles() {
    constexpr int kMostExpanded = 60;
    QStringList files;
    for (const SourceLocation& entry : m_index->entries()) {
        if (!entry.known()) {
            files << entry.file;
        }
    }
    files.sort();
    QStandardItem root;
    QHash<QString, QStandardItem*> folders;
    for (const QString& file : std::as_const(files)) {
        QStringList names = QDir::cleanPath(file).split(u'/');
        auto* item = new QStandardItem(names.takeLast());
        item->setData(file, kFileRole);
        item->setToolTip(u"<p>%1</p>"_s.arg(file.toHtmlEscaped()));
        QStandardItem* parent = &root;
        QString path;
        for (const QString& name : std::as_const(names)) {
            QStandardItem*& folder = folders[path += name + u'/'];
            if (folder == nullptr) {
                parent->appendRow(folder = new QStandardItem(name + u'/'));
            }
            parent = folder;
        }
        parent->appendRow(item);
    }
    joinLoneFolders(&root);
    m_rows.setRowCount(0);
    while (root.hasChildren()) {
        m_rows.appendRow(root.takeRow(0));
    }
    files.size() <= kMostExpanded ? m_view->expandAll() : m_view->expandToDepth(0);
    if (!m_index->done()) {
        m_view->setNote(tr("Reading the program's symbols…"));
    } else if (!m_index->problem().isEmpty()) {
        m_view->setNote(m_index->problem());
    } else {
        m_view->setNote(tr("No source files are known. Compile the program with -g."));
    }
}

/// A large program has too many to list them all at once.
void FilesDock::listFunctions(const QModelIndex& index) {
    QStandardItem* file = m_rows.itemFromIndex(index);
    if (file->hasChildren() || !file->data(kLineRole).isNull()) {
        return;
    }
    QVector<SourceLocation> functions = m_index->entries();
    functions.removeIf([path = file->data(kFileRole).toString()](const SourceLocation& entry) {
        return !entry.known() || entry.file != path;
    });
    std::ranges::stable_sort(functions, {}, &SourceLocation::line);
    for (const SourceLocation& function : std::as_const(functions)) {
        auto* item = new QStandardItem(functionLabel(function.function));
        item->setData(function.file, kFileRole);
        item->setData(function.line, kLineRole);
        file->appendRow(item);
    }
    m_view->expand(index);
}

} // namespace stopline::app
