#pragma once

#include "app/widgets/banner.h"
#include "replay/session/api/uses.h"

class QLabel;
class QToolButton;

namespace stopline::app {

class Actions;

/// Stands above the source while ranks are in the past, and offers the way back. It also says when a finished
/// job keeps its allocation.
class PastBanner : public Banner {
  public:
    using Access = replay::Uses<replay::RankApi, replay::MemoryApi>;

    PastBanner(Access session, Actions* actions, QWidget* parent);

  private:
    void refresh();

    Access m_session;
    QLabel* m_text;
    QToolButton* m_jobsBuild;
    QToolButton* m_exact;
    QToolButton* m_present;
    QToolButton* m_release;
};

} // namespace stopline::app
