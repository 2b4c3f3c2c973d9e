// Beside the rank strip: the ranks on which the run buttons act.
#pragma once

#include "app/widgets/actions.h"
#include "replay/debugger/session/api/uses.h"

#include <QToolButton>

namespace stopline::app {

/// One button that names the focus, with a menu that changes it. It stands out unless all ranks have the
/// focus. MainWindow creates it, and its Qt parent owns it.
class FocusSelector : public QToolButton {
    Q_OBJECT

  public:
    using Access = replay::Uses<replay::RankApi>;

    FocusSelector(Access session, const Actions* actions, QWidget* parent = nullptr);
};

} // namespace stopline::app
