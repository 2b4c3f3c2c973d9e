#pragma once

#include "app/widgets/banner.h"
#include "replay/debugger/session/inspect/rank_alignment.h"

#include <QDockWidget>
#include <QLabel>
#include <QPushButton>
#include <QTimer>

namespace stopline::app {

class Look;

/// Stands at the top of a view across ranks while they are in different iterations, and offers `align`.
class MomentNotice : public Banner {
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi, replay::RecordingApi>;

    /// It joins the box layout of the panel's widget, and works only while the panel is on screen.
    MomentNotice(Access session, Look* look, QDockWidget* panel);
    /// Sets the ranks that the view compares. By default these are all.
    void setRanks(const QVector<RankId>& ranks);

  private:
    void restart(int delayMs);
    void work();

    Access m_session;
    QLabel* m_text = new QLabel(this);
    QPushButton* m_align = new QPushButton(tr("Bring them here"), this);
    QTimer m_due;
    bool m_onScreen = false;
    std::optional<QVector<RankId>> m_ranks;
    std::optional<replay::RankAlignment> m_alignment;
};

} // namespace stopline::app
