#include "tracelib/preload/features/checks/checks.h"

#include "tracelib/format/control/python_control.h"
#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/base/spin_lock.h"
#include "tracelib/preload/features/checks/arguments.h"
#include "tracelib/preload/features/checks/call_buffers.h"
#include "tracelib/preload/features/checks/call_stacks.h"
#include "tracelib/preload/features/checks/file_accesses.h"
#include "tracelib/preload/features/checks/integer_sums.h"
#include "tracelib/preload/features/checks/local_arguments.h"
#include "tracelib/preload/features/checks/poll_watch.h"
#include "tracelib/preload/features/checks/python_arrays.h"
#include "tracelib/preload/features/checks/request_variables.h"
#include "tracelib/preload/features/checks/window_checks.h"
#include "tracelib/preload/features/faults/crash_watch.h"
#include "tracelib/preload/features/faults/library_fault.h"
#include "tracelib/preload/features/trace/frame.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/mpi/fortran.h"
#include "tracelib/preload/rank/mpi/mpi_sessions.h"
#include "tracelib/preload/rank/process/library_work.h"

#include <cstdio>
#include <dlfcn.h>
#include <new>

namespace stopline::preload {

namespace {

/// A thread's call between checkBefore() and checkAfter().
struct CallInProgress {
    CheckedCall call;
    bool valid;
    bool checking;                 ///< the thread holds the checker's lock
    Pool<MPI_Request, 8> requests; ///< as they were before MPI reset them
    std::size_t requestCount;
    HandleKey freed; ///< the handle that the call frees
    Word variable;   ///< the address of the program's own, if the call makes a request
    PollWatch polls;
};
constinit thread_local CallInProgress current __attribute__((tls_model("initial-exec"))){};

/// Serialises the checks, and hides their questions from the program and from the trace.
class CheckScope {
  public:
    CheckScope() : m_guard(lock()) {
        current.checking = true;
        ++thread.depth;
    }
    ~CheckScope() {
        --thread.depth;
        thread.asking = m_wasAsking;
        current.checking = false;
        errno = m_savedErrno;
    }
    CheckScope(const CheckScope&) = delete;
    CheckScope& operator=(const CheckScope&) = delete;

  private:
    static std::atomic<bool>& lock() {
        static constinit std::atomic<bool> taken{false};
        return taken;
    }

    LibraryWork m_work{trace::LibraryPart::Checks, LibraryWork::Reads::Anything};
    int m_savedErrno = errno;
    bool m_wasAsking = std::exchange(thread.asking, true);
    SpinGuard m_guard;
};

CallMark untracedMark() {
    return {rank.recorder.lastEvent(), thread.ordinal, 0, false};
}

const void* callerOfFrame(const void* frame) {
    return fromWord<const void*>(machine::returnAddressAt(machine::returnSlotOf(frame)));
}

HandleKey freedHandleOf(const LoggedCall& call, std::span<const HandleArgument> handles) {
    const auto freed = std::ranges::find(handles, HandleUse::Freed, &HandleArgument::use);
    return freed != handles.end() && HandleList(call, *freed).size() > 0 ? HandleList(call, *freed)[0] : 0;
}

/// An invalid handle among the arguments of a call.
struct BadHandle {
    HandleFault fault;
    const HandleArgument* argument;
    Word index;
};

std::span<const MPI_Request> requestsOf(const CheckedCall& call) {
    if (call.has(Role::Requests)) {
        return {call.get<const MPI_Request*>(Role::Requests), call.get<std::size_t>(Role::Count)};
    }
    return {call.get<const MPI_Request*>(Role::Request), call.has(Role::Request) ? 1U : 0U};
}

} // namespace

/// Passes each call to the checks that apply to it.
class RankChecker {
  public:
    explicit RankChecker(const RuntimeWatch* watch) : m_memory(watch), m_hasThreads(watch == nullptr) {
        if (m_hasThreads) { // the start of a thread cannot be seen
            LoopExits::noteFirstThread();
        }
    }

