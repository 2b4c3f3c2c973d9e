#include "replay/seeker/questions/experiment/queries.h"

#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/questions/experiment/program_state.h"

namespace stopline::experiment {

seek::Spot spotAt(const Setup& setup, const seek::Mark& stop) {
    const seek::HistorySearch& search = setup.search;
    const seek::Mark moment = seek::resolveStop(setup.inquiry, search, stop);
    const seek::Found found = search.at(moment);
    const seek::PythonSearch python(search);
    if (seek::Spot spot = seek::spotOf(found); python.isLine(spot.pc)) {
        seek::PythonSearch::addPlace(*search.replays().reach(moment), spot);
        return spot;
    }
    if (python.covers(found.stack)) {
        return python.next(moment);
    }
    const seek::StackFrame* frame = seek::programFrame(found.stack);
    return seek::spotOf(frame != nullptr && frame != found.stack.data() ? search.lastRow(moment, *frame)
                                                                        : found);
}

std::vector<seek::Cell> readMemory(const Setup& setup, const Witness& at) {
    const seek::CallLog log(setup.inquiry, setup.search.replays());
    const seek::Mark moment =
        at.sent.event != 0 ? seek::Mark::endOf(log.callOfEvent(at.sent.event) - 1) : at.moment;
    const auto probe = setup.search.replays().reach(moment);
    const ProgramState state(setup.search.image(), *probe, seek::kMostPayloadBytes);
    return state.cells;
}

} // namespace stopline::experiment
