#include "tracelib/preload/checks/checks.h"

#include "tracelib/preload/checks/arguments.h"
#include "tracelib/preload/checks/call_buffers.h"
#include "tracelib/preload/checks/python_lines.h"
#include "tracelib/preload/frame.h"
#include "tracelib/preload/spin_lock.h"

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

    int m_savedErrno = errno;
    bool m_wasAsking = std::exchange(thread.asking, true);
    SpinGuard m_guard;
};

CallMark untracedMark(const void* caller) {
    return {rank.recorder.lastEvent(), thread.ordinal, programCaller(caller), false};
}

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
    explicit RankChecker(const RuntimeWatch* watch) : m_memory(watch), m_hasThreads(watch == nullptr) {}

    void before(const CheckedCall& call) {
        current.requestCount = 0;
        checkThreadLevel(call);
        current.valid = rank.phase == Phase::Live && checkArguments(call, m_reporter);
        const Action action = current.valid ? call.spec->action : Action::None;
        if (exchangesData(action)) {
            m_buffers.examine(call);
            checkOverlaps(call);
        } else if (action == Action::Complete && !m_open.empty()) {
            rememberRequests(call);
        } else if (action == Action::FreeRequest) {
            m_open.forget(requestsOf(call).front());
        }
    }

    void after(const CheckedCall& call, bool succeeded) {
        --m_threadsInMpi;
        const Action action = call.spec->action;
        if (action == Action::Init && succeeded) {
            findOperations();
            real.Query_thread(&m_threadLevel);
            logThreads();
        } else if (action == Action::Finalize) {
            m_types.reportLeaks(); // attribute callbacks may have freed some just now
        } else if (action == Action::Complete) {
            completeRequests(call, succeeded);
        } else if (action == Action::Start && current.valid && succeeded) {
            for (const auto request : requestsOf(call)) {
                m_open.start(call, request);
            }
        } else if (exchangesData(action) && call.has(Role::Request) && current.valid && succeeded) {
            m_open.add(call, requestsOf(call).front(), m_buffers.usesOf(call));
        }
    }

    void onThread() {
        if (!std::exchange(m_hasThreads, true)) {
            logThreads();
        }
    }

    Reporter& reporter() { return m_reporter; }
    PythonLines& python() { return m_python; }
    TypeCatalog& types() { return m_types; }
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

    void checkOverlaps(const CheckedCall& call) {
        const std::span<const BufferUse> uses = m_buffers.usesOf(call);
        const auto isAlsoSent = [uses](const BufferUse& output) {
            return output.output && std::ranges::any_of(uses, [&](const BufferUse& input) {
                       return !input.output && input.region.overlaps(output.region);
                   });
        };
        if (std::ranges::any_of(uses, isAlsoSent)) {
            m_reporter.report(RankProblem::BufferOverlap, call.mark, {},
                              "The send and receive buffers of %s overlap.", call.spec->name);
        } else if (call.spec->timing != Timing::Persistent) {
            m_open.checkOverlap(call, uses);
        }
    }

    void rememberRequests(const CheckedCall& call) {
        const auto single = call.get<MPI_Request>(Role::RequestValue);
        const auto requests = call.has(Role::RequestValue) ? std::span(&single, 1) : requestsOf(call);
        // With several threads, one may reuse a buffer or a handle before another has reported its
        // completion.
        if (rank.threads <= 1 && current.requests.reserve(requests.size())) {
            std::ranges::copy(requests, current.requests.data());
            current.requestCount = requests.size();
            return;
        }
        for (const auto request : requests) {
            m_open.complete(call, request);
        }
    }

    /// After an error all requests count as complete.
    void completeRequests(const CheckedCall& call, bool succeeded) {
        const auto complete = [&](int index) {
            if (index >= 0 && std::size_t(index) < current.requestCount) {
                m_open.complete(call, current.requests[std::size_t(index)]);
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
    PythonLines m_python;
    TypeCatalog m_types;
    CallBuffers m_buffers{m_reporter, m_memory, m_types};
    OpenBuffers m_open{m_reporter, m_memory};
    int m_threadLevel = MPI_THREAD_SINGLE;
    int m_threadsInMpi = 0;
    bool m_hasThreads; ///< the program has started a thread, or that is not known
    CallMark m_lastCall;
};

constinit RankChecker* rankChecker = nullptr;

void startChecks() {
    void* pages = takePages(sizeof(RankChecker));
    if (pages == nullptr) {
        return;
    }
    auto* watch = static_cast<RuntimeWatch*>(dlsym(RTLD_DEFAULT, kRuntimeWatchSymbol));
    rankChecker = new (pages) RankChecker(watch);
    Reporter::write({});
    if (watch == nullptr) {
        dlerror();
        return;
    }
    watch->onRelease = [](HeapBlock block, const void* caller) {
        if (rank.owner && rank.phase == Phase::Live && thread.depth == 0) {
            const CallMark mark = untracedMark(caller);
            const CheckScope scope;
            rankChecker->openBuffers().onRelease(block, mark);
        }
    };
    watch->onThread = [] {
        // MPI starts its own threads inside a call, or from those threads.
        if (rank.owner && thread.depth == 0 && (thread.tid != 0 || rank.phase == Phase::Outside)) {
            const CheckScope scope;
            rankChecker->onThread();
        }
    };
}

void checkBefore(const CallSpec& spec, CodeAddress site, const void* frame,
                 std::initializer_list<Word> arguments) {
    if (thread.tid == 0) {
        registerThread();
    }
    const bool continuesPoll = spec.events == Events::Poll && (rank.openPolls.load() >> pollSlot() & 1U) != 0;
    const PythonLines::Line line = rankChecker->python().lineOf(continuesPoll ? CodeAddress(0) : site);
    const CheckScope scope;
    CheckedCall& call = current.call;
    call.spec = &spec;
    std::ranges::copy(arguments, call.words);
    call.mark = {continuesPoll ? call.mark.event : rank.recorder.lastEvent(), thread.ordinal, site.value(),
                 true};
    call.stackPointer = toWord(frame);
    if (!continuesPoll) {
        rankChecker->python().log(call.mark, line);
    }
    rankChecker->before(call);
}

void checkAfter(int result) {
    const CheckScope scope;
    rankChecker->after(current.call, result == MPI_SUCCESS);
}

void checkInitialised(const char* function, const void* caller) {
    if (rank.owner && thread.depth == 0 && (rank.phase == Phase::Outside || rank.phase == Phase::Finalized)) {
        const CallMark mark = untracedMark(caller);
        const CheckScope scope;
        rankChecker->reporter().report(RankProblem::OutsideMpi, mark, {}, "%s is called %s.", function,
                                       rank.phase == Phase::Outside ? "before MPI_Init"
                                                                    : "after MPI_Finalize");
    }
}

void noteTypeCommit(const MPI_Datatype* type, const void* caller) {
    if (rank.owner && rank.phase == Phase::Live && thread.depth == 0 && type != nullptr) {
        const CallMark mark = untracedMark(caller);
        const CheckScope scope;
        rankChecker->types().onCommit(*type, mark);
    }
}

void noteTypeFree(const MPI_Datatype* type) {
    if (rank.owner && !current.checking && type != nullptr) {
        const CheckScope scope;
        rankChecker->types().onFree(*type);
    }
}

} // namespace stopline::preload