    void before(const CheckedCall& call, bool continuesPoll) {
        current.requestCount = 0;
        checkThreadLevel(call);
        current.variable = RequestVariables::makesRequest(call) && call.get(Role::Request) != 0
                               ? m_requests.before(call)
                               : 0;
        if (const auto known = m_buffers.recall(call); !known.empty() && rank.phase == Phase::Live) {
            current.valid = true;
            current.freed = 0;
            m_open.checkOverlap(call, known);
            m_windows.before(call);
            return;
        }
        if (call.fortran && !continuesPoll) {
            m_places.logArgumentList(call.mark, call.argumentCount, call.spec->name);
        }
        current.valid =
            rank.phase == Phase::Live && checkHandles(call) && checkArguments(call, m_reporter, m_handles);
        if (!current.valid) {
            return;
        }
        current.freed = freedHandleOf(call, call.handles);
        checkArrays(call, m_places);
        const Action action = call.spec->action;
        m_windows.before(call);
        if (action == Action::Access) {
            m_buffers.examine(call);
            checkOverlaps(call);
        } else if (exchangesData(action)) {
            m_buffers.examine(call);
            checkOverlaps(call);
            m_buffers.remember(call);
            logSummands(call, false, m_types, m_memory, m_reporter);
        } else if (action == Action::Complete) {
            rememberRequests(call);
        } else if (action == Action::FreeRequest) {
            m_open.forget(requestsOf(call).front());
            m_requests.onGone(call, 0, requestsOf(call).front());
        } else if (std::string_view(call.spec->name).starts_with("MPI_File_")) {
            logFileCall(call, m_types, m_memory, m_reporter);
        }
    }

    void after(const CheckedCall& call, bool succeeded) {
        --m_threadsInMpi;
        const Action action = call.spec->action;
        if (succeeded) {
            countHandles(call, call.handles, current.valid ? current.freed : 0, call.mark);
        }
        if (current.variable != 0 && succeeded) {
            m_requests.after(call, current.variable);
        }
        if (current.valid && succeeded) {
            m_windows.after(call);
        }
        if (mpiSessions.carryRecording() && m_threadLevel != MPI_THREAD_MULTIPLE) [[unlikely]] {
            findOperations();
            m_threadLevel = MPI_THREAD_MULTIPLE; // the levels of sessions are not checked
        }
        if (action == Action::Init && succeeded) {
            findOperations();
            mpi.real.Query_thread(&m_threadLevel);
            logThreads();
        } else if (action == Action::Finalize) {
            m_handles.reportLeaks(); // attribute callbacks may have freed some just now
            m_requests.report();
        } else if (action == Action::Complete) {
            completeRequests(call, succeeded);
        } else if (action == Action::Start && current.valid && succeeded) {
            for (const auto request : requestsOf(call)) {
                m_handles.onSeen(HandleKind::Request, keyOf(request)); // a re-execution may have replaced it
                m_open.start(call, request);
            }
        } else if (exchangesData(action) && current.valid && succeeded) {
            if (call.has(Role::Request)) {
                m_open.add(call, requestsOf(call).front(), m_buffers.usesOf(call));
            }
            logSummands(call, true, m_types, m_memory, m_reporter);
        } else if (action == Action::Access && current.valid && succeeded) {
            m_open.add(call, call.has(Role::Request) ? requestsOf(call).front() : MPI_Request{},
                       m_buffers.usesOf(call));
        }
    }

    [[nodiscard]] std::optional<BadHandle> findBadHandle(const LoggedCall& call,
                                                         std::span<const HandleArgument> handles) {
        for (const HandleArgument& argument : handles) {
            const HandleList list(call, argument);
            for (Word i = 0; i < list.size() && argument.use <= HandleUse::Freed; ++i) {
                if (const auto fault = m_handles.faultOf(argument.kind, list[i])) {
                    return BadHandle{*fault, &argument, i};
                }
            }
        }
        return std::nullopt;
    }

