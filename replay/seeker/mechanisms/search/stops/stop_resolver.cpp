#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/processor/restoration.h"
#include "replay/seeker/mechanisms/flow/instruction.h"
#include "replay/seeker/mechanisms/probe/blockage_watch.h"
#include "replay/seeker/mechanisms/probe/relocation.h"
#include "replay/seeker/mechanisms/search/stops/closest_visit.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/mechanisms/search/stops/worker_stop.h"
#include "replay/seeker/mechanisms/search/trust/live_stop.h"

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstring>
#include <utility>

namespace stopline::seek {

namespace {

/// It holds wherever the first bytes of the clue's cells are as at the stop.
expression::Term filterOf(const Stop& clue, bool anyDepth) {
    using expression::Term;
    Term matches = anyDepth ? Term::word(1)
                            : Term::inRegister(processor::kSp).apply("==", Term::word(std::int64_t(clue.sp)));
    for (const Cell& cell : clue.cells) {
        const expression::NumberType type{
            expression::NumberType::Kind::Unsigned,
            unsigned(std::bit_floor(std::min<std::size_t>(cell.bytes.size(), 8)))};
        const Term value = Term::word(std::int64_t(cell.address)).load(type);
        matches = matches.apply("&&", value.isMissing()
                                          ? value
                                          : value.apply("==", Term::constant(expression::Number::decode(
                                                                  cell.bytes.substr(0, type.bytes), type))));
    }
    return matches;
}

/// The start of the system call in which the stop lies, or 0.
Address systemCallAt(const Stop& stop, const process::ProcessMemory& memory) {
    const Address start = stop.pc - processor::kSystemCall.size();
    return memory.read(start, processor::kSystemCall.size()) == processor::kSystemCall ? start : 0;
}

/// Returns nothing also if `givesUp` returns true first.
std::optional<Hit> nextUnless(const std::function<bool()>& givesUp, Inquiry& inquiry, Walk& walk) {
    struct Blocked : std::exception {};
    struct Restore {
        ~Restore() { inquiry.tick = tick; }
        Inquiry& inquiry;
        std::function<void()> tick;
    } const before{inquiry, inquiry.tick};
    inquiry.tick = [&before, &givesUp] {
        before.tick();
        if (givesUp()) {
            throw Blocked();
        }
    };
    try {
        inquiry.tick();
        return walk.next();
    } catch (const Blocked&) {
        return std::nullopt;
    }
}

/// Nothing also if the deadline comes first, which adds the doubt.
std::optional<Hit> nextBefore(std::chrono::steady_clock::time_point deadline, const char* doubt,
                              Inquiry& inquiry, Walk& walk) {
    const auto isLate = [&] {
        if (std::chrono::steady_clock::now() <= deadline) {
            return false;
        }
        inquiry.doubts.insert(Doubt::Kind::UnknownIteration, doubt);
        return true;
    };
    return nextUnless(isLate, inquiry, walk);
}

class StopResolver {
  public:
    StopResolver(Inquiry& inquiry, const HistorySearch& search) : m_inquiry(inquiry), m_search(search) {}

    std::optional<Mark> followClues(const Mark& mark) {
        Mark moment{mark.calls, mark.hops};
        std::unique_ptr<Probe> probe;
        for (Stop clue : mark.pending()) {
            if (clue.python.present) {
                moment = m_python.endOf(clue.python, mark.calls);
                continue;
            }
            Trigger trigger = Trigger::code(clue.pc);
            if (!clue.cells.empty() && !translate(moment, clue, trigger)) {
                return std::nullopt;
            }
            if (!probe) {
                probe = m_search.replays().reach(moment);
            }
            const auto next = firstMatch(probe, moment, clue, trigger);
            if (!next) {
                return std::nullopt;
            }
            moment = *next;
            if (clue.assignedStop != 0 &&
                m_search.replays().addAssignment(moment, *probe, clue.assignedStop)) {
                probe.reset();
                m_inquiry.doubts.erase(Doubt::Kind::LacksAssignment);
            }
        }
        return moment;
    }

    struct Match {
        Mark moment;
        std::int64_t distance = 0;
        bool matchesCounters = false;
        bool certain = true;
    };

    Mark matchState(const Mark& from, const Stop& stop) { return accept(closestVisit(from, stop)); }

