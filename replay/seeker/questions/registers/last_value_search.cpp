#include "replay/seeker/questions/registers/last_value_search.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/debuginfo/function_names.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/probe/relocation.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/questions/registers/frame_recorder.h"

#include <algorithm>
#include <cstring>
#include <elfutils/libdwfl.h>
#include <ranges>

namespace stopline::seek {

namespace {

using expression::FrameCode;
using expression::StatementStart;
using Loop = expression::FlowGraph::Loop;

constexpr const char* kNoLocation = "the compiler has not kept it";
constexpr const char* kNotYet = "it has had no location yet in this call";
constexpr const char* kNotInIteration = "it has had no location yet in this iteration";

/// Goes backwards through the path of a frame, and keeps what that tells about one variable.
class Trail {
  public:
    Trail(const FrameCode& code, const expression::FrameVariable& variable, int stopLine)
        : m_code(code), m_variable(variable), m_currentLine(stopLine) {
        if (variable.visible.empty()) {
            end(variable.ranges.empty() ? kNoLocation : notYet());
        }
    }

    [[nodiscard]] bool open() const { return !m_result; }
    [[nodiscard]] bool canBeSeenIn(const Loop& loop) const {
        return open() && (loop.body.empty() || m_variable.isVisibleIn(loop));
    }
    [[nodiscard]] LastValue& result() { return m_result.value(); }
    [[nodiscard]] const char* notYet() const {
        const bool inLoop = std::ranges::any_of(m_code.graph().loops(), [this](const Loop& loop) {
            return m_variable.restarts.contains(loop.header) && loop.body.contains(m_code.stop().first);
        });
        return inLoop && !m_variable.parameter ? kNotInIteration : kNotYet;
    }

    void end(const std::string& whyNone) {
        if (open()) {
            m_result = LastValue{whyNone};
        }
    }

    void pass(const FramePath& path, const std::optional<FramePath::Sighting>& sighting) {
        for (std::size_t step = path.steps.size(); open() && step-- > 0;) {
            const Address pc = path.steps[step];
            const bool isStop =
                path.reachesStop && step + 1 == path.steps.size() && pc == m_code.stop().first;
            const bool seen = sighting && sighting->step == step;
            for (const StatementStart& statement : std::views::reverse(m_code.statementsAt(pc))) {
                if ((!isStop || statement.view <= m_code.stop().second) &&
                    (!seen || statement.view >= sighting->view)) {
                    passStatement(statement, seen && statement.view == sighting->view);
                }
            }
            if (seen && open()) {
                conclude(path, *sighting);
            } else {
                passInstruction(pc);
            }
        }
    }

    /// Passes iterations that were not recorded.
    void skip(const Loop& loop) {
        if (canBeSeenIn(loop)) {
            end("it has had no location in the last iterations of a loop");
        }
        m_currentLine = 0;
        for (const Address pc : loop.body) {
            for (const StatementStart& statement : m_code.statementsAt(pc)) {
                passStatement(statement, false);
            }
            passInstruction(pc);
        }
    }

  private:
    void passStatement(const StatementStart& statement, bool seenHere) {
        // A parameter has its value at the start of its function, and another variable after its declaration.
        if (statement.declares(m_variable.declaration) ||
            (statement.declares(m_function) && !(seenHere && m_variable.parameter))) {
            end(notYet());
        }
        // The statement at the stop has not assigned its result yet.
        if (statement.line != m_currentLine || (m_marks && m_code.marksStatements())) {
            m_currentLine = 0;
            m_since.insert({statement.line, statement.column});
        }
        m_marks = true;
    }

    void passInstruction(Address pc) {
        if (m_variable.restarts.contains(pc)) {
            end(notYet());
        }
        for (const Loop& loop : m_code.graph().loops()) {
            if (loop.header == pc && loop.body.contains(m_code.stop().first)) {
                m_repeated.insert(&loop);
            }
        }
    }

