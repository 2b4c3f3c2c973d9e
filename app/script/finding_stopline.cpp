#include "app/script/finding_stopline.h"

namespace stopline::app {

using namespace replay;

bool setStoplineBefore(Uses<RecordingApi, StoplineApi> session, const Finding& finding) {
    if (finding.sides.empty() || !finding.sides.front().call) {
        return false;
    }
    const Timeline& timeline = session.recording().timeline();
    const FindingSide& first = finding.sides.front();
    // A buffer is spoilt after the call that hands it to MPI.
    const bool spoiltLater =
        finding.kind == FindingKind::BufferModified || finding.kind == FindingKind::BufferFreed;
    const Point point{*first.call,
                      (first.after || spoiltLater) && timeline.call(*first.call).end.value() != 0};
    session.stoplines().setPoint(point);
    if (finding.sides.size() == 1 && finding.kind != FindingKind::Deadlock) {
        session.stoplines().setStopline(Frontier::Past);
        return true;
    }
    // Each other rank that takes part stands before its own call, if that does not depend on the first.
    Cut wanted = timeline.pastFrontier(point).cut;
    const Cut latest = timeline.futureFrontier(point).cut;
    for (const FindingSide& side : finding.sides) {
        for (const RankId rank : side.ranks) {
            const auto i = std::size_t(rank.value());
            if (finding.kind == FindingKind::Deadlock) {
                wanted[i] = std::clamp(Place{timeline.lastEvent(rank), false}, wanted[i],
                                       std::max(wanted[i], latest[i]));
            } else if (side.call && side.call->rank == rank) {
                wanted[i] = std::clamp(timeline.placeOf({*side.call, side.after}), wanted[i],
                                       std::max(wanted[i], latest[i]));
            }
        }
    }
    session.stoplines().setStopline(timeline.closeUp(wanted, first.call->rank));
    return true;
}

} // namespace stopline::app