    Mark matchInWorker(std::uint64_t calls, const Stop& stop) {
        const WorkerStop worker(m_inquiry, m_search, calls, stop);
        const Address thread = stop.thread.pointer;
        const auto segment = systemCallAt(stop, process::ProcessMemory(m_inquiry.shown())) == 0
                                 ? worker.earlierSegment()
                                 : std::nullopt;
        std::optional<Match> early = segment ? closestVisit(inThread(*segment, thread), stop) : std::nullopt;
        const bool hasEnded = early && !worker.existsInLastSegment();
        const auto late = hasEnded ? std::nullopt : closestVisit(inThread(calls, thread), stop);
        if (!early && !late && m_search.image().functionAt(stop.pc) != nullptr) {
            throw MissedPlace(
                "does not pass its present place in a replay. A thread that replaces an ended one can get "
                "another stack there, as after a change of the OpenMP team's size. Go back from a "
                "stop of the main thread, or use `rollback`");
        }
        if (!early || !late) {
            return accept(early ? early : late);
        }
        Match closer = early->distance < late->distance ? *early : *late;
        closer.certain = closer.certain && early->matchesCounters != late->matchesCounters;
        return accept(closer);
    }

    std::optional<Match> closestVisit(const Mark& from, const Stop& stop) {
        if (m_python.present() && m_search.image().functionAt(stop.pc) == nullptr) {
            throw SearchError("has stopped in the middle of a Python line; step to the next line first");
        }
        std::optional<Mark> closest;
        std::optional<Mark> repetition;
        const auto probe = m_search.replays().reach(from);
        ClosestVisit visits(stop.state);
        const Module module = m_search.image().moduleAt(stop.pc);
        // libgomp makes its own system calls.
        const bool mayWait =
            hasThreads() && (module == Module::C ||
                             (module == Module::Other && m_search.image().functionAt(stop.pc) == nullptr));
        const Address wait = mayWait ? systemCallAt(stop, probe->memory()) : 0;
        const Address pc = wait != 0 ? wait : stop.pc;
        Walk walk(*probe, restOfSegment(from).from, restOfSegment(from).to, {{pc}});
        // A restored rank may have been saved in an endless loop, and its replay does not end at its final
        // state.
        const bool mayNeverEnd =
            m_inquiry.control.fromImages != 0 && from.calls == m_inquiry.context.end.calls;
        auto improved = std::chrono::steady_clock::now();
        const auto next = [&] {
            using namespace std::chrono_literals;
            if (closest &&
                wait != 0) { // a thread's last wait need not end, as when it joins a thread that hangs
                return nextBefore(std::chrono::steady_clock::now() + 5s, kEndlessWait, m_inquiry, walk);
            }
            if (closest && mayNeverEnd) {
                return nextBefore(improved + (visits.mayImprove() ? 15s : 2s), kAlikeIterations, m_inquiry,
                                  walk);
            }
            if (probe->tracee().hasThreads()) {
                BlockageWatch blockage(probe->tracee().pid());
                return nextUnless([&blockage] { return blockage.isBlocked(); }, m_inquiry, walk);
            }
            return walk.next();
        };
        for (std::uint64_t count = 0; const auto hit = visits.settled() ? std::nullopt : next();) {
            if (++count > m_inquiry.mostVisits) {
                throw UnknownIteration(
                    "stands in a loop with too many iterations to find its place in a replay; run on to a "
                    "breakpoint or an MPI call first");
            }
            if (hit->skimmed) {
                visits.skip(hit->times);
            } else if (visits.add(probe->registers().inDwarfOrder(), probe->memory())) {
                closest = hit->position.at;
                repetition.reset();
                improved = std::chrono::steady_clock::now();
            } else if (visits.isFirstRepetition()) {
                repetition = hit->position.at;
            }
            walk.setFilter(pc, visits.filter());
        }
        // A thread that spins has made at least one iteration without progress.
        if (repetition && visits.settled()) {
            closest = repetition;
        }
        // Threads that share an atomic counter can divide their work in another way.
        const bool hasOtherWork = stop.thread.pointer != 0 && visits.missesVariable();
        // The last thread to come does not wait, so a replay can lack the very wait of the stop.
        const bool isOtherWait = wait != 0 && !visits.matchesCounters();
        const bool certain = visits.certain() && !hasOtherWork && !isOtherWait;
        return closest ? std::optional(Match{*closest, visits.distance(), visits.matchesCounters(), certain})
                       : std::nullopt;
    }