    void reportBadHandle(const CheckedCall& call, const BadHandle& bad) {
        char name[64];
        std::snprintf(name, sizeof name, bad.argument->count < 0 ? "%s" : "%s[%ld]", bad.argument->name,
                      bad.index);
        bad.fault.report(m_reporter, call, name);
        if (call.fortran && call.has(Role::Requests)) {
            m_places.logHandle(call, machine::notedArgument(bad.argument->argument) +
                                         bad.index * Word{sizeof(MPI_Fint)});
        } else if (bad.argument->use != HandleUse::Value) {
            m_places.logHandle(call, HandleList(call, *bad.argument).addressOf(bad.index));
        }
    }

    /// After a call that has succeeded. The mark has no site if the call is not the program's own.
    void countHandles(const LoggedCall& call, std::span<const HandleArgument> handles, HandleKey freed,
                      const CallMark& mark) {
        for (const HandleArgument& argument : handles) {
            if (argument.use == HandleUse::Freed) {
                m_handles.onFreed(argument.kind, freed, mark);
                if (argument.kind == HandleKind::Comm || argument.kind == HandleKind::Datatype) {
                    m_buffers.forgetMessages();
                }
            } else if (argument.use > HandleUse::Freed) {
                const HandleList list(call, argument);
                for (Word i = 0; i < list.size(); ++i) {
                    m_handles.onMade(argument.kind, list[i],
                                     argument.use == HandleUse::Made ? mark : CallMark());
                }
            }
            if (argument.kind == HandleKind::Datatype && argument.use == HandleUse::Freed) {
                m_types.invalidate();
            } else if (argument.kind == HandleKind::Datatype && argument.use == HandleUse::Read &&
                       argument.count < 0 && mark.site != 0) {
                m_handles.onCommit(HandleList(call, argument)[0], mark);
            }
        }
    }

    void onThread() {
        if (!std::exchange(m_hasThreads, true)) {
            LoopExits::noteFirstThread();
            CheckRecord record;
            record.kind = CheckRecord::Kind::Threaded;
            Reporter::write(record);
            logThreads();
        }
    }

    /// A mark without a site stands for a detached buffer.
    void onBuffer(const CallMark& mark) {
        if (mark.site != 0 && m_attached.site != 0) {
            m_reporter.report(RankProblem::SecondBuffer, mark, m_attached,
                              "MPI_Buffer_attach is called while a buffer is attached. MPI allows only one.");
        } else {
            m_attached = mark;
        }
    }

    Reporter& reporter() { return m_reporter; }
    CallStacks& stacks() { return m_stacks; }
    HandleTable& handles() { return m_handles; }
    PlaceLog& places() { return m_places; }
    OpenBuffers& openBuffers() { return m_open; }

  private:
    void logThreads() const {
        if (m_hasThreads && m_threadLevel == MPI_THREAD_MULTIPLE) {
            CheckRecord record;
            record.kind = CheckRecord::Kind::Threads;
            Reporter::write(record);
        }
    }

    void checkThreadLevel(const CheckedCall& call) {
        const bool concurrent = m_threadsInMpi++ > 0;
        if (thread.ordinal != 0 && m_threadLevel <= MPI_THREAD_FUNNELED) {
            m_reporter.report(
                RankProblem::ThreadLevel, call.mark, {},
                "A thread other than the main one calls %s, which MPI_THREAD_%s does not allow.",
                call.spec->name, m_threadLevel == MPI_THREAD_SINGLE ? "SINGLE" : "FUNNELED");
        } else if (concurrent && m_threadLevel == MPI_THREAD_SERIALIZED) {
            m_reporter.report(
                RankProblem::ThreadLevel, call.mark, m_lastCall,
                "%s begins while another thread is in MPI, which MPI_THREAD_SERIALIZED does not allow.",
                call.spec->name);
        }
        m_lastCall = call.mark;
    }

    bool checkHandles(const CheckedCall& call) {
        const auto bad = findBadHandle(call, call.handles);
        if (bad) {
            reportBadHandle(call, *bad);
        }
        return !bad;
    }

