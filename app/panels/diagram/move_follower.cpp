#include "app/panels/diagram/move_follower.h"

#include "viewer/widget/diagram_widget.h"

namespace stopline::app {

using namespace replay;

namespace {

/// The call in which a rank stands, or else its last one.
std::optional<CallRef> callOfRank(Uses<RankApi, RecordingApi> session, RankId rank) {
    const Timeline& timeline = session.recording().timeline();
    if (rank.value() >= std::min(timeline.rankCount(), session.ranks().rankCount())) {
        return std::nullopt;
    }
    const RankView view = session.ranks().rank(rank);
    const EventIndex event = view.place.event;
    const bool isKnown =
        event.value() != 0 && event >= timeline.firstEvent(rank) && event <= timeline.lastEvent(rank);
    return isKnown && view.phase == RankPhase::Stopped ? timeline.callAt(rank, event) : std::nullopt;
}

} // namespace

void followMovesOn(viewer::DiagramWidget* diagram, Uses<RankApi, RecordingApi> session, Look* look) {
    const auto follow = [=, last = std::optional<CallRef>()]() mutable {
        const std::optional<CallRef> here = callOfRank(session, look->rank());
        const bool keepsZoom = diagram->viewChosen();
        if (std::exchange(last, here) != here && here) {
            // A move to the selected call of another rank leaves it selected.
            if (look->call() && look->call() != callOfRank(session, look->call()->rank)) {
                const QSignalBlocker keepsSource(diagram);
                look->showCall(here, false);
            }
            const CallRef shown = look->call().value_or(*here);
            const bool hasReturned = !session.recording().timeline().isBegin(
                shown.rank, session.ranks().rank(shown.rank).place.event);
            if (keepsZoom && hasReturned) {
                diagram->revealEnd(shown);
            } else if (keepsZoom) {
                diagram->reveal(shown);
            }
        }
        if (!keepsZoom && session.ranks().jobExists()) {
            diagram->fitRecent();
        }
    };
    QObject::connect(session.events(), &SessionEvents::stopped, diagram, follow);
}

} // namespace stopline::app
