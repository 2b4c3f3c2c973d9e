#pragma once

class QWidget;

namespace stopline::replay {
class Session;
}

namespace stopline::app {

/// Makes the session ask in a dialog before it goes back while some file is not protected.
void askAboutUnprotectedFiles(replay::Session& session, QWidget* window);

} // namespace stopline::app
