#pragma once

#include "app/widgets/banner.h"

namespace stopline::app {

class Look;

/// Stands above the source while ranks are in a proven deadlock.
class DeadlockBanner : public Banner {
  public:
    DeadlockBanner(Look* look, QWidget* parent);
};

} // namespace stopline::app