    void conclude(const FramePath& path, const FramePath::Sighting& sighting) {
        const Address pc = path.steps[sighting.step];
        LastValue value{{}, sighting.held, sighting.held.bytes, m_code.lineBefore(pc)};
        value.earlierIteration =
            std::ranges::any_of(m_repeated, [pc](const Loop* loop) { return loop->body.contains(pc); });
        if (const auto [step, statement] = statementOf(path, sighting); statement != nullptr) {
            value.line = statement->line;
            const bool begins = step == sighting.step && statement->view == sighting.view;
            const bool isResult = m_variable.rangeAt({path.steps[step], statement->view}) == nullptr ||
                                  sighting.otherValueAt >= step;
            if (!begins && !isResult && (statement->line != m_currentLine || m_marks)) {
                m_since.insert({statement->line, statement->column});
            }
        }
        value.since.assign(m_since.begin(), m_since.end());
        m_result = std::move(value);
    }

    [[nodiscard]] std::pair<std::size_t, const StatementStart*>
    statementOf(const FramePath& path, const FramePath::Sighting& sighting) const {
        for (std::size_t step = sighting.step + 1; step-- > 0;) {
            for (const StatementStart& one : std::views::reverse(m_code.statementsAt(path.steps[step]))) {
                if (step < sighting.step || one.view <= sighting.view) {
                    return {step, &one};
                }
            }
        }
        return {0, nullptr};
    }

    const FrameCode& m_code;
    const expression::FrameVariable& m_variable;
    StatementStart m_function = m_code.declaration();
    int m_currentLine;    ///< of the stop; 0: an earlier statement has been passed
    bool m_marks = false; ///< any statement has been passed
    std::set<SourcePoint> m_since;
    std::set<const Loop*> m_repeated; ///< the loops around the stop whose headers have been passed
    std::optional<LastValue> m_result;
};

/// Records the frame's path in pieces, the latest first, until every trail has ended. Of a long loop it
/// records only the last iterations.
class FrameHistory {
  public:
    FrameHistory(const HistorySearch& search, const FrameCode& code, const StackFrame& frame,
                 FrameRecorder& recorder, std::vector<Trail>& trails)
        : m_search(search), m_code(code), m_frame(frame), m_recorder(recorder), m_trails(trails),
          m_later(frame.pc) {}

    void run(const Mark& stop, bool innermost, Address anchor) {
        if (innermost && m_frame.pc == m_code.entry()) {
            follow({Position::on(stop), stop}, true, {}, 0);
            endAll();
        }
        const std::set<Address> starts{anchor, m_code.entry()};
        Mark to = stop;
        const std::vector<Window> windows = m_search.windowsBefore(stop);
        for (auto window = windows.begin(); window != windows.end() && anyOpen(); ++window) {
            if (const Loop* loop = to == window->to && endsReplay(*window) ? loopOfMain(*window) : nullptr) {
                std::ranges::for_each(m_trails, [loop](Trail& one) { one.skip(*loop); });
                to = window->from.at;
            } else if (const auto start = m_search.lastIn(
                           *window, m_search.inFrame(m_frame, {starts.begin(), starts.end()}))) {
                follow({start->hit.position, to}, innermost && to == stop, {}, 0);
                endAll();
            } else if (endsReplay(*window)) {
                follow({window->from, to}, innermost && to == stop, {}, 0);
                to = window->from.at;
            }
        }
        endAll(m_search.replays().roots().front().firstSegment == 0
                   ? "it has had no location since MPI was initialised"
                   : m_search.nothingFound("location for it").what());
    }

  private:
    [[nodiscard]] bool anyOpen() const { return std::ranges::any_of(m_trails, &Trail::open); }

    void endAll(const char* why = nullptr) {
        for (Trail& trail : m_trails) {
            trail.end(why != nullptr ? why : trail.notYet());
        }
    }

