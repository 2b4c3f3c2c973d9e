#pragma once

#include "replay/debugger/session/api/uses.h"

class QWidget;

namespace stopline::app {

/// Shows the session's questions as dialogs of this window.
void askInDialogs(replay::Uses<replay::NoticeApi> session, QWidget* window);

} // namespace stopline::app