    void checkOverlaps(const CheckedCall& call) {
        const std::span<const BufferUse> uses = m_buffers.usesOf(call);
        if (uses.size() == 2 && regionsOverlap(uses[0].regions, uses[1].regions)) {
            m_reporter.report(RankProblem::BufferOverlap, call.mark, {},
                              "The send and receive buffers of %s overlap.", call.spec->name);
        } else if (!uses.empty() && uses.back().output && regionsOverlap(uses.back().regions)) {
            m_reporter.report(
                RankProblem::BufferOverlap, call.mark, {},
                call.has(Role::RecvOffsets) && call.has(Role::RecvCounts)
                    ? "The blocks that %s receives overlap; compare its counts and displacements."
                    : "%s receives twice into the same memory, because its datatype overlaps itself.",
                call.spec->name);
        } else if (call.spec->timing != Timing::Persistent) {
            m_open.checkOverlap(call, uses);
        }
    }

    void rememberRequests(const CheckedCall& call) {
        const auto single = call.get<MPI_Request>(Role::RequestValue);
        const auto requests = call.has(Role::RequestValue) ? std::span(&single, 1) : requestsOf(call);
        if (current.requests.reserve(requests.size())) {
            std::ranges::copy(requests, current.requests.data());
            current.requestCount = requests.size();
        }
        // With several threads, one may reuse a buffer or a handle before another has reported its
        // completion.
        if (rank.threads > 1 || current.requestCount == 0) {
            for (const auto request : requests) {
                m_open.complete(call, request);
            }
        }
    }

    /// After an error all requests count as complete.
    void completeRequests(const CheckedCall& call, bool succeeded) {
        const auto complete = [&](int index) {
            if (index < 0 || std::size_t(index) >= current.requestCount) {
                return;
            }
            const auto request = current.requests[std::size_t(index)];
            if (rank.threads <= 1 && !m_open.empty()) {
                m_open.complete(call, request);
            }
            if (!call.has(Role::RequestValue) &&
                requestsOf(call)[std::size_t(index)] == mpi.predefined.requestNull) {
                m_handles.onFreed(HandleKind::Request, keyOf(request), call.mark);
                m_requests.onGone(call, index, request);
            }
        };
        if (current.requestCount == 0 ||
            (succeeded && call.has(Role::Flag) && *call.get<const int*>(Role::Flag) == 0)) {
            return;
        }
        if (succeeded && call.has(Role::Index)) {
            complete(*call.get<const int*>(Role::Index));
        } else if (succeeded && call.has(Role::Indices)) {
            std::for_each_n(call.get<const int*>(Role::Indices),
                            std::max(0, *call.get<const int*>(Role::OutCount)), complete);
        } else {
            for (std::size_t i = 0; i < current.requestCount; ++i) {
                complete(int(i));
            }
        }
    }