    /// No replay leads from an earlier window into this one.
    [[nodiscard]] bool endsReplay(const Window& window) const {
        const Replays& replays = m_search.replays();
        return window.from.at == Mark{replays.rootOf(window.from.at.calls).firstSegment} ||
               std::ranges::count(replays.assignments(), window.from.at) != 0;
    }

    /// The main program runs once. So it has spent a window in an outermost loop if it is there at both ends.
    /// Null unless that window can be skipped.
    [[nodiscard]] const Loop* loopOfMain(const Window& window) {
        const auto& loops = m_code.graph().loops();
        const auto loop =
            std::ranges::find_if(loops, [this](const Loop& one) { return one.body.contains(m_later); });
        if (m_frame.function == nullptr ||
            (m_frame.function->symbol != "main" && !debuginfo::isFortranMain(m_frame.function->symbol)) ||
            loop == loops.end() || m_first ||
            std::ranges::any_of(m_trails, [&loop](const Trail& one) { return one.canBeSeenIn(*loop); })) {
            return nullptr;
        }
        const Stack stack = m_search.at(window.from.at).stack;
        const auto own = std::ranges::find(stack, m_frame.cfa, &StackFrame::cfa);
        if (own == stack.end() || !loop->body.contains(own->pc)) {
            return nullptr;
        }
        m_later = own->pc;
        return &*loop;
    }

    /// The loops with the headers in `settled` begin no further iteration in the window.
    void follow(const Window& window, bool endsAtStop, std::set<Address> settled, int peeled) {
        const FramePath path = m_recorder.record(window, endsAtStop);
        STOPLINE_LOG("recorded ", path.steps.size(), " instructions of the frame from ",
                     window.from.at.text());
        if (path.inLoop) {
            followLoop({path.inLoop->position, window.to}, path.inLoop->trigger.address, endsAtStop,
                       std::move(settled), peeled);
        } else if (path.lost || (path.returnsTo != 0 && path.returnsTo != m_later)) {
            endAll("its call cannot be traced back that far; an exception may have passed through it");
        }
        for (std::size_t i = 0; i < m_trails.size(); ++i) {
            m_trails[i].pass(path, path.sightings[i]);
        }
        m_later = path.steps.empty() ? m_later : path.steps.front();
        m_first = false;
    }

    /// The window starts at `pc`, in a loop that is too long for single steps.
    void followLoop(const Window& window, Address pc, bool endsAtStop, std::set<Address> settled,
                    int peeled) {
        constexpr int kMostPeeled = 2;
        const Loop unknown{pc};
        std::vector<const Loop*> around;
        for (const Loop& loop : m_code.graph().loops()) {
            if (loop.body.contains(pc) && !settled.contains(loop.header)) {
                around.push_back(&loop);
            }
        }
        if (around.empty() || around.back()->header != pc) {
            around.push_back(&unknown);
        }
        for (const Loop* loop : around) {
            const std::set<Address> outer = settled;
            settled.insert(loop->header);
            const auto last = m_search.lastIn(window, m_search.inFrame(m_frame, {loop->header}));
            if (!last || last->moment() == window.from.at) {
                continue;
            }
            follow({last->hit.position, window.to}, endsAtStop, settled, peeled);
            const Mark& from = window.from.at;
            if (peeled < kMostPeeled &&
                std::ranges::any_of(m_trails, [loop](const Trail& one) { return one.canBeSeenIn(*loop); })) {
                followLoop({from.leadsTo(last->moment()) ? Position::on(from) : window.from, last->moment()},
                           pc, false, outer, peeled + 1);
            } else {
                std::ranges::for_each(m_trails, [loop](Trail& one) { one.skip(*loop); });
            }
            return;
        }
        follow(window, endsAtStop, settled, peeled);
    }

