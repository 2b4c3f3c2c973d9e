// Compares a rank's state between the iterations of a loop.
#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/probe/saved_registers.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/questions/experiment/free_replay.h"
#include "replay/seeker/questions/experiment/loop_exits.h"
#include "replay/seeker/questions/experiment/program_state.h"
#include "replay/seeker/questions/process_state/memory_names.h"

#include <ranges>
#include <sys/syscall.h>

namespace stopline::experiment {

namespace {

class LoopExamination {
  public:
    explicit LoopExamination(const Setup& setup)
        : m_setup(setup), m_log(setup.inquiry, setup.search.replays()), m_pc(setup.request.until) {}

    /// Compares the state at a visit with that at the next ones. False if there is none.
    bool compareFrom(const seek::Mark& start) {
        constexpr std::uint64_t kMostMemory = std::uint64_t{1} << 30;
        const std::uint64_t mostVisits = m_pc != 0 ? 4096 : 64;
        FreeReplay replay(m_setup, start);
        seek::Probe& probe = replay.probe();
        m_start = m_end = start;
        m_stack = m_setup.search.image().unwind(probe.tracee());
        const ProgramState first(m_setup.search.image(), probe, kMostMemory, ProgramState::Extent::Whole);
        const std::string registers = registersOf(probe);
        std::vector<seek::Address> fewest(kManyWords);
        runWithin(m_setup.inquiry, std::chrono::seconds(1), [&] {
            for (std::uint64_t visits = 1; visits <= mostVisits && !m_loop.repeats && nextVisit(replay);
                 ++visits) {
                m_end = m_pc == 0 || replay.segment() != start.calls
                            ? seek::Mark::endOf(replay.segment())
                            : start.then(seek::Trigger::code(m_pc), visits);
                const bool sameRegisters = registersOf(probe) == registers;
                if (sameRegisters || visits == 1) {
                    const ProgramState now(m_setup.search.image(), probe, kMostMemory,
                                           ProgramState::Extent::Whole);
                    const std::vector<seek::Address> changed = first.differences(now, kManyWords);
                    fewest = changed.size() < fewest.size() ? changed : fewest;
                    m_loop.repeats = changed.empty() && sameRegisters && now.registers == first.registers;
                }
            }
        });
        m_loop.repeats = m_loop.repeats && first.isComplete && !m_hasInput && !probe.tracee().hasThreads() &&
                         !m_log.hasInputAfter(start.calls);
        m_changed = fewest;
        return m_end != start;
    }

    Loop run() {
        const Witness& at = m_setup.request.witness;
        bool returns = false;
        if (m_pc == 0) {
            returns = compareFrom(seek::Mark::endOf(m_log.callOfEvent(at.sent.event) - 1));
        }
        // The first visits of an address can belong to a loop that has ended.
        for (const std::uint64_t visits : {1000U, 1'000'000U}) {
            if (m_pc != 0 && !m_loop.repeats) {
                runWithin(m_setup.inquiry, std::chrono::seconds(3),
                          [&] { returns = compareFrom(at.moment.then(seek::Trigger::code(m_pc), visits)); });
            }
        }
        if (!returns) {
            throw seek::SearchError("does not come back to the same place");
        }
        nameChanges();
        findExits();
        return m_loop;
    }

  private:
    static constexpr std::size_t kManyWords = 100;
    using Stop = FreeReplay::Stop;

    /// In a call, only those count that ProgramState has.
    [[nodiscard]] std::string registersOf(seek::Probe& probe) const {
        return m_pc != 0 ? seek::savedRegistersOf(probe.tracee().pid()) : std::string();
    }

    bool nextVisit(FreeReplay& replay) {
        const seek::Resumption how{std::vector(m_pc != 0 ? 1 : 0, seek::Trigger::code(m_pc)), true};
        for (Stop stop = replay.advance(how); !FreeReplay::isOver(stop); stop = replay.advance(how)) {
            const std::string_view name = stop == Stop::Call ? replay.call().name : "MPI_";
            const bool asksWorld = !name.starts_with("MPI_") || name == "MPI_Wtime" ||
                                   name.starts_with("MPI_File") || name.starts_with("MPI_Test") ||
                                   name.ends_with("robe");
            m_hasInput = m_hasInput || asksWorld ||
                         (stop == Stop::SystemCall && replay.probe().registers().systemCall() != SYS_write);
            if (stop == Stop::Hit ||
                (stop == Stop::Call && m_pc == 0 &&
                 std::ranges::equal(m_setup.search.image().unwind(replay.probe().tracee()), m_stack, {},
                                    &seek::StackFrame::pc, &seek::StackFrame::pc))) {
                return true;
            }
        }
        return false;
    }

