#pragma once

class QWidget;

namespace stopline::replay {
class Session;
}

namespace stopline::app {

/// Shows the session's questions as dialogs of this window.
void askInDialogs(replay::Session& session, QWidget* window);

} // namespace stopline::app