    const HistorySearch& m_search;
    const FrameCode& m_code;
    StackFrame m_frame;
    FrameRecorder& m_recorder;
    std::vector<Trail>& m_trails;
    Address m_later; ///< the first instruction of the pieces so far
    bool m_first = true;
};

FrameCode codeOfFrame(const HistorySearch& search, const StackFrame& frame, const StoppedFrame& wanted) {
    debuginfo::ProcessImage& files = search.image().files();
    const auto function = frame.function != nullptr ? files.functionAt(frame.code) : std::nullopt;
    if (!function) {
        throw SearchError("has no debug information for this frame that libdw can read. With -gsplit-dwarf, "
                          "the .dwo files must be where they were built");
    }
    expression::CodePoint point{files.withDebugInformation(files.fileAt(frame.code)), frame.code};
    dwfl_module_getdwarf(point.module, &point.bias);
    point.function = *function;
    const process::ProcessMemory memory(search.replays().roots().back().slot->pid.load());
    return {[&memory](Address at, std::uint64_t size) { return DetourView(memory).code(at, size); }, point,
            wanted.inlineDepth, wanted.line};
}

/// A heap block can lie elsewhere in the process that the user sees.
void translatePointer(const Inquiry& inquiry, const HistorySearch& search, const Mark& stop,
                      const Probe& atStop, LastValue& value) {
    Address pointer = 0;
    value.shown.copy(reinterpret_cast<char*>(&pointer), sizeof pointer);
    const std::vector<process::ProcessMemory::Region> regions = atStop.memory().regions();
    if (search.image().isFixed(atStop.memory(), pointer) || regions.empty() ||
        pointer < regions.front().begin || pointer >= regions.back().end ||
        !search.image().files().fileAt(pointer).empty()) {
        return;
    }
    const Replays& replays = search.replays();
    const auto moved = replays.rootOf(value.held.moment.calls).lineage == replays.rootOf(stop.calls).lineage
                           ? relocate(atStop.memory(), process::ProcessMemory(inquiry.shown()), pointer, 0,
                                      atStop.registers().sp() - processor::kRedZone)
                           : std::nullopt;
    value.foreignAddress = !moved;
    pointer = moved.value_or(pointer);
    value.shown.assign(reinterpret_cast<const char*>(&pointer), sizeof pointer);
}

} // namespace

std::vector<LastValue> findLastValues(Inquiry& inquiry, const HistorySearch& search, const Mark& stop,
                                      const RegisterRequest& request) {
    constexpr std::size_t kMostFrames = 10'000;
    auto probe = search.replays().reach(stop);
    const Stack stack = search.image().unwind(probe->tracee(), kMostFrames);
    auto frame = stack.begin();
    for (Address sp = probe->registers().sp();
         frame != stack.end() && (frame->pc != request.frame.pc || sp != request.frame.sp);) {
        sp = frame++->cfa;
    }
    probe.reset();
    if (frame == stack.end()) {
        throw SearchError("does not have this frame in a replay; select the thread that has stopped");
    }
    const FrameCode code = codeOfFrame(search, *frame, request.frame);
    std::vector<expression::FrameVariable> variables;
    variables.reserve(request.parts.size());
    std::vector<Trail> trails;
    trails.reserve(request.parts.size());
    for (const LocalPart& part : request.parts) {
        trails.emplace_back(code, variables.emplace_back(code.variable(part.variable, part.line)),
                            request.frame.line);
    }
    const bool follows = request.task == RegisterRequest::Task::Starts;
    if (std::ranges::any_of(trails, &Trail::open)) {
        FrameRecorder recorder(search, code, *frame, variables, request.parts, !follows);
        FrameHistory(search, code, *frame, recorder, trails)
            .run(ThreadSearch(inquiry, search).inOwnThread(stop), frame == stack.begin(),
                 code.anchorOf(variables));
    }
    std::vector<LastValue> values;
    for (Trail& trail : trails) {
        LastValue& value = values.emplace_back(std::move(trail.result()));
        if (value.whyNone.empty() && request.parts[values.size() - 1].pointer) {
            if (!probe) {
                probe = search.replays().reach(stop);
            }
            translatePointer(inquiry, search, stop, *probe, value);
        }
    }
    return values;
}

} // namespace stopline::seek
