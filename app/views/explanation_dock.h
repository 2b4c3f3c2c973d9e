#pragma once

#include "replay/session/api/uses.h"

#include <QDockWidget>
#include <QPushButton>

namespace stopline::app {

class Look;

/// Shows the progress and the result of `explain`. A click on a step goes there.
class ExplanationDock : public QDockWidget {
  public:
    using Access = replay::Uses<replay::ControlApi, replay::ExplainApi>;
    ExplanationDock(Access session, Look* look, QWidget* parent);
};

/// For the banner of a failure.
[[nodiscard]] QPushButton* newExplainButton(Look* look, QWidget* parent);

} // namespace stopline::app
