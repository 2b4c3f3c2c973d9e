#include "replay/seeker/questions/experiment/queries.h"

#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/questions/experiment/program_state.h"

namespace stopline::experiment {

namespace {

/// A stop in a library stands for the line that has called it.
seek::Spot spotOfWitness(const Setup& setup) {
    const seek::HistorySearch& search = setup.search;
    const seek::Mark moment = seek::resolveStop(setup.inquiry, search, setup.request.witness.moment);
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

void readMemory(const Setup& setup, seek::Answer& answer) {
    const Witness& at = setup.request.witness;
    const seek::CallLog log(setup.inquiry, setup.search.replays());
    answer.spot.moment =
        at.sent.event != 0 ? seek::Mark::endOf(log.callOfEvent(at.sent.event) - 1) : at.moment;
    const auto probe = setup.search.replays().reach(answer.spot.moment);
    const ProgramState state(setup.search.image(), *probe, seek::kMostPayloadBytes);
    answer.result = wire::Box::of(state.cells);
}

} // namespace

void answerQuery(seek::Inquiry& inquiry, const seek::HistorySearch& search, const Request& request,
                 seek::Answer& answer) {
    const Setup setup{inquiry, search, request};
    switch (request.kind) {
    case Request::Kind::ToWitness:
    case Request::Kind::ToStore:
    case Request::Kind::ToNextCall:
    case Request::Kind::ToEnd:
        answer.result = wire::Box::of(runTrial(setup));
        break;
    case Request::Kind::Spot:
        answer.spot = spotOfWitness(setup);
        break;

    case Request::Kind::SkippedStores:
        answer.links = findSkippedStores(setup);
        break;
    case Request::Kind::NextStore:
        answer.links = findNextStore(setup);
        break;
    case Request::Kind::FirstBadStore:
        answer.links = {findFirstBadStore(setup)};
        break;
    case Request::Kind::Loop:
        answer.result = wire::Box::of(examineLoop(setup));
        break;
    case Request::Kind::Printed:
        answer.computation.operands = {findPrintedValue(setup)};
        break;
    case Request::Kind::Formatted:
        findFormattedNumber(setup, answer);
        break;
    case Request::Kind::Written:
        findWrittenElement(setup, answer);
        break;
    case Request::Kind::Memory:
        readMemory(setup, answer);
        break;
    }
}

} // namespace stopline::experiment
