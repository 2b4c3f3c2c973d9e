#pragma once

#include "app/analysis/call_table.h"
#include "app/analysis/range_dock.h"
#include "app/widgets/note_view.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/model/summaries/call_cursor.h"

#include <QCheckBox>

namespace stopline::app {

/// Lists the calls of all ranks by time, linked to the selection. It holds one page of calls around an
/// anchor, and turns the page when the user scrolls to its edge. DiagramTools creates it, and its Qt parent
/// owns it.
class EventsDock : public RangeDock {
  public:
    using Access = replay::Uses<replay::RecordingApi>;

    EventsDock(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent);

  protected:
    void begin() override;
    std::optional<double> advance(replay::Deadline deadline) override;
    void clear() override;

  private:
    void followSelection();
    void turnPageAtEdge();
    void showPage();
    [[nodiscard]] RankId chosenRank() const;

    Access m_session;
    CallTable* m_table;
    NoteView* m_view;
    QCheckBox* m_oneRank;
    std::optional<replay::CallRef> m_anchor;
    QAbstractItemView::ScrollHint m_anchorPlace = QAbstractItemView::PositionAtCenter;
    std::optional<replay::CallCursor> m_backward;
    std::optional<replay::CallCursor> m_forward;
    std::vector<replay::CallRef> m_earlier; ///< These calls are ordered from the anchor backward.
    std::vector<replay::CallRef> m_later;
    bool m_updating = false; ///< It is true while the program, and not the user, changes the view.
};

} // namespace stopline::app
