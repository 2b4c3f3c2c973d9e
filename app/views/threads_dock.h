#pragma once

#include "app/views/following_dock.h"
#include "app/widgets/note_view.h"
#include "replay/debugger/session/api/uses.h"

#include <QStandardItemModel>

namespace stopline::app {

/// The threads of the shown rank. A click selects the one to inspect and step. InspectionPanels creates it,
/// and its Qt parent owns it.
class ThreadsDock : public FollowingDock {
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi, replay::ThreadApi>;

    ThreadsDock(Access session, Look* look, QWidget* parent);

  private:
    void reload() override;

    Access m_session;
    QStandardItemModel m_rows;
    NoteView* m_view;
    TaskGroup m_selections; ///< A reload does not cancel them.
};

} // namespace stopline::app
