// The source files in tabs, following the shown rank.
#pragma once

#include "app/widgets/paced_update.h"
#include "replay/debugger/session/api/uses.h"
#include "app/source/source_editor.h"
#include "app/script/source_finder.h"

#include <QHash>
#include <QPointer>
#include <QWidget>

class QLabel;
class QStackedWidget;
class QTabWidget;

namespace stopline::app {

class BuildSources;
class FindBar;
class Look;
class SourceWatch;

/// Keeps breakpoints, rank marks and the execution line of all open files up to date. A file that cannot be
/// found gets a page that says which path was looked for and lets the user point at it. A file that changes
/// on disk keeps the text of the running build. If that is unknown, the file is read again, with a warning.
class SourceView : public QWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::RankGroups, replay::ControlApi, replay::BreakpointApi, replay::InspectorApi, replay::JobApi>;

    SourceView(Access session, Look* look, QWidget* parent = nullptr);

    /// `moduleKnown`: whether the file may be said to be newer than what is executed; else that is said
    /// later.
    void showLocation(const replay::SourceLocation& location, SourceEditor::LineKind kind,
                      bool moduleKnown = true);
    /// Opens a file of this machine; empty, or why not.
    QString openFile(const QString& path, int line = 0);
    /// Opens a file that the debug information names, with the cursor at the line.
    void goTo(const replay::SourceLocation& location);
    void mapSources(const QString& from, const QString& to);
    void setSearchDirectories(const QStringList& directories);
    /// The file that is run, whose age tells whether the lines of a source are still the program's.
    void setProgram(const QString& path);
    void setNotice(const QString& html); ///< shown while no file is open
    void setCorner(QWidget* widget); ///< beside the tabs
    void editCurrentFile();
    void closeAll();

    [[nodiscard]] SourceEditor* currentEditor() const;
    /// Empty unless the file is open.
    [[nodiscard]] QString textAt(const replay::SourceLocation& location);
    [[nodiscard]] int openCount() const;
    bool find(); ///< opens the bar that searches the file on show; false: there is none
    void findAgain(bool forward);
    void showCursorLine(); ///< brings the cursor's line, with some around it, into view
    void toggleBreakpoint(SourceEditor* editor, int line);
    void toggleBreakpointAtCursor();
    void runToCursor();
    void askForDefinition(); ///< of the word at the cursor
    bool askForLine(); ///< false: no file is on show

  signals:
    void problem(const QString& text, const QString& remedy);
    void problemGone(const QString& text);
    void definitionWanted(const QString& name);
    void frontChanged(); ///< currentEditor(), or its text
    /// The start of a breakpoint command, for the user to complete.
    void breakpointDrafted(const QString& command);

  private:
    SourceEditor* editorFor(const QString& debugPath, bool open);
    void showMissing(const replay::SourceLocation& location);
    void locate(const replay::SourceLocation& location);
    void closeTab(int index);
    void connectEditor(SourceEditor* editor);
    [[nodiscard]] QVector<SourceEditor*> editors() const;

    // source_view_marks.cpp
    void scheduleMarks();
    void updateMarks();
    void updateBreakpoints();
    [[nodiscard]] QVector<replay::UserBreakpoint> breakpointsAt(const SourceEditor* editor, int line) const;
    void reload(const QString& file);
    void markOutdated();
    void sayIfOutdated(const SourceEditor* editor);
    void forgetOutdated();

    Look* m_look;
    Access m_session;
    SourceFinder m_finder;
    QStackedWidget* m_stack;
    QTabWidget* m_tabs;
    QLabel* m_notice;
    FindBar* m_find;
    QLabel* m_missing;
    replay::SourceLocation m_missingLocation;
    SourceWatch* m_watch;
    BuildSources* m_build;
    QHash<QString, QString> m_outdatedSaid; ///< what the user has been told in this run, by file
    PacedUpdate m_marksUpdate{[this] { updateMarks(); }};
};

} // namespace stopline::app
