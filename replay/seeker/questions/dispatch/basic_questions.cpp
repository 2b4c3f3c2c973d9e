#include "replay/seeker/questions/dispatch/basic_questions.h"

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/threads.h"
#include "replay/seeker/mechanisms/probe/relocation.h"
#include "replay/seeker/mechanisms/search/gdb_helper.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/reverse_stepper.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/mechanisms/search/trust/live_stop.h"
#include "replay/seeker/questions/origins/instruction_inputs.h"
#include "replay/seeker/questions/origins/nan_search.h"
#include "replay/seeker/questions/origins/origin_search.h"
#include "replay/seeker/questions/registers/register_search.h"

namespace stopline::seek {

Spot stepBack(const Asked& asked, const StepRequest& request) {
    const HistorySearch& search = asked.search;
    const StepRequest::Way way = request.way;
    const Mark stop = asked.stop();
    using enum StepRequest::Way;
    if (const PythonSearch python(search); python.present() && python.covers(search.at(stop).stack)) {
        if (way == Out) {
            return python.finish(stop);
        }
        return way == Into ? python.step(stop) : python.next(stop);
    }
    const ReverseStepper stepper(search);
    const Mark from = ThreadSearch(asked.inquiry, search).inOwnThread(stop);
    if (way == Out) {
        return authorsSpot(search.image(), stepper.finish(from));
    }
    return way == Into ? spotOf(stepper.step(from)) : stepper.nextOverInlined(from);
}

Spot findLastLine(const Asked& asked, const LastLineRequest& /*request*/) {
    const std::uint64_t lastSegment = asked.inquiry.context.end.calls;
    if (const PythonSearch python(asked.search); python.present()) {
        return python.step(Mark::endOf(lastSegment));
    }
    return spotOf(ReverseStepper(asked.search).lastLine(lastSegment));
}

Evaluation evaluateInReplay(const Asked& asked, const EvaluateRequest& request) {
    const Mark moment = asked.stop();
    const auto probe = asked.search.replays().reach(moment);
    return {.moment = moment,
            .reply = askGdbHelper(asked.inquiry, *probe, "calls.evaluate", request.arguments)};
}

std::vector<PayloadPart> readCallData(const Asked& asked, const CallDataRequest& request) {
    Replays& replays = asked.search.replays();
    return ReplayedCall::atEvent(replays, CallLog(asked.inquiry, replays), request.sent.event)
        .payload(request.sent.edge);
}

std::vector<Address> readCallStack(const Asked& asked, const CallStackRequest& request) {
    const CallLog log(asked.inquiry, asked.search.replays());
    const ReplayedCall call = ReplayedCall::atEvent(asked.search.replays(), log, request.event);
    std::vector<Address> stack;
    for (const StackFrame& frame : asked.search.image().unwind(call.probe().tracee())) {
        stack.push_back(frame.code + 1);
    }
    return stack;
}

Address translateAddress(const Asked& asked, const AddressRequest& request) {
    const QueryContext& context = asked.inquiry.context;
    const bool isToLive = request.direction == AddressRequest::Direction::ToLive;
    const process::ProcessMemory source(isToLive ? context.past : context.live);
    if (asked.search.image().isFixed(source, request.address)) {
        return request.address;
    }
    const process::ProcessMemory target(isToLive ? context.live : context.past);
    return relocate(source, target, request.address, 0, process::ThreadWait::of(source.pid()).sp).value_or(0);
}

Done takeCheckpoint(const Asked& asked, const CheckpointRequest& request) {
    const Query& query = asked.query;
    const Mark moment = asked.stop();
    const bool inWorker = !query.mark.pending().empty() && query.mark.stops.back().thread.pointer != 0;
    if (inWorker && !asked.inquiry.doubts.texts().empty()) {
        throw SearchError("cannot tell its stop from other visits in a replay");
    }
    const auto probe = asked.search.replays().reach(moment);
    probe->catchUp(query.mark.calls);
    // The past process enters the call, and so gets to its event.
    if (inWorker && probe->event() < request.event && !probe->bringMainThreadToCall(query.mark.calls + 1)) {
        throw SearchError("does not come to the call beside its stop in a replay");
    }
    probe->publishCheckpoint(request.stop);
    return {};
}

void followValue(const Asked& asked, OriginRequest request, Provenance& result) {
    request.mark = asked.query.mark;
    using Kind = OriginRequest::Kind;
    const auto search = [&] {
        return OriginSearch(asked.inquiry, asked.search, result, request.term, request.compares);
    };
    switch (request.kind) {
    case Kind::Origin:
    case Kind::SentOrigin:
    case Kind::SentValue: {
        OriginSearch origin = search();
        if (request.kind == Kind::Origin) {
            origin.expect(request.cell);
            origin.startAt(asked.stop(), request.cell);
        } else {
            origin.startAt(request.sent, request.cell.bytes);
        }
        if (request.kind != Kind::SentValue) {
            origin.follow();
        }
        break;
    }
    case Kind::WindowOrigin:
        search().followInWindow(request.window, request.cell.bytes);
        break;
    case Kind::Operand:
        search().followOperand(request.mark, request.cell);
        break;
    case Kind::Operation:
        OriginSearch(asked.inquiry, asked.search, result).explainException(request.mark);
        break;
    case Kind::Instruction:
        explainInstruction(asked.inquiry, asked.search, request, result);
        break;
    case Kind::Held:
    case Kind::HeldCopies:
        followHeldValue(asked.inquiry, asked.search, request, result);
        break;
    }
}

void findNans(const Asked& asked, const NanRange& range, NanLinks& result) {
    NanSearch(asked.inquiry, asked.search, range, result).run([&] {
        const Mark& mark = asked.query.mark;
        return !mark.pending().empty() && mark.isTraceable() ? asked.stop()
                                                             : Mark::endOf(asked.inquiry.context.end.calls);
    });
}

} // namespace stopline::seek
