// The window's part in saving the run when an ssh connection drops.
#pragma once

namespace stopline::app {

class MainWindow;

/// From now on a broken X11 connection counts as a hangup, and no longer makes Qt exit at once.
void surviveLossOfDisplay();

/// Returns whether the message bar offers a run.
bool offerRescuedRuns(MainWindow& window);

} // namespace stopline::app
