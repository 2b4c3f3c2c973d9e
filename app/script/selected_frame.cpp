#include "app/script/selected_frame.h"

namespace stopline::app {

using namespace replay;

SourceLocation selectedLocation(Uses<RankApi, InspectorApi> session) {
    const auto frame = session.inspector().selectedFrame(session.ranks().shownRank());
    return frame ? SourceLocation{frame->fullName, frame->line, frame->function, {}}
                 : session.ranks().rank(session.ranks().shownRank()).location;
}

const Language& selectedLanguage(Uses<RankApi, InspectorApi> session) {
    return languageOf(currentFrame(session.inspector(), session.ranks().rank(session.ranks().shownRank())));
}

QString selectedFunction(Uses<RankApi, InspectorApi> session) {
    return session.inspector().selectedFrame(session.ranks().shownRank()).value_or(mi::Frame{}).function;
}

int addBreakpointHere(Uses<RankApi, BreakpointApi, InspectorApi> session, BreakpointSpec spec) {
    // gdb would count `+2` from another line in each process that gets the breakpoint later.
    if (const int offset = spec.location.toShort(), line = selectedLocation(session).line;
        offset != 0 && line > 0 && !spec.location.front().isDigit() && spec.kind != BreakpointKind::Watch) {
        spec.location = QString::number(std::max(1, line + offset));
    }
    if (const SourceLocation here = selectedLocation(session); here.known() && spec.location.toInt() > 0 &&
                                                               spec.location.front().isDigit() &&
                                                               spec.kind != BreakpointKind::Watch) {
        spec.location.prepend(here.file.section(u'/', -1) + u':');
    }
    if (spec.kind == BreakpointKind::Line && !spec.temporary && spec.ignore == 0 && spec.ranks.size() < 2) {
        return session.breakpoints().addAt(spec.location, spec.condition,
                                           spec.ranks.isEmpty() ? std::nullopt
                                                                : std::optional(spec.ranks.first()));
    }
    std::map<RankId, FrameId> frames;
    for (int rank = 0; rank < session.ranks().rankCount(); ++rank) {
        if (const auto frame = session.inspector().selectedFrame(RankId(rank))) {
            frames[RankId(rank)] = *frame;
        }
    }
    return session.breakpoints().add(spec, frames);
}

} // namespace stopline::app
