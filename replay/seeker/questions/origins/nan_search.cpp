#include "replay/seeker/questions/origins/nan_search.h"

#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/probe/history_advice.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/questions/origins/discarded_value.h"
#include "replay/seeker/questions/origins/math_call.h"

#include <algorithm>

namespace stopline::seek {

namespace {

/// So many exceptions of known lines in a row switch their kind of trap off for a while.
constexpr int kMostRepeats = 16;

Trigger exceptionTrigger(std::uint32_t exceptions) {
    return {Trigger::Kind::Exception, 0, exceptions};
}

/// After a blow-up, nearly every function raises exceptions.
bool isFlooded(std::uint64_t repeats, const NanLinks& found, const NanRange& range) {
    constexpr std::uint64_t kFlood = 1500;
    return repeats > kFlood && !found.links.empty() && !range.toTheEnd;
}

const char* nameOfException(std::uint32_t exception) {
    switch (exception) {
    case flow::kInvalid:
        return "invalid operation";
    case flow::kOverflow:
        return "overflow";
    default:
        return "division by zero";
    }
}

} // namespace

std::string describeOperation(ProgramImage& image, const Stack& stack, const flow::Flow& flow) {
    const std::uint32_t exception = flow::exceptionOf(flow);
    const std::string kind = nameOfException(exception);
    const StackFrame* caller = programFrame(stack);
    if (mathCodeAt(image, stack.front().pc) != MathCode::None) {
        return kind + " in the math library";
    }
    if (!image.files().isInSegment(stack.front().pc) && image.files().symbolAt(stack.front().pc).empty()) {
        return kind + ", " + flow::formulaOf(flow) + " in JIT-compiled code";
    }
    return kind + ", " + flow::formulaOf(flow) +
           (caller != &stack.front()
                ? " in " + image.nameAt(caller != nullptr ? std::prev(caller)->code : stack.front().pc)
                : "");
}

NanSearch::NanSearch(Inquiry& inquiry, const HistorySearch& search, const NanRange& range, NanLinks& answer)
    : m_inquiry(inquiry), m_search(search), m_range(range), m_answer(answer),
      m_lines(range.knownLines.begin(), range.knownLines.end()) {}

bool NanSearch::mayClearFlags() const {
    // A script may have imported NumPy after its last checkpoint.
    return PythonSearch(m_search).present() ||
           std::ranges::any_of(m_search.image().files().files(), [](const std::string& path) {
               return path.find("/numpy/") != std::string::npos;
           });
}

std::uint64_t NanSearch::firstSuspectSegment() const {
    Replays& replays = m_search.replays();
    const std::vector<Root>& roots = replays.roots();
    const auto isClean = [&replays](const Root& root) {
        return replays.reach({root.firstSegment})->tracee().raisedExceptions() == 0;
    };
    if (roots.front().firstSegment != 0 && !isClean(roots.front())) {
        m_inquiry.doubts.insert("had raised an exception before event " +
                                std::to_string(roots.front().info.event) + ", where its history starts" +
                                historyAdvice(m_inquiry.control));
    }
    if (!m_range.trustsFlags || mayClearFlags()) {
        return roots.front().firstSegment;
    }
    return std::prev(std::partition_point(roots.begin() + 1, roots.end(), isClean))->firstSegment;
}

void NanSearch::run(const std::function<Mark()>& present) {
    const std::uint64_t last = m_inquiry.context.end.calls;
    const std::vector<Root>& roots = m_search.replays().roots();
    for (std::uint64_t from = m_range.firstSegment != 0 ? m_range.firstSegment : firstSuspectSegment();
         from <= last;) {
        const auto later = std::ranges::upper_bound(roots, from, {}, &Root::firstSegment);
        const std::uint64_t to = later != roots.end() ? std::min(later->firstSegment, last) : last;
        if (from == last) {
            m_answer.nextSegment = scan({last}, present());
            return;
        }
        const std::uint64_t stopped = scan({from}, {to});
        from = stopped != 0 ? stopped : to;
        if (!m_answer.links.empty() && !m_range.toTheEnd) {
            m_answer.nextSegment = from;
            return;
        }
    }
}

std::uint64_t NanSearch::scan(Mark from, const Mark& to) {
    Replays& replays = m_search.replays();
    auto probe = replays.reach(from);
    probe->tracee().awaitRestoredThreads();
    for (const Mark& next : replays.waypoints(from, to)) {
        if (const std::uint64_t stopped = scanPart(*probe, std::exchange(from, next), next);
            stopped != 0 || next == to) {
            return stopped;
        }
        probe = replays.passWaypoint(std::move(probe), next);
    }
    return 0;
}

std::uint64_t NanSearch::scanPart(Probe& probe, const Mark& from, const Mark& to) {
    constexpr std::uint64_t kEnoughRepeats = 500;
    Position position = Position::on(from);
    std::uint32_t trapped = flow::kFloatExceptions;
    Address pauseEnd = 0;
    m_segment = {};
    while (true) {
        // A pause of the traps ends with its segment at the latest.
        const bool pauses = trapped != flow::kFloatExceptions;
        const Mark goal = pauses && position.at.calls < to.calls ? Mark{position.at.calls + 1} : to;
        Observed observed;
        observed.code.assign(pauses && pauseEnd != 0 ? 1 : 0, pauseEnd);
        observed.others.assign(trapped != 0 ? 1 : 0, exceptionTrigger(trapped));
        Walk walk(probe, position, goal, observed);
        std::optional<Hit> hit;
        std::uint32_t frequent = 0;
        while (frequent == 0 && (hit = walk.next()) && hit->trigger.kind == Trigger::Kind::Exception) {
            frequent = onException(*hit, probe, trapped) & trapped;
        }
        if (!hit &&
            (goal == to || (m_repeats > kEnoughRepeats && !m_answer.links.empty() && !m_range.toTheEnd))) {
            return goal == to ? 0 : goal.calls;
        }
        if (frequent != 0 && hit->position.at.calls == to.calls && !m_answer.links.empty() &&
            !m_range.toTheEnd) {
            return to.calls; // the last segment can be an endless loop
        }
        position = hit ? hit->position : Position::on(goal);
        trapped = frequent != 0 ? trapped & ~frequent : flow::kFloatExceptions;
        pauseEnd = frequent != 0 ? endOfPause(probe) : 0;
        m_segment.repeats = 0;
    }
}

/// The hits of threads are counted from the start of the segment, so their traps cannot come back within it.
Address NanSearch::endOfPause(Probe& probe) {
    if (probe.tracee().hasThreads() || isFlooded(m_repeats, m_answer, m_range)) {
        return 0;
    }
    const Stack stack = m_search.image().unwind(probe.tracee());
    const std::size_t level = ++m_segment.pauses[stack.front().pc];
    return level < stack.size() ? stack[level].pc : 0;
}

bool NanSearch::discards(const flow::Instruction& instruction, const std::vector<flow::Flow>& flows,
                         const Spot& spot, Probe& probe) {
    constexpr std::size_t kMostReplays = 4;
    const Function* function = m_search.image().functionAt(instruction.address);
    std::vector<flow::Part> results;
    for (const flow::Flow& one : flows) {
        if (flow::exceptionOf(one) != 0) {
            results.push_back(one.to);
        }
    }
    std::size_t& count =
        m_discards[{instruction.address, flow::exceptionOf(*std::ranges::find_if(flows, flow::exceptionOf))}];
    if (count == kMostReplays) {
        m_inquiry.doubts.insert("computes and discards NaNs or infinities at " + spot.place() +
                                "; only the first ones were followed");
        return true;
    }
    const bool isGone = function != nullptr && isOptimisedAt(m_search.image().files(), instruction.address) &&
                        mayBeDiscarded(probe.memory(), instruction, results.front()) &&
                        isDiscarded(m_search.image(), *m_search.replays().reach(spot.moment), results);
    count += isGone ? 1 : 0;
    return isGone;
}

std::uint32_t NanSearch::onException(const Hit& hit, Probe& probe, std::uint32_t trapped) {
    Tracee& tracee = probe.tracee();
    const bool other = hit.thread != 0;
    const Registers registers = other ? tracee.otherRegisters() : probe.registers();
    if (m_segment.number != hit.position.at.calls) {
        m_segment = {hit.position.at.calls};
    }
    const flow::Instruction* instruction = m_code.at(probe.memory(), registers.pc());
    const std::vector<flow::Flow> flows =
        instruction != nullptr ? flow::flowsOf(*instruction, other ? tracee.otherMachine() : tracee.machine())
                               : std::vector<flow::Flow>();
    std::uint32_t exceptions = 0;
    const flow::Flow* bad = nullptr;
    for (const flow::Flow& one : flows) {
        exceptions |= flow::exceptionOf(one);
        bad = bad == nullptr && (exceptions & trapped) != 0 ? &one : bad;
    }
    exceptions = exceptions != 0 ? exceptions : flow::kInvalid; // a comparison, or a conversion to an integer
    std::vector<std::uint32_t>& raised = m_segment.raised[registers.threadPointer()];
    raised.push_back(exceptions);

    const Stack stack = m_search.image().unwind(tracee, registers);
    Mark moment = hit.position.at;
    if (tracee.hasThreads()) {
        moment = inThread(m_segment.number, registers.threadPointer())
                     .then(exceptionTrigger(trapped),
                           std::uint64_t(std::ranges::count_if(
                               raised, [trapped](std::uint32_t one) { return (one & trapped) != 0; })));
    }
    Spot spot = authorsSpot(m_search.image(), {{hit.trigger, Position::on(moment)}, stack, probe.event()});
    if (const PythonSearch python(m_search); python.covers(stack) && !other) {
        const auto [known, isNew] = m_pythonLines.try_emplace(PythonSearch::lastLineOfUser(probe).line);
        const Spot& line = known->second = isNew ? python.next(moment) : known->second;
        spot = {spot.moment, spot.event, spot.pc, line.file, line.line, line.function};
    }
    const std::string line = spot.place();
    const bool unknown = flows.empty() || flows.front().operation == flow::Operation::Unknown;
    if (unknown) {
        m_inquiry.doubts.insert("raises an exception at " + line + " in an instruction that is not followed");
    }
    if (bad != nullptr && probe.replay().inCall.load() == 0 && !m_lines.contains(line) &&
        !discards(*instruction, flows, spot, probe)) {
        m_lines.insert(line);
        m_answer.links.push_back({Link::Kind::Computed, spot, flow::resultOf(*bad),
                                  describeOperation(m_search.image(), stack, *bad)});
        return 0;
    }
    ++m_repeats;
    if (++m_segment.repeats < kMostRepeats && !isFlooded(m_repeats, m_answer, m_range)) {
        return 0;
    }
    m_inquiry.doubts.insert(
        "repeats an exception very often, which hides others of its kind until the function returns");
    return exceptions;
}

} // namespace stopline::seek