    void nameChanges() {
        constexpr std::size_t kFewWords = 8;
        m_loop.changedWords = m_changed.size();
        const auto probe = m_setup.search.replays().reach(m_start);
        verify::AddressSpace space(probe->tracee().pid());
        for (const seek::Address address :
             m_changed.size() <= kFewWords ? m_changed : std::vector<seek::Address>()) {
            m_loop.changedNames.push_back(
                verify::nameMemory(probe->tracee().pid(), probe->registers().inDwarfOrder(), address,
                                   space.blockAt(address).value_or(verify::Range()), m_setup.inquiry.tick)
                    .element);
        }
    }

    void findExits() {
        const int pid = m_setup.search.replays().roots().back().slot->pid.load();
        const process::ProcessMemory memory(pid);
        std::vector<expression::FlowGraph::Loop> loops; // the outermost first
        std::vector<std::vector<seek::Address>> guards; // of each loop
        std::set<seek::Address> code;
        // A loop that the rank has left since does not count.
        const seek::Mark last{m_setup.inquiry.context.end.calls};
        const seek::Stack latest = m_pc != 0 ? m_stack : m_setup.search.at(last).stack;
        for (const seek::StackFrame& frame : std::views::reverse(m_stack)) {
            const seek::Function* function = frame.function;
            if (function == nullptr) {
                continue;
            }
            const expression::FlowGraph graph(
                {{function->begin,
                  seek::DetourView(memory).code(function->begin, function->end - function->begin)}},
                function->begin);
            for (const auto& loop : graph.loops()) {
                const auto isInside = [&](const seek::StackFrame& one) {
                    return one.function == function && loop.body.contains(graph.instructionAt(one.code));
                };
                if (isInside(frame) && std::ranges::any_of(latest, isInside)) {
                    loops.push_back(loop);
                    guards.push_back(guardsOfExits(graph, loop, pid));
                    code.insert(guards.back().begin(), guards.back().end());
                    code.insert(loop.header);
                    code.insert(loop.exits.begin(), loop.exits.end());
                }
            }
        }
        // If no outer loop begins an iteration in this time, all visits belong to one run of the inner one.
        const seek::Mark end = m_pc != 0 || m_end.calls >= last.calls ? m_end : last;
        std::map<seek::Address, seek::Spot> visited;
        const auto probe = m_setup.search.replays().reach(m_start);
        seek::Walk walk(*probe, seek::Position::on(m_start), end, {{code.begin(), code.end()}});
        while (const auto hit = walk.next()) {
            walk.ignore(hit->trigger);
            visited[hit->trigger.address] =
                seek::authorsSpot(m_setup.search.image(), m_setup.search.describe(*hit, *probe));
        }
        const auto running =
            std::ranges::find_if(loops, [&visited](const auto& one) { return visited.contains(one.header); });
        if (running == loops.end()) {
            throw seek::SearchError("is in no loop that has source lines");
        }
        m_loop.head = visited[running->header];
        // If the rank comes to no normal exit, the branch that keeps it away from one takes its place.
        const std::vector<seek::Address>& ways = guards[std::size_t(running - loops.begin())];
        const auto nearest =
            std::ranges::find_if(ways, [&visited](seek::Address one) { return visited.contains(one); });
        std::vector<seek::Address> exits = running->exits;
        if (nearest != ways.end()) {
            std::erase_if(exits, [&ways](seek::Address one) { return std::ranges::count(ways, one) == 0; });
            exits.insert(exits.end(), std::ranges::count(exits, *nearest) == 0 ? 1 : 0, *nearest);
        }
        for (const seek::Address exit : exits) {
            if (visited.contains(exit)) {
                m_loop.exits.push_back({visited[exit], latestVisits(visited[exit], end)});
            }
        }
    }

    /// The first visit is known, so this search ends soon.
    [[nodiscard]] std::vector<seek::Mark> latestVisits(const seek::Spot& first, seek::Mark before) const {
        std::vector<seek::Mark> visits;
        while (visits.size() < 2) {
            const auto found = m_setup.search.last(before, {{{first.pc}}});
            if (!found || found->moment().calls < first.moment.calls || found->moment() == first.moment) {
                break;
            }
            before = *visits.insert(visits.begin(), found->moment());
        }
        return visits;
    }

    const Setup& m_setup;
    seek::CallLog m_log;
    seek::Address m_pc; ///< 0: the visits are those of an MPI call
    seek::Mark m_start;
    seek::Mark m_end;
    seek::Stack m_stack;
    std::vector<seek::Address> m_changed;
    bool m_hasInput = false;
    Loop m_loop;
};

} // namespace

Loop examineLoop(const Setup& setup) {
    return LoopExamination(setup).run();
}

} // namespace stopline::experiment
