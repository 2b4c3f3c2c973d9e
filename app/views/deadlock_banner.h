#pragma once

#include <QFrame>

namespace stopline::app {

class Look;

/// Stands above the source while ranks are in a proven deadlock.
class DeadlockBanner : public QFrame {
  public:
    DeadlockBanner(Look* look, QWidget* parent);
};

} // namespace stopline::app
