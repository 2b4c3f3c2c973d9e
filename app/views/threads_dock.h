#pragma once

#include "app/views/following_dock.h"
#include "app/widgets/note_view.h"

#include <QStandardItemModel>

namespace stopline::app {

/// The threads of the shown rank. A click selects the one to inspect and step.
class ThreadsDock : public FollowingDock {
  public:
    ThreadsDock(Look* look, QWidget* parent);

  private:
    void reload() override;

    QStandardItemModel m_rows;
    NoteView* m_view;
};

} // namespace stopline::app