    Mark accept(const std::optional<Match>& closest) {
        if (!closest) {
            throw MissedPlace(
                "does not pass its present place in a replay; step to a line of the program first");
        }
        if (!closest->certain) {
            m_inquiry.doubts.insert(Doubt::Kind::UnknownIteration, kAlikeIterations);
        }
        return closest->moment;
    }

    /// A segment starts in the thread that has made its call.
    [[nodiscard]] Mark inMainThread(const Mark& start) const {
        if (!start.hops.empty() || !hasThreads()) {
            return start;
        }
        const auto probe = m_search.replays().reach(start);
        Tracee& tracee = probe->tracee();
        const auto main = std::ranges::count(tracee.otherThreads(), tracee.pid()) != 0
                              ? tracee.stopOther(tracee.pid())
                              : std::nullopt;
        return main ? inThread(start.calls, main->threadPointer()) : start;
    }

    /// An overrun of a heap block faults at another index if the block lies elsewhere.
    void checkCrash(const Mark& end, const Stop& stop) {
        const auto probe = m_search.replays().reach(end);
        if (probe->registers().pc() != stop.pc) {
            missLiveStop(*probe,
                         "does not crash at the same place in a replay; roll back and run to a "
                         "breakpoint before the crash",
                         stop.pc + 1);
        }
        const auto registers = probe->registers().inDwarfOrder();
        for (std::size_t i = 0; i < 2 && i < stop.state.registers.size(); ++i) {
            if (registers[i] != stop.state.registers[i] &&
                std::max(registers[i], stop.state.registers[i]) <= UINT32_MAX &&
                tellsIteration(unsigned(i), end, *probe)) {
                const std::string doubt =
                    "crashes with other registers in the replay, perhaps in another iteration";
                m_inquiry.doubts.insert(doubt);
                m_inquiry.trust.raise({trust::Sign::OtherData, doubt, probe->event()});
            }
        }
    }

  private:
    /// The crashing instruction uses the register for its address, or the register has changed since the
    /// first visit of that instruction. Any other register can still hold what the last MPI call has left in
    /// it, which is not replayed. The probe stands at the crash.
    [[nodiscard]] bool tellsIteration(unsigned number, const Mark& crash, Probe& probe) const {
        const Address pc = probe.registers().pc();
        const auto instruction =
            flow::Decoder().decode(probe.memory().read(pc, processor::kLongestInstruction), pc);
        const flow::Argument* memory = instruction ? instruction->access() : nullptr;
        const flow::Location own = flow::generalRegister(number);
        if (memory != nullptr && (memory->base == own || memory->index == own)) {
            return true;
        }
        bool hasChanged = false;
        m_search.forEach({Position::on(crash.back(1)), crash}, {{{pc}}},
                         [&](const Hit& /*hit*/, Probe& first) {
                             hasChanged = first.registers().inDwarfOrder()[number] !=
                                          probe.registers().inDwarfOrder()[number];
                             return false;
                         });
        return hasChanged;
    }

    /// The live rank has logged the start of one.
    [[nodiscard]] bool hasThreads() const { return m_inquiry.control.threads[0].length.load() != 0; }

    static Window restOfSegment(const Mark& moment) {
        return {{moment, {moment.calls}}, Mark::endOf(moment.calls)};
    }

