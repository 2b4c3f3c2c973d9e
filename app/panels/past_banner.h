#pragma once

#include "app/widgets/banner.h"

class QLabel;
class QToolButton;

namespace stopline::replay {
class Session;
}

namespace stopline::app {

/// Stands above the source while ranks are in the past, and offers the way back. It also says when a finished
/// job keeps its allocation.
class PastBanner : public Banner {
  public:
    PastBanner(replay::Session* session, QAction* present, QWidget* parent);

  private:
    void refresh();

    replay::Session* m_session;
    QLabel* m_text;
    QToolButton* m_exact;
    QToolButton* m_present;
    QToolButton* m_release;
};

} // namespace stopline::app
