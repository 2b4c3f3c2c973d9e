// The parallel regions, barriers and tasks of libgomp and libomp. See SerialTeam, TaskLog and TaskTeam.
// Without them, each of these functions jumps to the runtime's own and leaves no frame on the stack.
#include "tracelib/preload/entry/libc/openmp_observer.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/runtime_regions.h"
#include "tracelib/preload/features/threads/serial_team.h"
#include "tracelib/preload/features/threads/thread_order.h"
#include "tracelib/preload/features/threads/worker_rest.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/segment_gate.h"

#include <cstdarg>
#include <utility>

using namespace stopline::preload;

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
extern "C" int omp_get_level();
extern "C" int omp_get_max_active_levels();
extern "C" int omp_in_final();
extern "C" int omp_get_thread_num();
extern "C" int omp_get_num_threads();
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

namespace {

using RuntimeFunction = Word (*)(STOPLINE_WORDS);

RuntimeFunction runtimeFunction(unsigned number) {
    switch (number) {
#define STOPLINE_TEAM_FUNCTION(number, name, ...)                                                            \
    case number:                                                                                             \
        return STOPLINE_NEXT(name);
#include "tracelib/preload/entry/libc/openmp_teams.def"
#undef STOPLINE_TEAM_FUNCTION
    default:
        return nullptr;
    }
}

TaskQueues::Thread placeInTeam() {
    return {static_cast<std::uint32_t>(STOPLINE_NEXT(omp_get_thread_num)()),
            static_cast<std::uint32_t>(STOPLINE_NEXT(omp_get_num_threads)())};
}

class SerialRegion {
  public:
    explicit SerialRegion(const void* code) : m_team(code) {}
    void run(Call<> work) {
        const auto [number, size] = placeInTeam();
        m_team.run(number, size, work);
    }

  private:
    SerialTeam m_team;
};

/// The live rank and a replay have the same frames here, so that the program's lie at the same addresses.
class TaskRegion {
  public:
    explicit TaskRegion(const void*)
        : m_team(kindOfCode(reinterpret_cast<void*>(STOPLINE_NEXT(omp_get_level))) == CodeKind::OpenMp
                     ? TaskQueues::Rules::Llvm
                     : TaskQueues::Rules::Gnu,
                 schedulesTasks() ? TaskTeam::Mode::Schedules : TaskTeam::Mode::Follows) {
        const StepScope scope; // the process stays live or a replay
        TaskLog::prepare();
        m_isObserved = !schedulesTasks() && (!rank.replays() || threadOrder.isLost());
        if (m_isObserved) {
            runtimeRegions.enter();
        }
    }
    ~TaskRegion() {
        if (m_isObserved) {
            runtimeRegions.leave();
        }
    }
    TaskRegion(const TaskRegion&) = delete;
    TaskRegion& operator=(const TaskRegion&) = delete;

    /// The tasks of a single thread repeat without our help.
    template <typename Work>
    void run(Work work) {
        const int level = STOPLINE_NEXT(omp_get_level)();
        TaskMember member(m_team, placeInTeam(), level);
        const bool isAlone = member.place().teamSize == 1;
        const TaskScope inside(isAlone ? TaskContext{}
                                       : TaskContext{m_isObserved ? nullptr : &member, level, {}});
        const DeferredChildren outer = std::exchange(deferredChildren, {});
        work();
        if (taskContext.member != nullptr) {
            member.follower().arrive();
            member.meet();
        } else if (!isAlone) {
            TaskLog::arrive();
        }
        deferredChildren = outer;
    }

