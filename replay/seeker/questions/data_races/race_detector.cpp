#include "replay/seeker/questions/data_races/race_detector.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/questions/data_races/team_order.h"
#include "tracelib/machine/machine.h"

#include <bit>
#include <utility>

namespace stopline::races {

namespace {

constexpr std::size_t kMostConflicts = 100'000;

/// The logs and the heaps of the preloaded library.
bool isLibraryMemory(Address address) {
    return address >= machine::kReplayHeapBegin && address < machine::kLiveHeapBegin + machine::kHeapBytes;
}

/// Its return address lies in the runtime, although the program has made it.
bool isTailCall(const Thread& thread, const CallRecord& record) {
    return !thread.calls.empty() && thread.calls.back().record.stackPointer == record.stackPointer;
}

std::string withoutLines(const std::string& file) {
    return "runs code of " + file +
           " in threads, which was not checked because it has no source lines (compile it with -g)";
}

/// An inner loop often reads the same elements again, which adds nothing between two events.
class RecentRuns {
  public:
    bool repeats(const translation::RunRecord& run) {
        const translation::RunRecord* before = std::exchange(m_runs[run.site % m_runs.size()], &run);
        return before != nullptr && before->first == run.first && before->last == run.last &&
               before->stride == run.stride && before->site == run.site;
    }

