#pragma once

#include "app/widgets/banner.h"

class QLabel;

namespace stopline::replay {
class Session;
}

namespace stopline::app {

/// Stands above the source while ranks are in the past, and offers the way back.
class PastBanner : public Banner {
  public:
    PastBanner(replay::Session* session, QAction* present, QWidget* parent);

  private:
    void refresh();

    replay::Session* m_session;
    QLabel* m_text;
};

} // namespace stopline::app
