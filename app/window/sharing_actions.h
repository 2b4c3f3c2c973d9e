// Saving the run, bookmarks, and copying or exporting findings and chains.
#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QMainWindow>

namespace stopline::app {

class Actions;
class CommandLauncher;
class Reply;

/// Adds the menu entries for sharing a run. MainWindow creates it, and its Qt parent owns it.
class SharingActions : public QObject {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::SavingApi, replay::FindingApi, replay::OriginApi, replay::NoticeApi>;

    /// Inserts its entries into the menu, above `before`.
    SharingActions(Access session, CommandLauncher* commands, QMenu* menu, QMainWindow* window,
                   QAction* before);

  private:
    struct Entry {
        QAction* action;
        std::function<QString()> whyNot;
    };
    QAction* add(const QString& name, const QString& text, const QString& help,
                 const std::function<QString()>& whyNot, const std::function<void()>& act);
    void update();
    void fillBookmarks();
    void askForBookmark();
    /// Starts the command with the chosen file as its last word.
    void askForFile(const QString& title, const QStringList& command, const QStringList& filters,
                    const QString& suggestion);
    void start(const QStringList& command);
    void copy(const QString& text);
    void onReply(const QString& verb, const Reply& reply);

    Access m_session;
    CommandLauncher* m_commands;
    QMainWindow* m_window;
    std::vector<Entry> m_entries;
    QMenu* m_bookmarks;
    QAction* m_addBookmark;
    QString m_started; ///< The verb whose reply is awaited.
    bool m_starting = false;
};

/// Shows the note of the bookmark at which a recording has opened, until the next command.
[[nodiscard]] QWidget* newBookmarkBanner(SharingActions::Access session, const Actions* actions,
                                         QWidget* parent);

} // namespace stopline::app
