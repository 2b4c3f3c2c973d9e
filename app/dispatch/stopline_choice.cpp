#include "app/dispatch/stopline_choice.h"

namespace stopline::app {

using namespace replay;

namespace {

StoplineKind kindOfFrontier(Frontier which) {
    return which == Frontier::Past ? StoplineKind::Past : StoplineKind::Future;
}

} // namespace

void StoplineChoice::setFrontier(StoplineApi& stoplines, Frontier which) {
    m_kind = kindOfFrontier(which);
    m_cut = stoplines.frontier(which).value_or(Line()).cut;
    stoplines.setStopline(which);
}

void StoplineChoice::setNearest(StoplineApi& stoplines, const Line& line) {
    m_kind = StoplineKind::Nearest;
    m_cut = line.cut;
    stoplines.setStopline(line);
}

std::optional<StoplineKind> StoplineChoice::kind(const StoplineApi& stoplines) const {
    const std::optional<Line> line = stoplines.stopline();
    if (!line) {
        return std::nullopt;
    }
    if (line->cut == m_cut) {
        return m_kind;
    }
    // The session sets a frontier itself, for example before a race.
    for (const Frontier which : {Frontier::Past, Frontier::Future}) {
        if (const std::optional<Line> frontier = stoplines.frontier(which);
            frontier && frontier->cut == line->cut) {
            return kindOfFrontier(which);
        }
    }
    return std::nullopt;
}

} // namespace stopline::app
