#include "app/panels/diagram/earlier_events.h"

#include "app/widgets/command_launcher.h"
#include "viewer/widget/diagram_widget.h"

namespace stopline::app {

void loadEarlierEventsOn(viewer::DiagramWidget* diagram, replay::Uses<replay::RecordingApi> session,
                         CommandLauncher* commands) {
    struct LoadState {
        bool isAsked = false; ///< The diagram has asked for the load that is under way.
        bool wasPartial = false;
    };
    const auto state = std::make_shared<LoadState>();
    diagram->setEarlierEventsLoader([state, commands](bool wantsAll) {
        if (!std::exchange(state->isAsked, true)) {
            commands->start(wantsAll ? QStringLiteral("refresh all") : QStringLiteral("refresh earlier"));
        }
    });
    QObject::connect(commands, &CommandLauncher::replied, diagram,
                     [state](const QString& verb) { state->isAsked = state->isAsked && verb != u"refresh"; });
    // The axes start at the first loaded event, so the former view would show another part of the run.
    QObject::connect(session.events(), &replay::SessionEvents::timelineReplaced, diagram, [=] {
        const bool isPartial = session.recording().timeline().isPartial();
        const bool wasPartial = std::exchange(state->wasPartial, isPartial);
        if (state->isAsked) {
            diagram->fitAll();
        } else if ((isPartial || wasPartial) && diagram->viewChosen()) {
            diagram->fitRecent();
        }
    });
}

} // namespace stopline::app
