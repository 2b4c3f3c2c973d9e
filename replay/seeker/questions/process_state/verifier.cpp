#include "replay/seeker/questions/process_state/verifier.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/mechanisms/search/trust/live_stop.h"
#include "replay/seeker/mechanisms/search/trust/racing_accesses.h"
#include "replay/seeker/questions/process_state/frame_filler.h"
#include "replay/seeker/questions/process_state/likely_causes.h"
#include "replay/seeker/questions/process_state/passing_values.h"
#include "replay/seeker/questions/process_state/python_objects.h"
#include "replay/seeker/questions/process_state/thread_rest.h"
#include "replay/seeker/questions/process_state/variable_names.h"

#include <algorithm>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::verify {

namespace {

using seek::Divergence;
using seek::Mark;
using seek::SearchError;
using trace::CheckpointKind;
using State = Verdict::State;

/// Each includes the later ones. A program that relies on unset memory survives only a narrow fill.
enum class FillReach : std::uint8_t { Heap, Stack, DifferingLocals };

std::string signOf(const trace::ReplayControl& control) {
    const auto& cause = control.difference.cause;
    return trace::isSerious(control.differs.load()) ? std::string(cause, ::strnlen(cause, sizeof cause))
                                                    : std::string();
}

/// Those that lie between two segments, oldest first.
std::vector<seek::Root> liveCheckpoints(trace::DataControl& control) {
    // The last ones may still be starting.
    const auto isStarting = [](const trace::CheckpointSlot& one) {
        return one.state.load() == trace::CheckpointSlot::State::Claimed;
    };
    for (int waited = 0; waited < 5000 && std::ranges::any_of(control.ends, isStarting); ++waited) {
        ::usleep(1000);
    }
    std::vector<seek::Root> all;
    for (const std::span<trace::CheckpointSlot> slots :
         {std::span<trace::CheckpointSlot>(control.slots), {control.ends}}) {
        for (trace::CheckpointSlot& slot : slots) {
            const trace::CheckpointInfo& info = slot.info;
            if (slot.state.load() == trace::CheckpointSlot::State::Ready &&
                info.kind != CheckpointKind::AtStop && info.replayed == 0) {
                all.push_back(
                    {&slot, info, info.position.calls + (info.kind == CheckpointKind::BeforeCall ? 1 : 0)});
            }
        }
    }
    // A Python script ends before its MPI_Finalize.
    if (const seek::Root last = all.empty() ? seek::Root() : all.back();
        last.slot == &control.ends[trace::kAtExit]) {
        std::erase_if(all, [&](const seek::Root& one) {
            return one.slot != last.slot && one.firstSegment >= last.firstSegment;
        });
    }
    std::ranges::stable_sort(
        all, {}, [](const seek::Root& one) { return std::pair(one.firstSegment, one.info.position.calls); });
    // A replay has to start before a region with OpenMP tasks, so the checkpoints inside it divide no
    // interval. The newest one is the truth for a region that has not ended.
    const auto isLastResort = [](const seek::Root& one) { return trace::isLastResort(one.info); };
    if (const auto first = std::ranges::find_if_not(all, isLastResort); first != all.end()) {
        all.erase(std::remove_if(first, all.end() - 1, isLastResort), all.end() - 1);
    }
    return all;
}

/// The roots of a comparison, and what only Python's objects can tell.
struct Sides {
    Sides(ProcessView& live, ProcessView& replayed, debuginfo::ProcessImage& image,
          const std::vector<Address>& modules, const std::function<void()>& tick)
        : roots(findRoots(live, replayed, image)) {
        if (seek::runsPython(live.space.memory())) {
            python.emplace(live, replayed, modules, tick);
            roots.insert(roots.begin(), python->arrays().begin(), python->arrays().end());
        }
    }
    std::vector<Root> roots;
    std::optional<PythonComparison> python;
};

/// A walk ends with the thread that has made the last call, but the interval goes on in the others.
void passEndOfThread(seek::Probe& probe) {
    seek::Tracee& tracee = probe.tracee();
    if (!tracee.followsWorker() || probe.registers().systemCall() != SYS_exit) {
        return;
    }
    if (const auto main = tracee.stopOther(tracee.pid())) {
        const Mark segment{probe.replay().calls.load()};
        seek::Walk(probe, seek::Position::on(segment),
                   segment.then({seek::Trigger::Kind::Thread, main->threadPointer()})
                       .then({seek::Trigger::Kind::End}))
            .next();
    }
}

/// True if the live rank's place lies in the OpenMP runtime.
bool standsInOpenMp(const Mark& present, int live) {
    if (present.pending().empty()) {
        return false;
    }
    AddressSpace space(live);
    return LoadedFiles(live, space).isOpenMp(present.stops.back().pc);
}

void logDifferences(const MemoryDifferences& differences, ProcessView& live) {
    constexpr int kMostWords = 16;
    int words = 0;
    for (const MemoryDifferences::Entry* entry : differences.entries()) {
        for (const auto& [word, replayed] : entry->samples) {
            if (entry->masks[word] != 0 && ++words <= kMostWords) {
                const Address address = differences.objects()[entry->object].live + sizeof(Address) * word;
                STOPLINE_LOG("the word at ", address, " is ", live.space.word(address), " live and ",
                             replayed, " in the replay");
            }
        }
    }
}

} // namespace

