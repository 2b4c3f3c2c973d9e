#include "replay/debugger/rewind/arrival_check.h"

namespace stopline::replay {

int depthOf(const QVector<mi::Frame>& frames) {
    qsizetype inlined = 0;
    while (inlined + 1 < frames.size() && frames[inlined + 1].address == frames[0].address &&
           frames[inlined + 1].function != frames[inlined].function) {
        ++inlined;
    }
    return int(frames.size() - inlined);
}

ArrivalMismatch checkArrival(const Target& target, const RankView& view, const seek::Stop& found) {
    using enum Mark::Kind;
    const Mark::Kind kind = target.mark.kind;
    // A rank that loads MPI late cannot be held before MPI_Init.
    if (target.place.event.value() != 0 && view.place.event != target.place.event && kind != Exit) {
        return {QObject::tr("is at event %1 instead of %2")
                    .arg(view.place.event.value())
                    .arg(target.place.event.value())};
    }
    if ((kind != Code && kind != Signal && kind != Abort) || found.pc == 0) {
        return {};
    }
    const seek::Stop& wanted = target.mark.stops.back();
    const bool otherLine = wanted.line != 0 && found.line != 0 && wanted.line != found.line;
    // All Python lines have one address. In optimised code one address can have several lines.
    if (otherLine && (wanted.python.present || wanted.pc != found.pc)) {
        return {
            QObject::tr("stopped at %1 instead of line %2").arg(lineText(view.location)).arg(wanted.line)};
    }
    // One statement can fail at several addresses, for example inside memcpy.
    if (kind == Code && wanted.pc != found.pc) {
        return {QObject::tr("stopped at 0x%1 instead of 0x%2").arg(found.pc, 0, 16).arg(wanted.pc, 0, 16)};
    }
    return {{}, !wanted.thread.matches(found.thread, !view.past)};
}

} // namespace stopline::replay