  private:
    TaskTeam m_team;
    bool m_isObserved;
};

/// `a` is the region's function, and `b` its data.
template <unsigned kNumber, typename Team>
Word startRegion(STOPLINE_WORDS) {
    struct Region {
        Team team;
        void (*function)(void*);
        void* data;
    };
    constexpr unsigned kWithReductions = 1; // it reads the first word of the data
    struct {
        Word first;
        Region region;
    } start{kNumber == kWithReductions ? *fromWord<Word*>(b) : 0,
            {Team(fromWord<void*>(a)), fromWord<void (*)(void*)>(a), fromWord<void*>(b)}};
    void (*const run)(void*) = [](void* given) {
        Region& region = static_cast<decltype(start)*>(given)->region;
        region.team.run([&region] {
            region.function(region.data);
            return 0;
        });
    };
    a = toWord(run);
    b = toWord(&start);
    return runtimeFunction(kNumber)(STOPLINE_PASS);
}

constexpr std::size_t kMostSharedVariables = 256;
template <typename Team>
struct ForkedRegion {
    Team team;
    Word function;
    Word variables[kMostSharedVariables];
};

template <std::size_t... kNumbers>
void callWithVariables(Word function, Word a, Word b, Word c, const Word* variables,
                       std::index_sequence<kNumbers...>) {
    fromWord<void (*)(Word, Word, Word, ...)>(function)(a, b, c, variables[kNumbers]...);
}

template <typename Team>
void runForkedRegion(int* global, int* bound, ForkedRegion<Team>* region) {
    region->team.run([=] {
        callWithVariables(region->function, toWord(global), toWord(bound), region->variables[0],
                          region->variables + 1, std::make_index_sequence<kMostSharedVariables - 1>());
        return 0;
    });
}

/// The region's function takes the shared variables as further arguments.
template <unsigned kNumber, typename Team>
void forkRegion(Word place, int count, Word function,
                ...) { // NOLINT(cert-dcl50-cpp): the runtime's signature
    ForkedRegion<Team> region{Team(fromWord<void*>(function)), function, {}};
    std::va_list variables;
    va_start(variables, function);
    for (int i = 0; i < count; ++i) {
        region.variables[i] = va_arg(variables, Word);
    }
    va_end(variables);
    reinterpret_cast<void (*)(Word, int, ...)>(toWord(runtimeFunction(kNumber)))(
        place, 1, &runForkedRegion<Team>, &region);
}

template <unsigned kNumber>
Word meet(STOPLINE_WORDS) {
    return SerialTeam::meet([&] { return runtimeFunction(kNumber)(STOPLINE_PASS); });
}

template <unsigned kNumber>
Word awaitOthers(STOPLINE_WORDS) {
    SerialTeam::release();
    return runtimeFunction(kNumber)(STOPLINE_PASS);
}

/// `f` is the if clause, and `g` has flags.
template <unsigned kNumber>
Word runTask(STOPLINE_WORDS) {
    f = (g & gnu::kDetached) != 0 ? f : 0;
    return runtimeFunction(kNumber)(STOPLINE_PASS);
}

template <unsigned kNumber>
Word runTaskLoop(STOPLINE_WORDS) {
    f &= ~Word{gnu::kLoopMayDefer};
    return runtimeFunction(kNumber)(STOPLINE_PASS);
}

template <unsigned kNumber>
Word callAt(TaskPoint point, STOPLINE_WORDS) {
    const TaskScope inRuntime(point);
    return runtimeFunction(kNumber)(STOPLINE_PASS);
}

template <unsigned kNumber>
Word observeBarrier(STOPLINE_WORDS) {
    TaskLog::arrive();
    return callAt<kNumber>(TaskPoint::Barrier, STOPLINE_PASS);
}

template <unsigned kNumber>
Word observeWait(STOPLINE_WORDS) {
    const Word result = callAt<kNumber>(TaskPoint::Wait, STOPLINE_PASS);
    TaskLog::leaveWait();
    return result;
}

template <unsigned kNumber>
Word observeTaskWait(Word place, Word threadId) {
    const bool isStep = deferredChildren.take();
    const TaskScope inRuntime(TaskPoint::Wait);
    const Word result = callWith(runtimeFunction(kNumber), place, threadId);
    if (isStep) {
        TaskLog::leaveWait();
    }
    return result;
}

/// `f` is the if clause, and `g` has flags. An undeferred task has no logged stack address, so it gets the
/// same frames in a replay as live.
void startGnuTask(STOPLINE_WORDS) {
    TaskMember* const member = taskContext.member;
    const bool mayDefer = static_cast<std::uint8_t>(f) != 0;
    if ((g & gnu::kDetached) != 0) {
        STOPLINE_NEXT(GOMP_task)(STOPLINE_PASS);
    } else if (member != nullptr && (mayDefer || (g & gnu::kHasDependences) != 0 || schedulesTasks())) {
        gnu::startTask(gnu::Pattern::of(a, b, c, d, e, g), mayDefer, fromWord<const std::uintptr_t*>(h));
    } else {
        if (member != nullptr) {
            member->enter(member->create(0, nullptr, false));
        }
        if (mayDefer || (g & gnu::kHasDependences) != 0 || c != 0) {
            observer::startGnuTask(STOPLINE_PASS);
        } else {
            observer::runGnuTaskAtOnce(fromWord<gnu::Body>(a), fromWord<void*>(b), g);
        }
        if (taskContext.member != nullptr) {
            taskContext.member->leave();
        }
    }
}

Word observerOfGnuTask() {
    return TaskFrame::isDeep() ? toWord(observer::startDeepGnuTask) : toWord(startGnuTask);
}

template <unsigned kNumber>
Word finishTasks(STOPLINE_WORDS) {
    TaskMember& member = *taskContext.member;
    member.follower().arrive();
    member.meet();
    const Word result = callAt<kNumber>(TaskPoint::Barrier, STOPLINE_PASS);
    member.follower().runTasks(TaskPoint::Barrier);
    return result;
}

/// The other threads are in GOMP_single_copy_start. In older logs, the tasks ran only at the next barrier.
template <unsigned kNumber>
Word endSingleCopy(STOPLINE_WORDS) {
    return InputCall::logHas(LogRevision::ObservedTasks) ? finishTasks<kNumber>(STOPLINE_PASS)
                                                         : runtimeFunction(kNumber)(STOPLINE_PASS);
}

/// libomp reduces the values of a large team inside a barrier, even with `nowait`. Its settings can change
/// that, and not all threads need to end a reduction, so a replay of its choices assumes no barrier.
template <unsigned kNumber>
Word reduceAfterTasks(STOPLINE_WORDS) {
    constexpr unsigned kBarrier = 20;
    constexpr unsigned kBlocking = 27;
    constexpr unsigned kWithoutWait = 28;
    constexpr std::uint32_t kLargestSmallTeam = 4;
    TaskMember& member = *taskContext.member;
    const bool isLarge = member.place().teamSize > kLargestSmallTeam;
    if (schedulesTasks()) {
        if (kNumber == kBlocking || (kNumber == kWithoutWait && isLarge)) {
            finishTasks<kBarrier>(STOPLINE_PASS);
        }
    } else if (!(member.follower().arrive() && member.follower().runTasks(TaskPoint::Barrier))) {
        if (kNumber != kWithoutWait) {
            member.drain();
        }
    } else if (isLarge || kNumber != kWithoutWait) {
        static constinit std::atomic<std::uint32_t> never{0};
        const SegmentGate::Rest rest(never, 0);
        return runtimeFunction(kNumber)(STOPLINE_PASS);
    }
    return runtimeFunction(kNumber)(STOPLINE_PASS);
}

enum class Handler : std::uint8_t { Runtime, SerialTeam, TaskTeam, TaskLog };

/// 0 if there is none.
Word replacementOf(unsigned number, Handler handler) {
    constexpr Word kOwn = 0;
    switch (number) {
#define STOPLINE_TEAM_FUNCTION(number, name, serial, inTeam, logged)                                         \
    case number:                                                                                             \
        return std::array{kOwn, toWord(serial), toWord(inTeam),                                              \
                          toWord(logged)}[static_cast<std::size_t>(handler)];
#include "tracelib/preload/entry/libc/openmp_teams.def"
#undef STOPLINE_TEAM_FUNCTION
    default:
        return kOwn;
    }
}

constexpr unsigned kFork = 11;
constexpr unsigned kLastBarrier = 23;
constexpr unsigned kFirstOfTasks = 29;
constexpr unsigned kYield = 40;
constexpr unsigned kFirstCreation = 100;

/// A nested region may have begun without us.
bool isInTaskRegion() {
    return taskContext.level != 0 && taskContext.level == STOPLINE_NEXT(omp_get_level)();
}

Handler handlerOf(unsigned number, const void* caller) {
    if (SerialTeam::isEnabled()) {
        return Handler::SerialTeam;
    }
    if (number <= kFork) {
        return ordersTasks(caller) ? Handler::TaskTeam : Handler::Runtime;
    }
    if (taskContext.isFinal && number != kYield) {
        return Handler::Runtime;
    }
    if (!isInTaskRegion() || (number >= kFirstOfTasks && !hasOnlyPlainTasks(caller))) {
        return Handler::Runtime;
    }
    return taskContext.member != nullptr ? Handler::TaskTeam : Handler::TaskLog;
}

void noteUnloggedTask(const void* caller, Handler handler) {
    if (!threadLog.isActive() || (threadOrder.hasUnorderedTasks() && !rank.replays()) ||
        STOPLINE_NEXT(omp_in_final)() != 0 || STOPLINE_NEXT(omp_get_num_threads)() == 1) {
        return;
    }
    threadOrder.noteUnorderedTasks();
    if (rank.replays() && handler == Handler::Runtime && isOrdered(caller) &&
        InputCall::logHas(LogRevision::ObservedTasks)) {
        dataLog.replayer.noteDoubt(stopline::trace::kIncomplete, 0,
                                   "uses a feature with which tasks are not logged; its OpenMP tasks "
                                   "repeat only with --serial-threads");
    }
}

} // namespace

