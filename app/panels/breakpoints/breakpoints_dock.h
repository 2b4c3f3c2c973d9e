// List of breakpoints, and a field to add one by function or line.
#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QDockWidget>

class QLineEdit;

namespace stopline::app {

class BreakpointsModel;
class NoteView;

class BreakpointsDock : public QDockWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::NoticeApi, replay::RankApi, replay::RankGroups, replay::BreakpointApi, replay::InspectorApi>;

    BreakpointsDock(Access session, QWidget* parent = nullptr);
    [[nodiscard]] BreakpointsModel* model() const { return m_model; }

  /// Puts a command into the entry field, and selects its last upper-case word.
    void draft(const QString& command);

  signals:
    void sourceWanted(const stopline::replay::SourceLocation& location);

  private:
    void addTyped();

    Access m_session;
    BreakpointsModel* m_model;
    NoteView* m_view;
    QLineEdit* m_entry;
};

} // namespace stopline::app
