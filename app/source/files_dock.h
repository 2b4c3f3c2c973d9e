#pragma once

#include "app/widgets/note_view.h"
#include "replay/debugger/session/inspect/source_index.h"

#include <QDockWidget>
#include <QStandardItemModel>

namespace stopline::app {

/// The source files of the program by folder, with their functions. MainWindow creates it, and its Qt parent
/// owns it.
class FilesDock : public QDockWidget {
    Q_OBJECT
  public:
    /// Gives the index of the present program. It is called only while the panel is shown.
    using IndexSource = std::function<std::shared_ptr<const replay::SourceIndex>()>;

    FilesDock(IndexSource source, QWidget* parent);
    /// Call it when the program may have changed.
    void refresh();

  signals:
    void chosen(const stopline::replay::SourceLocation& location);

  private:
    void listFiles();
    void listFunctions(const QModelIndex& index);

    IndexSource m_source;
    std::shared_ptr<const replay::SourceIndex> m_index;
    QStandardItemModel m_rows;
    NoteView* m_view = new NoteView(this);
};

} // namespace stopline::app
