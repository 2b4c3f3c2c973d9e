// The parallel regions, barriers and tasks of libgomp and libomp. See SerialTeam and TaskTeam. Without
// them, each of these functions jumps to the runtime's own and leaves no frame on the stack.
#include "tracelib/preload/entry/libc/openmp_tasks.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/serial_team.h"
#include "tracelib/preload/features/threads/thread_order.h"
#include "tracelib/preload/features/threads/worker_rest.h"

#include <cstdarg>
#include <utility>

using namespace stopline::preload;

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
extern "C" int omp_get_level();
extern "C" int omp_get_thread_num();
extern "C" int omp_get_num_threads();
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

namespace {

using RuntimeFunction = Word (*)(STOPLINE_WORDS);

RuntimeFunction runtimeFunction(unsigned number) {
    switch (number) {
#define STOPLINE_TEAM_FUNCTION(number, name, serial, withTasks)                                              \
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

class TaskRegion {
  public:
    explicit TaskRegion(const void*)
        : m_team(kindOfCode(reinterpret_cast<void*>(STOPLINE_NEXT(omp_get_level))) == CodeKind::OpenMp
                     ? TaskQueues::Rules::Llvm
                     : TaskQueues::Rules::Gnu) {}
    /// The tasks of a single thread repeat without our help.
    template <typename Work>
    void run(Work work) {
        TaskTeam::Member member(m_team, placeInTeam(), STOPLINE_NEXT(omp_get_level)());
        const TaskTeam::Member::Scope inside(member.teamSize() > 1 ? &member : nullptr);
        work();
        member.meet();
    }

  private:
    TaskTeam m_team;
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
    constexpr Word kDetached = 1 << 13;
    f = (g & kDetached) != 0 ? f : 0;
    return runtimeFunction(kNumber)(STOPLINE_PASS);
}

template <unsigned kNumber>
Word runTaskLoop(STOPLINE_WORDS) {
    constexpr Word kIfClause = 1 << 10;
    f &= ~kIfClause;
    return runtimeFunction(kNumber)(STOPLINE_PASS);
}

template <unsigned kNumber>
Word finishTasks(STOPLINE_WORDS) {
    TaskTeam::Member::current()->meet();
    return callRuntime(runtimeFunction(kNumber), STOPLINE_PASS);
}

/// libomp reduces the values of a large team inside a barrier, even with `nowait`.
template <unsigned kNumber>
Word reduceAfterTasks(STOPLINE_WORDS) {
    constexpr unsigned kBarrier = 20;
    constexpr unsigned kBlockingReduction = 27;
    constexpr std::uint32_t kLargestSmallTeam = 4;
    if (kNumber == kBlockingReduction || TaskTeam::Member::current()->teamSize() > kLargestSmallTeam) {
        finishTasks<kBarrier>(STOPLINE_PASS);
    }
    return runtimeFunction(kNumber)(STOPLINE_PASS);
}

/// 0 if there is none.
Word replacementOf(unsigned number, bool isSerial) {
    constexpr Word kOwn = 0;
    switch (number) {
#define STOPLINE_TEAM_FUNCTION(number, name, serial, withTasks)                                              \
    case number:                                                                                             \
        return isSerial ? toWord(serial) : toWord(withTasks);
#include "tracelib/preload/entry/libc/openmp_teams.def"
#undef STOPLINE_TEAM_FUNCTION
    default:
        return kOwn;
    }
}

/// A nested region may have begun without us.
bool isInTaskTeam() {
    const TaskTeam::Member* member = TaskTeam::Member::current();
    return member != nullptr && member->level() == STOPLINE_NEXT(omp_get_level)();
}

} // namespace

extern "C" __attribute__((used)) Word stoplineChooseTeamFunction(Word, Word second, const void* caller,
                                                                 unsigned number) {
    constexpr unsigned kFork = 11;
    constexpr unsigned kLastBarrier = 23;
    constexpr unsigned kFirstOfTasks = 100;
    if (number <= kFork) {
        threadPhase.regions += STOPLINE_NEXT(omp_get_level)() == 0 ? 1 : 0;
    } else if (number <= kLastBarrier) {
        ++threadPhase.barriers;
    }
    const bool isSerial = SerialTeam::isEnabled();
    const bool hasTaskTeam = !isSerial && (number <= kFork ? needsTaskTeam(caller) : isInTaskTeam());
    if (number >= kFirstOfTasks && !hasTaskTeam && !threadOrder.hasUnorderedTasks() &&
        STOPLINE_NEXT(omp_get_num_threads)() > 1) {
        threadOrder.noteUnorderedTasks();
    }
    const bool fits = number != kFork || static_cast<unsigned>(second) <= kMostSharedVariables;
    const Word replacement = (isSerial || hasTaskTeam) && fits ? replacementOf(number, isSerial) : 0;
    return replacement != 0 ? replacement : toWord(runtimeFunction(number));
}
