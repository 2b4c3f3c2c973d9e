#pragma once

#include "app/views/following_dock.h"
#include "app/widgets/note_view.h"
#include "replay/inspect/stack_tree.h"

#include <QAction>
#include <QStandardItemModel>

namespace stopline::app {

/// The merged stacks of all ranks.
class StacksDock : public FollowingDock {
    Q_OBJECT
  public:
    StacksDock(Look* look, QWidget* parent);
    void setAllThreads(bool on) { m_allThreads.setChecked(on); }

  signals:
    void groupWanted(const QVector<stopline::RankId>& ranks);

  private:
    void reload() override;
    void addRows(QStandardItem* parent, const replay::StackNode& node);
    [[nodiscard]] const replay::StackNode& nodeAt(const QModelIndex& index) const;
    void choose(const QModelIndex& index);

    replay::StackNode m_tree;
    QStandardItemModel m_rows;
    QAction m_allThreads;
    NoteView* m_view;
};

} // namespace stopline::app