Verifier::Verifier(seek::Inquiry& inquiry, const seek::HistorySearch& search, const seek::Query& query,
                   Request request)
    : m_inquiry(inquiry), m_search(search), m_present(query.mark), m_libraries(query.libraries),
      m_request(std::move(request)) {}

seek::Answer Verifier::answer() {
    seek::Answer result;
    try {
        Verdict verdict = run();
        addRacingAccess(verdict);
        result.result = seek::boxResult<Request>(verdict);
    } catch (const std::exception& error) {
        result.error = std::string("could not be compared: ") + error.what();
    }
    m_inquiry.trust.source = trust::Report::Source::Verifier;
    return result;
}

/// A value that was read in a race can be overwritten before the interval ends.
void Verifier::addRacingAccess(Verdict& verdict) {
    const std::vector<seek::Root> all = liveCheckpoints(m_inquiry.control);
    const auto start = std::ranges::find(all, verdict.firstSegment, &seek::Root::firstSegment);
    if (start == all.end() || verdict.state == State::Impossible) {
        return;
    }
    m_search.image().map(start->slot->pid.load());
    m_search.image().readLines(start->slot->pid.load(), m_libraries, m_inquiry.tick);
    const std::uint64_t lastCall = std::min(verdict.lastSegment, m_inquiry.context.end.calls) + 1;
    if (const auto race = seek::RacingAccesses(m_inquiry, m_search).after(*start, lastCall)) {
        const std::string line = lineOfSite(m_search.image(), race->site);
        m_inquiry.trust.raise(*race);
        m_inquiry.trust.firstSegment = verdict.firstSegment;
        verdict.reason = line.empty() ? race->reason : race->reason + " (" + line + ")";
        verdict.state = std::max(verdict.state, State::Impossible);
    }
}

Mark Verifier::findPresent() {
    m_search.replays().refresh();
    const int newest = m_search.replays().roots().back().slot->pid.load();
    m_search.image().map(newest);
    if (seek::runsPython(process::ProcessMemory(m_inquiry.context.live)) || m_present.pending().empty()) {
        m_search.image().readLines(newest, m_libraries, m_inquiry.tick);
    }
    constexpr std::uint64_t kMostVisits = 100'000; // a few seconds
    m_inquiry.mostVisits = kMostVisits;
    return resolveStop(m_inquiry, m_search, m_present);
}

Mark Verifier::momentOf(const seek::Root& truth) {
    const std::uint64_t calls = truth.info.position.calls;
    if (truth.info.kind != CheckpointKind::BeforeCall) {
        return {calls};
    }
    if (truth.slot == &m_inquiry.control.ends[trace::kAtExit]) {
        const int pid = truth.slot->pid.load();
        const std::vector<process::Mapping> maps = process::mapsOf(pid);
        const auto library = std::ranges::find_if(maps, [](const process::Mapping& one) {
            return fileNameOf(one.path).starts_with("libstopline-mpi-");
        });
        if (library != maps.end() &&
            std::ranges::count(maps, trace::kPythonControlAddress, &process::Mapping::begin) != 0) {
            const std::vector<debuginfo::FunctionSymbol> functions =
                debuginfo::ElfFile(library->path).functions();
            const auto end =
                std::ranges::find(functions, "stopline_python_ends", &debuginfo::FunctionSymbol::name);
            return end != functions.end() ? Mark{calls}.then(seek::Trigger::code(library->begin + end->begin))
                                          : Mark::endOf(calls);
        }
    }
    return Mark::endOf(calls);
}

