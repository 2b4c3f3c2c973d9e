#pragma once

#include "app/widgets/note_view.h"
#include "replay/debugger/session/inspect/source_index.h"

#include <QDialog>
#include <QLineEdit>
#include <QStandardItemModel>

namespace stopline::app {

/// Finds a file or function of the program by a few of its letters. A trailing ":LINE" selects the line.
/// MainWindow creates it, and its Qt parent owns it.
class QuickOpen : public QDialog {
    Q_OBJECT
  public:
    QuickOpen(std::shared_ptr<const replay::SourceIndex> index, QWidget* parent);

    /// Chooses the function of this name at once. The dialog opens if there are several, or none.
    void findDefinition(const QString& name);

  signals:
    void chosen(const stopline::replay::SourceLocation& location);

  protected:
    void keyPressEvent(QKeyEvent* event) override;

  private:
    void search();
    void choose();
    void chooseOnlyDefinition(const QString& name);

    std::shared_ptr<const replay::SourceIndex> m_index;
    QVector<replay::SourceLocation> m_matches;
    QStandardItemModel m_rows;
    QLineEdit* m_entry = new QLineEdit(this);
    NoteView* m_view = new NoteView(this);
};

} // namespace stopline::app
