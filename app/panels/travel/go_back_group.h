#pragma once

#include "app/widgets/banner.h"

namespace stopline::app {

class Actions;
class DiagramPane;

/// The buttons that take the job back, as one group of the tool bar. It has the tint of the banner that shows
/// the past. MainWindow creates it, and its Qt parent owns it.
class GoBackGroup : public Banner {
  public:
    /// `diagram` previews the targets of Undo and Roll back.
    GoBackGroup(const Actions& actions, DiagramPane* diagram, QWidget* parent);
};

} // namespace stopline::app
