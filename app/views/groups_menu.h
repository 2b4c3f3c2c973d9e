#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

#include <QMenu>

namespace stopline::app {

/// Focuses, creates and removes named groups. InspectionPanels creates it, and its Qt parent owns it.
class GroupsMenu : public QMenu {
  public:
    using Access = replay::Uses<replay::RankApi, replay::RankGroups, replay::RecordingApi>;

    GroupsMenu(Access session, Look* look, QWidget* parent);
    /// Asks for a name.
    void createGroup(const QVector<RankId>& ranks);

  private:
    void fill();
    [[nodiscard]] QVector<RankId> ranksOfSelectedCall() const;

    Access m_session;
    Look* m_look;
    QMenu* m_remove = new QMenu(tr("Remove"), this);
};

} // namespace stopline::app