Verdict Verifier::run() {
    constexpr std::ptrdiff_t kMostTruths = 4;
    const std::vector<seek::Root> all = liveCheckpoints(m_inquiry.control);
    const bool hasExit = !all.empty() && all.back().slot == &m_inquiry.control.ends[trace::kAtExit];
    const auto next = std::ranges::upper_bound(all.begin(), all.end() - (hasExit ? 1 : 0), m_request.segment,
                                               {}, &seek::Root::firstSegment);
    Verdict verdict{State::Impossible};
    if (next == all.begin()) {
        verdict.reason = "no longer has the checkpoint at which its replay began";
        verdict.lastSegment = all.empty() ? UINT64_MAX : next->firstSegment - 1;
        return verdict;
    }
    const seek::Root& start = *std::prev(next);
    const bool startsEarlier =
        trace::isLastResort(start.info) && next - all.begin() > 1 && !trace::isLastResort(next[-2].info);
    const seek::Root& from = startsEarlier ? next[-2] : start;
    for (auto truth = next;; ++truth) {
        const bool isLive = truth == all.end();
        const bool isExit = !isLive && truth->slot == &m_inquiry.control.ends[trace::kAtExit];
        std::uint64_t lastSegment = m_present.calls;
        if (!isLive) {
            lastSegment = isExit ? UINT64_MAX : truth->firstSegment - 1;
        }
        verdict = {State::Impossible,
                   {},
                   start.firstSegment,
                   lastSegment,
                   start.info.event,
                   isLive ? 0 : truth->info.event,
                   isLive};
        bool isInLoop = false;
        try {
            if (judge(from, isLive ? nullptr : &*truth, verdict)) {
                return verdict;
            }
            if (isLive || isExit || truth - next + 1 == kMostTruths) {
                return isLive ? judgeAroundRegion(from, verdict, false) : verdict;
            }
            continue;
        } catch (const Divergence& error) {
            verdict.state = State::Differs;
            verdict.reason = error.what();
            return verdict;
        } catch (const seek::MissedPlace& error) {
            verdict.reason = isLive && standsInOpenMp(m_present, m_inquiry.context.live)
                                 ? "was paused inside the OpenMP runtime, whose waits differ in each replay; "
                                   "run on to a breakpoint or an MPI call first"
                                 : error.what();
        } catch (const seek::UnknownIteration& error) {
            verdict.reason = error.what();
            isInLoop = true;
        } catch (const SearchError& error) {
            verdict.reason = error.what();
        }
        return isLive && m_request.noPresent.empty() ? judgeAroundRegion(from, verdict, isInLoop) : verdict;
    }
}

std::shared_ptr<void> Verifier::limitTime() {
    using Clock = std::chrono::steady_clock;
    const std::function<void()> tick = m_inquiry.tick;
    m_inquiry.tick = [tick,
                      deadline = Clock::now() + std::chrono::seconds(10) + 2 * (Clock::now() - m_began)] {
        tick();
        if (Clock::now() > deadline) {
            throw SearchError("does not end its region in time");
        }
    };
    return {nullptr, [this, tick](void*) { m_inquiry.tick = tick; }};
}

void Verifier::excusePassing(const seek::Root& start, MemoryDifferences& differences) {
    const std::shared_ptr<void> limit = limitTime();
    m_inquiry.order = {::getpid(), !m_request.awaited};
    try {
        for (unsigned pass = 0;
             excusePassingValues(*runTo(start, m_region->start, {}), *m_region, differences, pass); ++pass) {
            STOPLINE_LOG(differences.words(), " words still differ");
        }
    } catch (const SearchError& error) {
        STOPLINE_LOG("in the search for passing values, the rank ", error.what());
    }
}

Verdict Verifier::judgeAroundRegion(const seek::Root& start, const Verdict& failed, bool isInLoop) {
    std::shared_ptr<void> limit = limitTime();
    Verdict verdict = failed;
    try {
        m_inquiry.doubts.clear();
        m_region = PausedRegion::find(m_search, *viewOfLive(), m_present);
        if (!m_region && isInLoop) {
            m_region = PausedRegion::ofLoop(m_search, m_present);
        }
        limit.reset();
        if (m_region && !judge(start, nullptr, verdict) && !m_region->isParallel) {
            return failed;
        }
    } catch (const SearchError& error) {
        STOPLINE_LOG("around its parallel region, the rank ", error.what());
        return failed;
    }
    return verdict;
}

std::unique_ptr<ProcessView> Verifier::viewOfLive() const {
    const int live = m_inquiry.context.live;
    return std::make_unique<ProcessView>(
        live, std::vector<RegisterSet>{withProgramCounter(live, m_request.registers)});
}