    /// Leaves a probe at the match.
    std::optional<Mark> firstMatch(std::unique_ptr<Probe>& probe, Mark from, const Stop& clue,
                                   const Trigger& trigger) const {
        const auto holds = [&probe](const Cell& cell) {
            return probe->memory().read(cell.address, cell.bytes.size()) == cell.bytes;
        };
        Observed observed{{}, {trigger}};
        if (!clue.watched) {
            observed.filters[clue.pc] = filterOf(clue, m_python.present());
        }
        const auto walkOn = [&] {
            return Walk(*probe, restOfSegment(from).from, restOfSegment(from).to, observed);
        };
        std::optional<Walk> walk = walkOn();
        bool held = clue.watched && holds(clue.cells.front());
        while (const auto hit = walk->next()) {
            const bool unchanged = clue.watched && std::exchange(held, holds(clue.cells.front()));
            if (hit->position.at == from || hit->threadPc != 0 || hit->skimmed) {
                continue;
            }
            // The interpreter's use of the stack depends on which of its lines are traced.
            const bool sameDepth = probe->registers().sp() == clue.sp || m_python.present();
            if (!unchanged && probe->registers().pc() == clue.pc && sameDepth &&
                std::ranges::all_of(clue.cells, holds)) {
                return hit->position.at;
            }
            if (m_search.replays().keepOnTheWay(*probe, *hit)) {
                from = hit->position.at;
                probe = m_search.replays().reach(from);
                walk.emplace(walkOn());
            }
        }
        return std::nullopt;
    }

    /// Moves the clue's heap addresses and pointers into the replays, as they are at the first visit.
    bool translate(const Mark& from, Stop& clue, Trigger& trigger) const {
        auto probe = m_search.replays().reach(from);
        if (!firstMatch(probe, from, {.pc = clue.pc, .sp = clue.sp}, trigger)) {
            return false;
        }
        for (Cell& cell : clue.cells) {
            const auto moved = addressInProbe(m_inquiry, m_search.image(), *probe, cell.address, 0);
            if (!moved) {
                return false;
            }
            cell.address = *moved;
            if (Address pointer = 0; cell.bytes.size() == sizeof pointer) {
                std::memcpy(&pointer, cell.bytes.data(), sizeof pointer);
                pointer = addressInProbe(m_inquiry, m_search.image(), *probe, pointer, 0).value_or(pointer);
                std::memcpy(cell.bytes.data(), &pointer, sizeof pointer);
            }
        }
        const Cell& first = clue.cells.front();
        if (const auto pieces = m_search.watch(*probe, first.address, first.bytes.size());
            clue.watched && pieces.size() == 1) {
            trigger = pieces.front();
        }
        return true;
    }

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    PythonSearch m_python{m_search};
};

} // namespace

Mark resolveStop(Inquiry& inquiry, const HistorySearch& search, const Mark& mark) {
    StopResolver resolver(inquiry, search);
    Mark counted{mark.calls, mark.hops};
    if (mark.pending().empty()) {
        const Stop last = mark.stops.size() > 0 ? mark.stops.back() : Stop();
        if (const Address thread = last.thread.pointer;
            thread != 0 && thread != ThreadId::kUnknown && counted == Mark::endOf(mark.calls)) {
            counted = inThread(WorkerStop(inquiry, search, mark.calls, last).segmentOfCrash(), thread)
                          .then({Trigger::Kind::End});
        }
        // The interpreter's use of the stack depends on which of its lines are traced.
        if (counted == Mark::endOf(inquiry.context.end.calls) && inquiry.context.live != 0 &&
            mark.build == 0 && !PythonSearch(search).present()) {
            expectLiveStack(inquiry, search.image());
        }
        if (last.faulted) {
            resolver.checkCrash(counted, last);
        }
        return counted;
    }
    const Stop& stop = mark.stops.back();
    const bool hasState = stop.state.isKnown();
    if (const Address thread = stop.thread.pointer;
        hasState && !stop.python.present && (thread != 0 || changesThread(counted))) {
        return thread != 0 ? resolver.matchInWorker(mark.calls, stop)
                           : resolver.matchState(resolver.inMainThread({mark.calls}), stop);
    }
    const auto moment = mark.isTraceable() ? resolver.followClues(mark) : std::nullopt;
    if (!moment && !hasState) {
        throw MissedPlace("does not pass that stop in a replay");
    }
    return moment ? *moment : resolver.matchState(resolver.inMainThread(counted), stop);
}

std::optional<Address> addressInProbe(const Inquiry& inquiry, const ProgramImage& image, const Probe& probe,
                                      Address address, std::uint64_t equalBytes) {
    const process::ProcessMemory shown(inquiry.shown());
    return image.isFixed(shown, address) ? relocateInTask(shown, probe.memory(), address).value_or(address)
                                         : relocate(shown, probe.memory(), address, equalBytes,
                                                    probe.registers().sp() - processor::kRedZone);
}

} // namespace stopline::seek