extern "C" __attribute__((used)) Word stoplineChooseTeamFunction(Word, Word second, const void* caller,
                                                                 unsigned number) {
    if (number <= kFork) {
        if (STOPLINE_NEXT(omp_get_level)() == 0) {
            ++threadPhase.regions;
        } else if (number == kFork && STOPLINE_NEXT(omp_get_max_active_levels)() > 1) {
            threadOrder.noteNestedTeam();
        }
    } else if (number <= kLastBarrier) {
        ++threadPhase.barriers;
    }
    const Handler handler = handlerOf(number, caller);
    if (number >= kFirstCreation && handler <= Handler::SerialTeam) {
        noteUnloggedTask(caller, handler);
    }
    const bool fits = number != kFork || static_cast<unsigned>(second) <= kMostSharedVariables;
    const Word replacement = handler != Handler::Runtime && fits ? replacementOf(number, handler) : 0;
    return replacement != 0 ? replacement : toWord(runtimeFunction(number));
}

/// It returns null in the first thread. For the others it is a barrier, in which they run that thread's
/// tasks.
STOPLINE_EXPORT Word GOMP_single_copy_start() { // NOLINT(readability-identifier-naming)
    const void* const caller = __builtin_return_address(0);
    const auto call = [] { return STOPLINE_NEXT(GOMP_single_copy_start)(); };
    if (SerialTeam::isEnabled()) {
        return SerialTeam::meetUnlessFirst(call);
    }
    if (!InputCall::logHas(LogRevision::ObservedTasks)) {
        return isOrdered(caller) &&
                       kindOfCode(reinterpret_cast<void*>(STOPLINE_NEXT(GOMP_single_copy_start))) !=
                           CodeKind::OpenMp
                   ? threadOrder.elect(caller, call)
                   : call();
    }
    if (TaskMember* const member = taskContext.member; member != nullptr && isInTaskRegion()) {
        member->follower().arrive();
        if (!member->winsElection()) {
            member->meet();
        }
    } else if (isInTaskRegion()) {
        TaskLog::arrive();
    }
    return isOrdered(caller) ? threadOrder.elect(caller, call) : call();
}