std::unique_ptr<seek::Probe> Verifier::fork(const seek::Root& checkpoint) {
    auto probe = std::make_unique<seek::Probe>(m_inquiry, *checkpoint.slot);
    if (checkpoint.slot->info.time != checkpoint.info.time) {
        throw std::runtime_error("a checkpoint was replaced meanwhile");
    }
    return probe;
}

std::unique_ptr<seek::Probe> Verifier::runTo(const seek::Root& start, const Mark& end,
                                             const FrameFiller& filler) {
    std::unique_ptr<seek::Probe> probe = fork(start);
    trace::ReplayControl& control = probe->replay();
    try {
        control.probe.afterCalls = start.firstSegment;
        if (probe->run({}).kind != seek::Trap::Kind::Library ||
            control.probe.trap != trace::ProbeTrap::AfterCall) {
            probe->fail();
        }
        if (seek::runsPython(probe->memory())) {
            m_pythonModules = PythonComparison::modulesOf(probe->tracee().pid());
        }
        filler.run(*probe, start.firstSegment, end);
        probe->holdCallsForThreads(false);
        if (!probe->catchUp(m_presentCalls)) {
            throw SearchError("stands in a thread beside which a replay does not repeat the latest calls");
        }
        passEndOfThread(*probe);
        if (control.ended.load() > trace::PastEnd::Present) {
            probe->fail();
        }
    } catch (const seek::OtherPath& error) {
        throw Divergence(error.what());
    }
    return probe;
}

RestingProbe Verifier::replay(const seek::Root& start, const Mark& end, const FrameFiller& filler) {
    return bringToRest(runTo(start, end, filler), m_inquiry);
}

