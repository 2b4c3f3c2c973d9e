#include "replay/seeker/questions/dispatch/seeker.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/threads.h"
#include "replay/seeker/mechanisms/probe/relocation.h"
#include "replay/seeker/mechanisms/search/gdb_helper.h"
#include "replay/seeker/mechanisms/search/stops/breakpoint_search.h"
#include "replay/seeker/mechanisms/search/stops/output_search.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/reverse_stepper.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/mechanisms/search/trust/live_stop.h"
#include "replay/seeker/mechanisms/search/trust/operators.h"
#include "replay/seeker/questions/origins/block_search.h"
#include "replay/seeker/questions/origins/instruction_inputs.h"
#include "replay/seeker/questions/origins/nan_search.h"
#include "replay/seeker/questions/origins/origin_search.h"
#include "replay/seeker/questions/registers/register_search.h"

namespace stopline::seek {

namespace {

Spot stepBack(Inquiry& inquiry, const HistorySearch& search, StepRequest::Way way, const Mark& stop) {
    using enum StepRequest::Way;
    if (const PythonSearch python(search); python.present() && python.covers(search.at(stop).stack)) {
        if (way == Out) {
            return python.finish(stop);
        }
        return way == Into ? python.step(stop) : python.next(stop);
    }
    const ReverseStepper stepper(search);
    const Mark from = ThreadSearch(inquiry, search).inOwnThread(stop);
    if (way == Out) {
        return authorsSpot(search.image(), stepper.finish(from));
    }
    return way == Into ? spotOf(stepper.step(from)) : stepper.nextOverInlined(from);
}

} // namespace

Answer Seeker::answer(const Query& query) {
    Answer result;
    m_inquiry.doubts.clear();
    m_inquiry.passes = 0;
    STOPLINE_LOG("query ", m_inquiry.context.number, " of kind ", query.name(), " from ", query.mark.text());
    std::string key;
    const auto begin = std::chrono::steady_clock::now();
    try {
        m_inquiry.tick();
        m_replays.refresh();
        key = AnswerCache::keyOf(query, m_inquiry, m_replays);
        if (const Answer* known = m_answers.find(key)) {
            return *known;
        }
        const Replays::Reuse reuse(m_replays);
        perform(query, result);
    } catch (const SearchError& error) {
        result.error = error.what();
    } catch (const std::exception& error) {
        result.error = std::string("cannot be searched: ") + error.what();
    }
    try {
        judge(query, std::chrono::steady_clock::now() - begin);
    } catch (const std::exception& error) {
        STOPLINE_LOG("the replays stay unchecked: ", error.what());
    }
    // The thread pool of NumPy's BLAS is no reason for doubt.
    if (m_inquiry.doubts.hasThreads() &&
        PythonSearch::hasOneThread(m_inquiry.shown() != 0 ? m_inquiry.shown()
                                                          : m_replays.roots().back().slot->pid.load())) {
        m_inquiry.doubts.erase(Doubt::Kind::Threads);
    }
    result.doubts = m_inquiry.doubts;
    STOPLINE_LOG("answer ", m_inquiry.context.number, " after ", m_inquiry.passes, " hits: ",
                 result.error.empty()
                     ? diagnostics::joinText(result.spot.moment.text(), ", line ", result.spot.line, ", ",
                                             result.links.size(), " links")
                     : result.error);
    for (const std::string& doubt : result.doubts.texts()) {
        STOPLINE_LOG("doubt: ", doubt);
    }
    if (m_inquiry.trust.state() == trust::State::Unchecked) { // the cache has no report
        m_answers.add(key, result);
    }
    return result;
}

void Seeker::judge(const Query& query, std::chrono::nanoseconds searchTime) {
    constexpr int kSearchPerCheck = 8;
    m_races.allow(searchTime / kSearchPerCheck);
    trust::Report& report = m_inquiry.trust;
    if (!report.hasReplayed()) {
        return;
    }
    const LastHitRequest hit = query.as<LastHitRequest>().value_or(LastHitRequest());
    for (const Site& site : hit.sites) {
        doubtCodeOfOperator(m_inquiry, m_image, site.address);
    }
    if (m_inquiry.doubts.contains(Doubt::Kind::OtherValue)) {
        doubtAnyOperator(m_inquiry, m_image);
    }
    if (const auto race = searchedBuild == 0 && m_image.hasLines() ? m_races.within(report) : std::nullopt) {
        report.raise(*race);
        m_inquiry.doubts.erase(Doubt::Kind::OtherValue);
    }
    if (searchedBuild == 0 && !m_inquiry.doubts.contains(Doubt::Kind::OtherValue) &&
        m_unset.explain(report, searchTime + std::chrono::seconds(1))) {
        m_inquiry.doubts.withdraw(std::exchange(report.doubt, {}).reason);
        report.signs = 0;
    }
    const trust::Doubt& doubt = report.doubt;
    if (doubt.sign != trust::Sign::None && doubt.sign != trust::Sign::Diverged &&
        doubt.sign != trust::Sign::MissedStop) {
        const std::string line = lineOfSite(m_image, doubt.site);
        m_inquiry.doubts.reword(doubt.reason, line.empty() ? doubt.reason : doubt.reason + " (" + line + ")");
    }
}

Address Seeker::translate(Address address, int from, int to) {
    const process::ProcessMemory source(from);
    return m_image.isFixed(source, address) ? address
                                            : relocate(source, process::ProcessMemory(to), address, 0,
                                                       process::ThreadWait::of(source.pid()).sp)
                                                  .value_or(0);
}

void Seeker::takeCheckpoint(const Query& query, const CheckpointRequest& request) {
    const Mark moment = resolveStop(m_inquiry, m_search, query.mark);
    const bool inWorker = !query.mark.pending().empty() && query.mark.stops.back().thread.pointer != 0;
    if (inWorker && !m_inquiry.doubts.texts().empty()) {
        throw SearchError("cannot tell its stop from other visits in a replay");
    }
    const auto probe = m_replays.reach(moment);
    probe->catchUp(query.mark.calls);
    // The past process enters the call, and so gets to its event.
    if (inWorker && probe->event() < request.event && !probe->bringMainThreadToCall(query.mark.calls + 1)) {
        throw SearchError("does not come to the call beside its stop in a replay");
    }
    probe->publishCheckpoint(request.stop);
}

void Seeker::followValue(const OriginRequest& request, Answer& result) {
    using Kind = OriginRequest::Kind;
    const auto search = [&] {
        return OriginSearch(m_inquiry, m_search, result, request.term, request.compares);
    };
    switch (request.kind) {
    case Kind::Origin:
    case Kind::SentOrigin:
    case Kind::SentValue: {
        OriginSearch origin = search();
        if (request.kind == Kind::Origin) {
            origin.expect(request.cell);
            origin.startAt(resolveStop(m_inquiry, m_search, request.mark), request.cell);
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
        OriginSearch(m_inquiry, m_search, result).explainException(request.mark);
        break;
    case Kind::Instruction:
        explainInstruction(m_inquiry, m_search, request, result);
        break;
    case Kind::Held:
    case Kind::HeldCopies:
        followHeldValue(m_inquiry, m_search, request, result);
        break;
    }
}

void Seeker::perform(const Query& query, Answer& result) {
    const QueryContext& context = m_inquiry.context;
    m_inquiry.coverage =
        Coverage(double(context.end.calls + 1) -
                 double(std::min(m_replays.roots().front().firstSegment, context.end.calls)));
    // A checkpoint has no breakpoints in its code, and outlives the rank.
    const int newest = m_replays.roots().back().slot->pid.load();
    m_image.map(newest);
    if (!query.is<CheckpointRequest, AddressRequest, CallDataRequest, CallStackRequest>()) {
        m_image.readLines(newest, query.libraries, m_inquiry.tick);
    }
    const auto stop = [&] { return resolveStop(m_inquiry, m_search, query.mark); };
    if (const auto step = query.as<StepRequest>()) {
        result.spot = stepBack(m_inquiry, m_search, step->way, stop());
    } else if (const auto hit = query.as<LastHitRequest>()) {
        findLastHit(m_inquiry, m_search, stop(), hit->sites, result);
    } else if (const auto origin = query.origin()) {
        followValue(*origin, result);
    } else if (const auto send = query.as<PendingSendRequest>()) {
        OriginSearch(m_inquiry, m_search, result, send->term, send->compares).followPendingSend(*send);
    } else if (const auto nans = query.as<NanRange>()) {
        NanSearch(m_inquiry, m_search, *nans, result).run([&] {
            return !query.mark.pending().empty() && query.mark.isTraceable() ? stop()
                                                                             : Mark::endOf(context.end.calls);
        });
    } else if (const auto registers = query.as<RegisterRequest>()) {
        answerAboutRegisters(m_inquiry, m_search, stop(), *registers, result);
    } else if (const auto evaluation = query.as<EvaluateRequest>()) {
        result.spot.moment = stop();
        result.result = wire::Box::of(askGdbHelper(m_inquiry, *m_replays.reach(result.spot.moment),
                                                   "calls.evaluate", evaluation->arguments));
    } else if (const auto data = query.as<CallDataRequest>()) {
        result.parts = ReplayedCall::atEvent(m_replays, CallLog(m_inquiry, m_replays), data->sent.event)
                           .payload(data->sent.edge);
    } else if (const auto stack = query.as<CallStackRequest>()) {
        const CallLog log(m_inquiry, m_replays);
        const ReplayedCall call = ReplayedCall::atEvent(m_replays, log, stack->event);
        for (const StackFrame& frame : m_image.unwind(call.probe().tracee())) {
            result.stack.push_back(frame.code + 1);
        }
    } else if (const auto output = query.as<OutputRequest>()) {
        result.spot = findOutput(m_inquiry, m_search, *output);
    } else if (query.is<LastLineRequest>()) {
        result.spot = PythonSearch(m_search).present()
                          ? PythonSearch(m_search).step(Mark::endOf(context.end.calls))
                          : spotOf(ReverseStepper(m_search).lastLine(context.end.calls));
    } else if (const auto checkpoint = query.as<CheckpointRequest>()) {
        takeCheckpoint(query, *checkpoint);
    } else if (const auto block = query.as<BlockRequest>()) {
        findBlock(m_inquiry, m_search, stop(), *block, result);
    } else if (const auto memory = query.as<AddressRequest>()) {
        result.address = memory->direction == AddressRequest::Direction::ToLive
                             ? translate(memory->address, context.past, context.live)
                             : translate(memory->address, context.live, context.past);
    } else {
        m_extension(m_inquiry, m_search, query, result);
    }
}

} // namespace stopline::seek
