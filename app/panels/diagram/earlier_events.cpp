#include "app/panels/diagram/earlier_events.h"

#include "app/widgets/command_launcher.h"
#include "viewer/widget/diagram_widget.h"

namespace stopline::app {

void loadEarlierEventsOn(viewer::DiagramWidget* diagram, CommandLauncher* commands) {
    diagram->setEarlierEventsLoader([commands](bool wantsAll) {
        if (wantsAll) {
            commands->start(QStringLiteral("refresh all"));
        } else if (!commands->isAtWork(QStringLiteral("refresh"))) { // One gesture has many steps.
            commands->start(QStringLiteral("refresh earlier"));
        }
    });
}

} // namespace stopline::app