bool Verifier::judge(const seek::Root& start, const seek::Root* truth, Verdict& verdict) {
    if (truth == nullptr && !m_request.noPresent.empty()) {
        throw SearchError(m_request.noPresent);
    }
    if (start.info.assignments !=
        (truth != nullptr ? truth->info.assignments : m_inquiry.control.assignments.count.load())) {
        throw SearchError("got an assignment of yours in that interval, which a replay lacks");
    }
    // The interval is empty while the live rank is in the call before which it took the checkpoint.
    if (truth == nullptr && m_present.calls < start.firstSegment) {
        verdict.state = State::Verified;
        verdict.lastEvent = verdict.firstEvent;
        return true;
    }
    trace::VerifyOrder& order = m_inquiry.order = {::getpid(), !m_request.awaited};
    Mark end;
    if (m_region) {
        end = m_region->start;
    } else if (truth == nullptr) {
        end = findPresent();
    } else {
        end = momentOf(*truth);
    }
    m_presentCalls = truth == nullptr && changesThread(end) ? m_present.calls : 0;
    RestingProbe replayed = replay(start, end, {});
    const trace::ReplayControl& control = replayed.probe->replay();
    const std::string firstSign = signOf(control);
    std::string sign = firstSign;
    const bool hasOtherData = control.differs.load() == trace::kDifferent;
    const bool isUnordered = control.differs.load() == trace::kUnordered;
    verdict.lastEvent = truth != nullptr ? verdict.lastEvent : replayed.probe->event();

    // A fork of the checkpoint has its threads, which come to the same rest as those of the replay.
    const RestingProbe live =
        truth != nullptr ? bringToRest(fork(*truth), m_inquiry) : RestingProbe{nullptr, viewOfLive()};
    ProcessView& view = *live.view;
    if (view.space.mappings().empty() || view.threads.front().size() <= processor::kGeneralCount) {
        throw std::runtime_error("the live process cannot be read");
    }
    debuginfo::ProcessImage image;
    image.map(view.pid);
    const bool hasThreads = replayed.probe->tracee().hasThreads();
    // A thread that is still at work in the live rank may have ended in the replay.
    const bool rests =
        !m_region && replayed.rests && live.rests &&
        (truth != nullptr ? !trace::isLastResort(truth->info)
                          : otherThreadsRest(view, m_inquiry.control) &&
                                !(hasThreads && isInParallelRegion(view, view.threads.front(), image)));

    Sides sides(view, *replayed.view, image, m_pythonModules, m_inquiry.tick);
    UnstableMemory unstable(view, control.verify.tables, start.firstSegment);
    if (truth == nullptr && control.probe.trap == trace::ProbeTrap::BeforeCall) {
        unstable.addOutputs(control.probe.call, *replayed.view, sides.roots);
    }
    unstable.addOpenCalls(*replayed.view, sides.roots);
    MemoryDifferences differences(view, *replayed.view, std::move(sides.roots), unstable, m_inquiry.tick);
    replayed = {};
    if (m_region && m_region->isParallel && !differences.entries().empty()) {
        differences.excuseEqual(runTo(start, m_region->end, {})->memory());
    }
    STOPLINE_LOG("segments ", verdict.firstSegment, " to ", verdict.lastSegment, ": ",
                 differences.comparedBytes(), " bytes in ", differences.objects().size(),
                 " objects, of which ", differences.entries().size(), " differ");

    const trust::Report unfilled = m_inquiry.trust;
    for (const FillReach reach : {FillReach::Heap, FillReach::Stack, FillReach::DifferingLocals}) {
        const bool heap = reach == FillReach::Heap;
        if ((differences.entries().empty() && !hasOtherData) || (heap && !view.files.hasGlibcMalloc())) {
            continue;
        }
        constexpr std::uint8_t kUsualFill = 0xa5;
        const std::uint8_t fill = differences.entries().empty() ? kUsualFill : differences.rarestByte();
        order.fill = reach == FillReach::DifferingLocals ? 0 : fill;
        order.fillsHeap = heap;
        try {
            const RestingProbe filled = replay(start, end, {differences, fill});
            if (filled.probe->trust().excusedUnset != 0 && signOf(filled.probe->replay()).empty()) {
                sign.clear(); // all data that differs has unset bytes, such as padding
            }
            differences.excuseUnset(
                *filled.view, Sides(view, *filled.view, image, m_pythonModules, m_inquiry.tick).roots, fill);
            break;
        } catch (const SearchError& error) {
            STOPLINE_LOG("with unset memory filled, the replay ", error.what());
        }
    }
    m_inquiry.trust = hasOtherData && sign.empty() ? trust::Report() : unfilled;
    if (m_region && !differences.entries().empty()) {
        excusePassing(start, differences);
    }
    logDifferences(differences, view);
    verdict.comparedBytes = differences.comparedBytes() + (sides.python ? sides.python->comparedBytes() : 0);
    verdict.variables = sides.python ? sides.python->variables() : std::vector<Variable>();
    std::ranges::move(VariableNames(view, image, differences.roots(), differences.objects())
                          .of(differences.entries(), m_inquiry.tick),
                      std::back_inserter(verdict.variables));
    verdict.moreVariables = verdict.variables.size() > VariableNames::kMostVariables;
    verdict.variables.resize(std::min(verdict.variables.size(), VariableNames::kMostVariables));

    const bool isUnsure = m_inquiry.doubts.contains(seek::Doubt::Kind::UnknownIteration);
    if (!verdict.variables.empty() && isUnsure) {
        verdict.variables.clear();
        throw seek::UnknownIteration(
            "stands in a loop whose iterations look alike, so its replay may have stopped in another one");
    }
    if (sides.python && sides.python->comparedBytes() == 0 && verdict.variables.empty()) {
        throw SearchError("has no Python variables left to compare");
    }
    if (!verdict.variables.empty() && !rests) {
        verdict.reason = "has other threads that were still computing at the end of the interval";
        if (m_region) {
            verdict.reason += ", and a replay has another value of " + verdict.variables.front().name +
                              " both before and after their parallel region";
        }
        verdict.variables.clear();
        verdict.moreVariables = false;
        return false;
    }
    if (const std::string owner = privateStateOf(verdict.variables, differences, view.files,
                                                 sides.python ? &sides.python->variables() : nullptr);
        !owner.empty()) {
        const std::string first = std::exchange(verdict.variables, {}).front().name;
        verdict.moreVariables = false;
        throw SearchError("has other bytes in " + first + ", which may be " + owner);
    }
    if (!verdict.variables.empty()) {
        verdict.reason = hasThreads && startsOwnThreads(view.files)
                             ? "has several threads, so look for a data race with `check-threads`"
                             : "";
    } else if (!sign.empty()) {
        verdict.reason = "ends the interval with equal variables, but on the way it " + sign;
    } else {
        verdict.reason = view.files.blindSpot();
    }
    if (isUnordered && !verdict.variables.empty()) {
        verdict.reason = trace::kBusyAtomic;
    }
    if (!verdict.variables.empty()) {
        verdict.state = State::Differs;
    } else if (verdict.reason.empty()) {
        verdict.state = State::Verified;
    } else {
        verdict.state = State::Impossible;
    }
    if (verdict.state == State::Verified && hasOtherData) {
        verdict.reason = firstSign; // unset bytes explain it, also in a past process
    }
    return true;
}

} // namespace stopline::verify
