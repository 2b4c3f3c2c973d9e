#pragma once

#include "app/widgets/banner.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

class Look;

/// Stands above the source while ranks are in a proven deadlock. MainWindow creates it, and its Qt parent
/// owns it.
class DeadlockBanner : public Banner {
  public:
    using Access = replay::Uses<replay::RankApi, replay::FindingApi>;

    DeadlockBanner(Access session, Look* look, QWidget* parent);

  private:
    Access m_session;
};

} // namespace stopline::app