  private:
    std::array<const translation::RunRecord*, 32> m_runs = {};
};

} // namespace

RaceDetector::RaceDetector(SiteTable& sites, int pid)
    : m_sites(sites), m_history(std::bind_front(&RaceDetector::onConflict, this)),
      m_tasks(m_strands, m_history, pid) {}

void RaceDetector::addThread(std::uint32_t number, Address stackBegin, Address stackPointer) {
    m_threads[number] = {
        .number = number,
        .stackBegin = stackBegin,
        .stackUsed = stackPointer,
        .activations = {{.strand = number == 0 ? m_strands.begin({}) : m_unknown, .isChecked = number == 0}}};
    m_stacks.setTop(m_threads[number], stackPointer);
}

bool RaceDetector::checks(const Thread& thread) {
    m_hasUnknownThread = m_hasUnknownThread || (!thread.activations.back().isChecked && !thread.hasEnded);
    return thread.activations.back().isChecked && !m_tasks.isSerial() && thread.initialisations == 0;
}

void RaceDetector::access(Thread& thread, SiteId site, const AccessHistory::Pieces& pieces) {
    const Activation& activation = thread.activations.back();
    const Strand& strand = *activation.strand;
    const Site& facts = m_sites[site];
    thread.noteUse(pieces.first);
    m_stacks.noteAccess(thread, pieces.first, pieces.end());
    const bool isShared = strand.share != 0 && !strand.mayOwnMemory && activation.ownsStrand &&
                          (pieces.first < thread.stackBegin || pieces.first >= activation.stackTop);
    m_history.add(strand,
                  {.site = site,
                   .thread = thread.number,
                   .steps = thread.steps,
                   .writes = facts.facts.writes,
                   .isAtomic = facts.isAtomic},
                  pieces, isShared);
}

void RaceDetector::addRun(Thread& thread, const translation::RunRecord& run) {
    const std::uint64_t bytes = m_sites[run.site].facts.bytes;
    const auto [low, high] = std::minmax(run.first, run.last);
    const auto stride = std::uint64_t(std::abs(run.stride));
    m_isScalar = stride == 0;
    if (bytes == 0) {
        m_undecoded.insert(run.site);
    }
    const std::uint64_t used = m_sites[run.site].usedBytes;
    for (std::uint64_t at = 0; at < bytes; ++at) {
        const std::uint64_t size = std::min<std::uint64_t>(std::countr_one(used >> at), bytes - at);
        if (size == 0) {
            continue;
        }
        if (stride == 0) {
            access(thread, run.site, {low + at, size});
        } else if (high - low == stride) { // any two addresses form a run, also on and off the stack
            access(thread, run.site, {run.first + at, size});
            access(thread, run.site, {run.last + at, size});
        } else {
            access(thread, run.site, {low + at, size, (high - low) / stride + 1, stride});
        }
        at += size;
    }
}

void RaceDetector::onRuns(std::uint32_t number, std::span<const translation::RunRecord> runs) {
    Thread& thread = m_threads.at(number);
    if (thread.isInRuntime()) {
        return;
    }
    RecentRuns recent;
    for (const translation::RunRecord& run : runs) {
        STOPLINE_ASSERT(m_sites.has(run.site), "a stream has only known sites");
        if (run.site == translation::kBindingSite) {
            bool& isBound = thread.strand().isBound;
            isBound = isBound || !isSystemCode(run.first) || !isSystemCode(run.last);
        } else if (const Site& site = m_sites[run.site]; site.kind == Site::Kind::TailCall) {
            thread.tailCall = site.facts.address + 1;
        } else if (site.kind == Site::Kind::Access && checks(thread)) {
            if (site.facts.writes || !recent.repeats(run)) {
                addRun(thread, run);
            }
        } else if (site.kind == Site::Kind::LibraryStore && number != 0) {
            m_libraries.insert(run.site);
        }
    }
}

/// A replayed MPI call copies its buffers with the same functions as the program does.
void RaceDetector::accessArguments(Thread& thread, const CallRecord& record) {
    constexpr std::uint64_t kMostBytes = std::uint64_t{1} << 36; // a larger size is about to crash
    const Site& site = m_sites[record.site];
    const KnownFunction function = site.function.known;
    const bool isInstruction = site.facts.block != translation::InstructionFacts::Block::None;
    const bool inMpi = thread.isInRuntime() && thread.calls.back().function.meaning == Meaning::MpiCall;
    const CallRecord& outer = inMpi ? thread.calls.back().record : record;
    const bool isOwn = !thread.isInRuntime() && (isInstruction || m_sites.isChecked(record.words[0]));
    const std::uint64_t bytes = record.words[function.a] * (isInstruction ? site.facts.bytes : 1);
    if (!(isOwn || inMpi) || !checks(thread) || bytes > kMostBytes) {
        return;
    }
    const bool delivers = function.meaning == Meaning::Copy &&
                          isLibraryMemory(record.words[1]) != isLibraryMemory(record.words[2]);
    if (inMpi && !delivers && function.meaning != Meaning::Read) {
        return;
    }
    for (const std::uint8_t argument : {std::uint8_t{2}, std::uint8_t{1}}) {
        const Address address = record.words[argument];
        const bool isUsed = function.meaning == Meaning::Read
                                ? argument == function.b
                                : function.meaning != Meaning::Fill || argument == 1;
        if (isUsed && !(inMpi && isLibraryMemory(address))) {
            access(thread,
                   m_sites.accessIn(record.site, argument, outer.site, isInstruction ? 0 : outer.words[0]),
                   {address, bytes});
        }
    }
}

Thread& RaceDetector::resume(std::uint32_t number, const translation::EventRecord& event) {
    STOPLINE_ASSERT(m_sites.has(event.site), "a stream has only known sites");
    Thread& thread = m_threads.at(number);
    thread.steps = std::uint32_t(event.steps);
    return thread;
}

void RaceDetector::onEvent(std::uint32_t number, const translation::EventRecord& event) {
    Thread& thread = resume(number, event);
    if (event.site == translation::kReturnSite) {
        return onReturn(thread, event.value);
    }
    if (m_tasks.isSerial()) {
        return;
    }
    m_stacks.noteAccess(thread, event.value, event.value + 1);
    if (m_sites[event.site].kind == Site::Kind::Acquire) {
        m_locks.acquire(thread.strand(), event.value);
    } else {
        m_locks.release(thread.strand(), event.value);
        m_strands.tick(thread.strand());
    }
}

bool RaceDetector::isFromRuntime(const Thread& thread, const CallRecord& record) {
    return !isTailCall(thread, record) &&
           m_sites.code().partAt(record.words[0]).role == LoadedCode::Role::Runtime;
}

void RaceDetector::noteStart(const Thread& thread, const OpenCall& call) {
    const Address code = call.record.words[call.function.a];
    const bool hasLines = m_sites.isChecked(code);
    const std::string file = hasLines ? std::string() : m_sites.code().partAt(code).fileName();
    // The threads of other libraries may get their work through ordinary loads and stores.
    const bool isKnown =
        hasLines || file.find("c++") != std::string::npos || file.find("python") != std::string::npos;
    if (call.function.meaning == Meaning::CreateThread) {
        m_tasks.createThread(thread, call.record, isKnown && thread.activations.back().isChecked);
        if (isKnown) {
            m_stacks.notePosixThread();
        }
    } else if (thread.number == 0 && m_tasks.isSerial()) {
        m_stacks.setTop(thread, call.record.stackPointer);
    }
    if (!isKnown && file.find(".so") == std::string::npos) {
        m_omissions.insert(withoutLines(file));
    }
}

void RaceDetector::onCall(std::uint32_t number, const CallRecord& logged) {
    CallRecord record = logged;
    Thread& thread = resume(number, record);
    thread.noteUse(record.stackPointer);
    if (const Address jump = std::exchange(thread.tailCall, 0); jump != 0 && isTailCall(thread, record)) {
        record.words[0] = jump;
    }
    if (record.site == translation::kCallbackSite) {
        thread.calls.push_back({.record = record, .activations = thread.activations.size()});
        return m_tasks.onCallback(thread, record);
    }
    const LoadedCode::Function& function = m_sites[record.site].function;
    const Meaning meaning = function.known.meaning;
    if (meaning >= Meaning::Copy && meaning <= Meaning::Read) {
        return accessArguments(thread, record);
    }
    if (meaning == Meaning::Unsupported) {
        m_omissions.insert("calls " + function.name + ", whose work is not checked");
    }
    if ((function.known.options().flags & translation::CallOptions::Awaited) == 0) {
        return;
    }
    OpenCall call{record, function.known};
    if (meaning >= Meaning::Lock && meaning <= Meaning::ThreadBarrier && isFromRuntime(thread, record)) {
        call.function = {};
    } else if (meaning == Meaning::Region || meaning == Meaning::CreateThread) {
        noteStart(thread, call);
    }
    if (!call.function.managesMemory()) {
        m_locks.onCall(thread, call);
        enterTeamCall(thread, call.function);
        m_tasks.onCall(thread, call);
        m_strands.tick(thread.strand());
    }
    thread.calls.push_back(std::move(call));
}

void RaceDetector::onReturn(Thread& thread, std::uint64_t result) {
    STOPLINE_ASSERT(!thread.calls.empty(), "a return has a call");
    OpenCall call = std::move(thread.calls.back());
    thread.calls.pop_back();
    const KnownFunction function = call.function;
    const auto& words = call.record.words;
    if (function.managesMemory()) {
        const std::uint64_t bytes = words[function.a] * (function.b != 0 ? words[function.b] : 1);
        m_history.clear(result, result != 0 ? result + bytes : 0);
        Strand& strand = thread.strand();
        if (!thread.isInRuntime() && !(strand.isInSection() && isSystemCode(words[0]))) {
            strand.mayOwnMemory = true;
        }
        return;
    }
    const bool wasSerial = m_tasks.isSerial();
    while (call.isCallback() && thread.activations.size() > call.activations) {
        thread.hasEnded = thread.calls.empty() && !thread.task().team && !thread.task().isExplicit;
        m_tasks.end(thread);
    }
    if (function.meaning == Meaning::BeginStatic && std::uint32_t(result) != 0) {
        ++thread.initialisations;
    } else if (function.meaning == Meaning::EndStatic && thread.initialisations > 0) {
        --thread.initialisations;
    }
    m_locks.onReturn(thread, call, result);
    leaveTeamCall(m_strands, thread, function, result);
    m_tasks.onReturn(thread, call, result);
    for (const SharedClock& clock : call.awaited) {
        m_strands.acquire(thread.strand(), *clock);
    }
    if (!wasSerial && m_tasks.isSerial()) {
        m_history.forgetUntil(m_strands.now());
        m_locks.forget();
    }
    m_strands.tick(thread.strand());
}

void RaceDetector::onConflict(const Access& earlier, const Access& later, Address address) {
    const Task& task = m_threads.at(later.thread).task();
    const bool isOneThread = earlier.thread == later.thread;
    if ((isOneThread && !task.team) || m_conflicts.size() == kMostConflicts) {
        return;
    }
    const auto [entry, isNew] =
        m_known.try_emplace({earlier.site, later.site, isOneThread}, m_conflicts.size());
    if (!isNew &&
        (m_conflicts[entry->second].isPossible() || m_conflicts[entry->second].teamSize == task.team->size)) {
        return;
    }
    const Conflict conflict{earlier,
                            later,
                            address,
                            task.team ? task.team->code : 0,
                            earlier.chain != later.chain,
                            m_isScalar,
                            isOneThread ? task.team->size : nullptr};
    if (isNew) {
        m_conflicts.push_back(conflict);
    } else {
        m_conflicts[entry->second] = conflict;
    }
}

std::set<std::string> RaceDetector::omissions() const {
    std::set<std::string> all = m_omissions;
    if (m_hasUnknownThread) {
        all.emplace("runs code in a thread that was not checked, because it is older than the searched "
                    "history or belongs to an unknown runtime");
    }
    return all;
}

std::set<std::string> RaceDetector::caveats() const {
    std::set<std::string> all;
    for (const SiteId library : m_libraries) {
        all.insert(withoutLines(m_sites[library].function.name));
    }
    if (!m_tasks.hasBeenParallel() && omissions().empty()) {
        all.emplace("ran its code in only one thread, so no race could show (set OMP_NUM_THREADS)");
    }
    if (m_conflicts.size() == kMostConflicts) {
        all.insert("has more pairs of conflicting instructions than the first " +
                   std::to_string(kMostConflicts));
    }
    if (m_strands.hasMergedChains()) {
        all.insert("has so many unordered tasks that each was compared only with the latest " +
                   std::to_string(Strands::kMostChains));
    }
    if (!m_undecoded.empty()) {
        all.insert("has " + std::to_string(m_undecoded.size()) +
                   " unusual instructions, whose accesses were not checked");
    }
    return all;
}

} // namespace stopline::races
