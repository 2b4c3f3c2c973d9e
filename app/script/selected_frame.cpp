#include "app/script/selected_frame.h"

#include "replay/session/session_parts.h"

namespace stopline::app {

using namespace replay;

SourceLocation selectedLocation(const Session& session) {
    const auto frame = session.parts().inspector.selectedFrame(session.shownRank());
    return frame ? SourceLocation{frame->fullName, frame->line, frame->function, {}}
                 : session.rank(session.shownRank()).location;
}

QString selectedFunction(const Session& session) {
    return session.parts().inspector.selectedFrame(session.shownRank()).value_or(mi::Frame{}).function;
}

int addBreakpointHere(Session& session, BreakpointSpec spec) {
    if (const SourceLocation here = selectedLocation(session); here.known() && spec.location.toInt() > 0 &&
                                                               spec.location.front().isDigit() &&
                                                               spec.kind != BreakpointKind::Watch) {
        spec.location.prepend(here.file.section(u'/', -1) + u':');
    }
    if (spec.kind == BreakpointKind::Line && !spec.temporary && spec.ignore == 0 && spec.ranks.size() < 2) {
        return session.addBreakpoint(spec.location, spec.condition,
                                     spec.ranks.isEmpty() ? std::nullopt : std::optional(spec.ranks.first()));
    }
    std::map<RankId, int> frames;
    for (int rank = 0; rank < session.rankCount(); ++rank) {
        if (const auto frame = session.parts().inspector.selectedFrame(RankId(rank))) {
            frames[RankId(rank)] = frame->level;
        }
    }
    return session.parts().breakpoints.add(spec, frames);
}

} // namespace stopline::app