    Reporter m_reporter;
    ProcessMemory m_memory;
    CallStacks m_stacks{m_reporter};
    HandleTable m_handles;
    PlaceLog m_places{m_reporter, m_memory};
    RequestVariables m_requests{m_places};
    TypeCatalog m_types;
    CallBuffers m_buffers{m_reporter, m_memory, m_types, m_places};
    OpenBuffers m_open{m_reporter, m_memory};
    WindowChecks m_windows{m_types, m_buffers, m_open};
    int m_threadLevel = MPI_THREAD_SINGLE;
    int m_threadsInMpi = 0;
    bool m_hasThreads; ///< the program has started a thread, or that is not known
    CallMark m_lastCall;
    CallMark m_attached; ///< the buffer for MPI_Bsend
};

constinit RankChecker* rankChecker = nullptr;

namespace {

/// Passes `use` the mark of an untraced call, under the lock.
template <typename Use>
void withMarkOf(const void* frame, Use use) {
    ScriptStack script;
    script.read();
    CallMark mark = untracedMark();
    const CheckScope scope;
    rankChecker->stacks().addToCall(mark, frame, script);
    use(mark);
}

/// The local function with this frame was called by the program, and not by MPI or in a callback.
bool isProgramsOwnCall(const void* frame) {
    const void* caller = callerOfFrame(frame);
    return thread.depth == 0 && !thread.asking && (isProgramCode(caller) || isFortranLayerCode(caller));
}

bool checksLocalCalls() {
    return rank.owner && !current.checking && rank.phase == Phase::Live;
}

void logEnd(int signal, const char* verdict) {
    if (!rank.owner || kernel(SYS_getpid) != rank.pid || rank.replays()) {
        return;
    }
    const LibraryScope library;
    // A check can be the first to touch what the program has damaged.
    std::optional<CheckScope> scope;
    ScriptStack script;
    if (!current.checking) {
        runGuarded([&script] { script.read(); });
        scope.emplace();
    }
    CallMark mark = untracedMark();
    rankChecker->stacks().addToEnd(mark, signal != 0, script);
    Reporter::write(CheckRecord::Kind::End, mark, std::uint64_t(signal), verdict);
}

void logException(const char* text, const ScriptStack& stack) {
    if (rank.owner && !current.checking) {
        CallMark mark = untracedMark();
        const CheckScope scope;
        rankChecker->stacks().addToScript(mark, stack);
        rankChecker->reporter().report(RankProblem::Exception, mark, {}, "%s", text);
    }
}

} // namespace

void startChecks() {
    void* pages = takePages(sizeof(RankChecker));
    if (pages == nullptr) {
        return;
    }
    auto* watch = static_cast<RuntimeWatch*>(ownSymbol(RTLD_DEFAULT, kRuntimeWatchSymbol));
    rankChecker = new (pages) RankChecker(watch);
    Reporter::write({});
    CrashWatch::start(logEnd);
    if (watch == nullptr) {
        return;
    }
    watch->onRelease = [](HeapBlock block) {
        if (!rank.owner || rank.phase != Phase::Live || thread.depth != 0) {
            return;
        }
        if (const CheckScope scope; !rankChecker->openBuffers().isInUse(block)) {
            rankChecker->openBuffers().onRelease(block, {});
            return;
        }
        withMarkOf(__builtin_frame_address(0),
                   [block](const CallMark& mark) { rankChecker->openBuffers().onRelease(block, mark); });
    };
    watch->onThread = [] {
        // MPI starts its own threads inside a call, or from those threads.
        if (rank.owner && thread.depth == 0 && (thread.tid != 0 || rank.phase == Phase::Outside)) {
            const CheckScope scope;
            rankChecker->onThread();
        }
    };
}

void checkBefore(const EntryCall& entry, CodeAddress site, const MPI_Status* programStatus) {
    if (thread.tid == 0) {
        registerThread();
    }
    CheckedCall& call = current.call;
    const bool continuesPoll =
        entry.spec.events == Events::Poll && (rank.openPolls.load() >> pollSlot() & 1U) != 0;
    current.polls.before(call.mark, entry.frame, continuesPoll);
    const bool sameStack = continuesPoll && call.mark.site == site.value();
    ScriptStack script;
    if (!sameStack) {
        script.read();
    }
    const CheckScope scope;
    call.spec = &entry.spec;
    std::ranges::copy(entry.arguments, call.words);
    call.argumentCount = entry.arguments.size();
    call.handles = entry.handles;
    call.stackPointer = toWord(entry.frameTop);
    call.programStatus = toWord(programStatus);
    call.fortran =
        !trace::isPythonSite(site.value()) && Word(site.value()) != toWord(callerOfFrame(entry.frame));
    if (!sameStack) {
        call.mark = {continuesPoll ? call.mark.event : rank.recorder.lastEvent(), thread.ordinal,
                     site.value(), true};
        rankChecker->stacks().addToCall(call.mark, entry.frame, script);
    }
    if (!continuesPoll) {
        rankChecker->stacks().logUse(call.mark);
    }
    rankChecker->before(call, continuesPoll);
    forgetPythonArrays();
}

void checkAfter(int result) {
    if (current.call.spec->action == Action::Init) {
        watchPythonExceptions(logException);
        watchPythonArrays();
    }
    {
        const CheckScope scope;
        rankChecker->after(current.call, result == MPI_SUCCESS);
    }
    current.polls.after();
}

void checkInitialised(const char* function, const void* frame) {
    if (rank.owner && thread.depth == 0 && (rank.phase == Phase::Outside || rank.phase == Phase::Finalized) &&
        !mpiSessions.anyOpen()) {
        withMarkOf(frame, [function](const CallMark& mark) {
            rankChecker->reporter().report(RankProblem::OutsideMpi, mark, {}, "%s is called %s.", function,
                                           rank.phase == Phase::Outside ? "before MPI_Init"
                                                                        : "after MPI_Finalize");
        });
    }
}

void checkLocal(LocalRule rule, const EntryCall& entry) {
    if (!checksLocalCalls() || !isProgramsOwnCall(entry.frame)) {
        return;
    }
    LoggedCall call{};
    call.spec = &entry.spec;
    std::ranges::copy(entry.arguments, call.words);
    const LocalFault fault = [&] {
        const CheckScope scope;
        return rankChecker->findBadHandle(call, entry.handles) ? LocalFault{} : findLocalFault(rule, call);
    }();
    if (fault.text[0] != '\0') {
        withMarkOf(entry.frame, [&fault](const CallMark& mark) {
            rankChecker->reporter().report(RankProblem::InvalidArgument, mark, {}, "%s", fault.text);
        });
    }
}

void checkAttachedBuffer(Word bytes, const void* frame) {
    if (checksLocalCalls() && bytes == 0) {
        const CheckScope scope;
        rankChecker->onBuffer({});
    } else if (checksLocalCalls() && isProgramsOwnCall(frame)) {
        withMarkOf(frame, [](const CallMark& mark) { rankChecker->onBuffer(mark); });
    }
}

void noteKey(const int* key, bool made, const void* frame) {
    if (key == nullptr || !rank.owner || current.checking || rank.phase == Phase::Finalized) {
        return;
    }
    const HandleKey handle = HandleKey{1} << 32U | std::uint32_t(*key); // 0 may be a key
    {
        // Also for a new one, which a Fortran layer may have got from the C function.
        const CheckScope scope;
        rankChecker->handles().onFreed(HandleKind::Key, handle, {});
    }
    if (made && isProgramsOwnCall(frame)) {
        withMarkOf(frame, [handle](const CallMark& mark) {
            rankChecker->handles().onMade(HandleKind::Key, handle, mark);
        });
    }
}

void noteFortranHandle(HandleKind kind, HandleKey handle, int number) {
    if (rank.owner && thread.depth == 0) {
        const CheckScope scope;
        rankChecker->handles().onFortran(kind, handle, number);
    }
}

void noteEndStack() {
    logEnd(0, "");
}

void UntracedCall::begin(const EntryCall& entry) {
    if (!rank.owner || current.checking || rank.phase == Phase::Finalized) {
        return;
    }
    CheckedCall call{};
    call.spec = &entry.spec;
    std::ranges::copy(entry.arguments, call.words);
    call.handles = entry.handles;
    if (std::ranges::any_of(entry.handles,
                            [](const HandleArgument& one) { return one.use != HandleUse::Value; })) {
        m_call = call;
        m_handles = entry.handles;
        m_frame = entry.frame;
        m_freed = freedHandleOf(call, entry.handles);
    }
    if (thread.depth != 0 || thread.asking || rank.phase != Phase::Live) {
        return;
    }
    call.fortran = isFortranLayerCode(callerOfFrame(entry.frame));
    std::optional<BadHandle> bad;
    {
        const CheckScope scope;
        bad = rankChecker->findBadHandle(call, call.handles);
    }
    if (bad || call.fortran) {
        withMarkOf(entry.frame, [&](const CallMark& mark) {
            call.mark = mark;
            if (call.fortran) {
                rankChecker->places().logArgumentList(mark, entry.arguments.size(), entry.spec.name);
            }
            if (bad) {
                rankChecker->reportBadHandle(call, *bad);
            }
        });
    }
}

void UntracedCall::end(int result) {
    const auto count = [this](const CallMark& mark) {
        rankChecker->countHandles(m_call, m_handles, m_freed, mark);
    };
    if (m_handles.empty() || result != MPI_SUCCESS) {
        return;
    }
    if (isProgramsOwnCall(m_frame)) {
        withMarkOf(m_frame, count);
    } else {
        const CheckScope scope;
        count({});
    }
}

} // namespace stopline::preload
