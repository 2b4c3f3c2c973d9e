#pragma once

#include "app/dispatch/invocation.h"
#include "app/widgets/note_view.h"
#include "app/window/palette_entries.h"
#include "app/window/window_script.h"

#include <QLineEdit>
#include <QPlainTextEdit>
#include <QStandardItemModel>

namespace stopline::app {

/// Finds a menu item or a verb by name, and runs typed command lines. It lies over the window, and stays open
/// while a command runs or has a reply to show. MainWindow creates it, and its Qt parent owns it.
class CommandPalette : public QFrame {
    Q_OBJECT
  public:
    explicit CommandPalette(MainWindow* window);

    void open();

  protected:
    void keyPressEvent(QKeyEvent* event) override;
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void search();
    void choose();
    /// Completes the last word as far as its candidates agree, and lists them if there are several.
    void complete();
    [[nodiscard]] QStringList knownWords(ArgumentKind kind) const;
    void run(const QString& text);
    void finish(const QString& name, const Reply& reply);
    void showReply(const QStringList& lines);
    void dismiss();

    MainWindow* m_window;
    WindowScript m_link;
    Dispatcher m_dispatcher;
    std::unique_ptr<Invocation> m_running; ///< It is declared after the dispatcher, which must outlive it.
    QList<PaletteEntry> m_entries;
    QPointer<QWidget> m_focusBefore;
    QStandardItemModel* m_rows = new QStandardItemModel(0, 3, this);
    QLineEdit* m_entry = new QLineEdit(this);
    NoteView* m_list = new NoteView(this);
    QPlainTextEdit* m_reply = new QPlainTextEdit(this);
};

} // namespace stopline::app
