#pragma once

#include "app/views/following_dock.h"
#include "app/widgets/note_view.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/stack_tree.h"

#include <QAction>
#include <QStandardItemModel>

namespace stopline::app {

/// The merged stacks of all ranks. InspectionPanels creates it, and its Qt parent owns it.
class StacksDock : public FollowingDock {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi, replay::ThreadApi, replay::RecordingApi>;

    StacksDock(Access session, Look* look, QWidget* parent);
    void setAllThreads(bool on) { m_allThreads.setChecked(on); }

  signals:
    void groupWanted(const QVector<stopline::RankId>& ranks);

  private:
    void reload() override;
    void addRows(QStandardItem* parent, const replay::StackNode& node);
    [[nodiscard]] const replay::StackNode& nodeAt(const QModelIndex& index) const;
    void choose(const QModelIndex& index);
    void selectByLine(RankId rank, const replay::SourceLocation& place);

    Access m_session;
    replay::StackNode m_tree;
    QStandardItemModel m_rows;
    QAction m_allThreads;
    NoteView* m_view;
    TaskGroup m_selections; ///< A reload does not cancel them.
};

} // namespace stopline::app
