#include "tracelib/preload/entry/libc/openmp_tasks.h"

#include "tracelib/preload/base/aside.h"
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/threads/ordered_code.h"

#include <algorithm>
#include <cstring>

// NOLINTBEGIN(readability-identifier-naming)
extern "C" {
int omp_get_cancellation();
int omp_get_max_task_priority();
int omp_get_max_threads();
void omp_set_num_threads(int);
int omp_get_dynamic();
void omp_set_dynamic(int);
int omp_get_max_active_levels();
void omp_set_max_active_levels(int);
void omp_get_schedule(int*, int*);
void omp_set_schedule(int, int);
}
// NOLINTEND(readability-identifier-naming)

namespace stopline::preload {

namespace {

/// Unknown functions for tasks count too, because they may get a task of ours.
bool needsTasksOfRuntime(std::string_view name) {
    constexpr std::string_view kKnown[] = {
#define STOPLINE_TEAM_FUNCTION(number, name, ...) #name,
#include "tracelib/preload/entry/libc/openmp_teams.def"
#undef STOPLINE_TEAM_FUNCTION
        "GOMP_taskyield", "GOMP_taskgroup_reduction_register", "GOMP_taskgroup_reduction_unregister"};
    const auto has = [name](std::string_view part) {
        return memmem(name.data(), name.size(), part.data(), part.size()) != nullptr;
    };
    if (name.starts_with("omp_")) {
        return has("fulfill_event") || has("_async");
    }
    return (name.starts_with("GOMP_") || name.starts_with("__kmpc_") || name.starts_with("__tgt_")) &&
           (has("task") || has("target") || has("interop") || has("barrier")) &&
           std::ranges::count(kKnown, name) == 0;
}

bool isRuntime(const DynamicModule& module) {
    return module.find({"omp_get_level"}) != nullptr;
}

struct TaskImports {
    bool makeTasks = false;
    bool needRuntime = false;
};

TaskImports taskImportsOf(const DynamicModule& module) {
    TaskImports found;
    module.changeImports([&](const Symbol& symbol, Word address) {
        const std::string_view name = symbol.st_shndx == SHN_UNDEF ? module.nameOf(symbol) : "";
        found.needRuntime = found.needRuntime || needsTasksOfRuntime(name);
        if (name == "GOMP_task" || name.starts_with("GOMP_taskloop") || name == "__kmpc_omp_task_alloc") {
            found.makeTasks = found.makeTasks || kindOfCode(&symbol) == CodeKind::Program;
        }
        return address;
    });
    return found;
}

bool importsOnlyPlainTasks() {
    bool hasTasks = false;
    bool needsRuntime = &threadSanitizerInit != nullptr; // it learns the order of tasks from the runtime
    unsigned runtimes = 0;                               // two would answer for each other's teams
    forEachModule([&](const LoadedModule& module) {
        const DynamicModule dynamic(module);
        const TaskImports imports = taskImportsOf(dynamic);
        runtimes += isRuntime(dynamic) ? 1 : 0;
        hasTasks = hasTasks || imports.makeTasks;
        needsRuntime = needsRuntime || imports.needRuntime;
        return 0;
    });
    return hasTasks && !needsRuntime && runtimes == 1;
}

unsigned countOfLoads() {
    return static_cast<unsigned>(dl_iterate_phdr(
        [](dl_phdr_info* module, std::size_t, void*) { return static_cast<int>(module->dlpi_adds); },
        nullptr));
}

} // namespace

bool ordersTasks(const void* caller) {
    if (!threadLog.isOpen() || rank.logMode == LogMode::Off || !rank.owner ||
        !InputCall::logHas(LogRevision::Tasks) || kindOfCode(caller) != CodeKind::Program) {
        return false;
    }
    static constinit std::atomic<unsigned> known{0}; // the count of loads, and the answer in the lowest bit
    unsigned entry = known.load(std::memory_order_relaxed);
    {
        const StepScope scope; // no checkpoint has the loader's lock
        if (const unsigned loads = countOfLoads(); entry >> 1U != loads) {
            known = entry = loads << 1U | (importsOnlyPlainTasks() ? 1U : 0U);
        }
    }
    return (entry & 1U) != 0 && STOPLINE_NEXT(omp_get_cancellation)() == 0 &&
           STOPLINE_NEXT(omp_get_max_task_priority)() == 0;
}

bool hasOnlyPlainTasks(const void* caller) {
    // An entry has the first page of a segment, the number of its pages and the answer in one word, because
    // several threads ask.
    constexpr unsigned kPageShift = 28;
    static constinit std::atomic<std::uint64_t> known[64] = {};
    static constinit std::atomic<unsigned> count{0};
    const std::uint64_t page = reinterpret_cast<std::uintptr_t>(caller) / machine::kSmallestPageBytes;
    for (const std::atomic<std::uint64_t>& place : known) {
        const std::uint64_t entry = place.load(std::memory_order_relaxed);
        if (page - (entry >> kPageShift) < entry % (1U << kPageShift) / 2) {
            return entry % 2 != 0;
        }
    }
    const StepScope scope; // no checkpoint has the loader's lock
    const LoadedModule module = moduleAt(toWord(caller));
    const ElfW(Phdr)* const segment = module.segmentAt(toWord(caller));
    if (segment == nullptr) {
        return true;
    }
    const DynamicModule dynamic(module);
    const bool isPlain = !isRuntime(dynamic) && !taskImportsOf(dynamic).needRuntime;
    const AddressRange pages =
        AddressRange{std::uint64_t(module.base) + segment->p_vaddr, segment->p_memsz}.wholePages();
    known[count++ % std::size(known)] = (pages.begin / machine::kSmallestPageBytes) << kPageShift |
                                        pages.bytes / machine::kSmallestPageBytes * 2 | (isPlain ? 1U : 0U);
    return isPlain;
}

bool schedulesTasks() {
    return TaskTeam::isWantedLive() || !InputCall::logHas(LogRevision::ObservedTasks);
}

TaskSettings TaskSettings::current() {
    TaskSettings settings{STOPLINE_NEXT(omp_get_max_threads)(), STOPLINE_NEXT(omp_get_dynamic)(),
                          STOPLINE_NEXT(omp_get_max_active_levels)(), 0, 0};
    STOPLINE_NEXT(omp_get_schedule)(&settings.schedule, &settings.chunk);
    return settings;
}

void TaskSettings::apply() const {
    const TaskSettings before = current();
    if (threads != before.threads) {
        STOPLINE_NEXT(omp_set_num_threads)(threads);
    }
    if (dynamic != before.dynamic) {
        STOPLINE_NEXT(omp_set_dynamic)(dynamic);
    }
    if (levels != before.levels) {
        STOPLINE_NEXT(omp_set_max_active_levels)(levels);
    }
    if (schedule != before.schedule || chunk != before.chunk) {
        STOPLINE_NEXT(omp_set_schedule)(schedule, chunk);
    }
}

// The children of a final task run at once, so the TaskLog has no steps of them.
TaskContext contextInTask(bool includesChildren) {
    TaskContext context = taskContext;
    context.isFinal = includesChildren && context.member->team().mode() == TaskTeam::Mode::Follows;
    return context;
}

int awaitChildTasks() {
    if (TaskMember& member = *taskContext.member; deferredChildren.take() || !member.team().isGuided()) {
        member.awaitChildren();
    }
    return 0;
}

TaskLoop::TaskLoop(Word firstIteration, bool mayDefer)
    : m_name(m_context.member->follower().beginCreation()), m_firstIteration(firstIteration),
      m_mayDefer(mayDefer) {}

void TaskLoop::start(Task& task, Word iteration) const {
    if (m_name) {
        m_context.member->follower().add(task, TaskLog::nameInLoop(*m_name, iteration - m_firstIteration));
    } else {
        m_context.member->start(task, m_mayDefer);
    }
}

void TaskLoop::endWithoutGroup() const {
    if (m_name) {
        m_context.member->follower().endCreation(m_mayDefer);
    }
}

} // namespace stopline::preload
