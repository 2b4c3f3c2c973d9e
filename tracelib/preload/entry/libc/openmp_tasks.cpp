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
#define STOPLINE_TEAM_FUNCTION(number, name, serial, withTasks) #name,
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

bool importsOnlyPlainTasks() {
    bool hasTasks = false;
    bool needsRuntime = &threadSanitizerInit != nullptr; // it learns the order of tasks from the runtime
    unsigned runtimes = 0;                               // two would answer for each other's teams
    forEachModule([&](const LoadedModule& module) {
        const DynamicModule dynamic(module);
        runtimes += dynamic.find({"omp_get_level"}) != nullptr ? 1 : 0;
        dynamic.changeImports([&](const Symbol& symbol, Word address) {
            const std::string_view name = symbol.st_shndx == SHN_UNDEF ? dynamic.nameOf(symbol) : "";
            needsRuntime = needsRuntime || needsTasksOfRuntime(name);
            if (name == "GOMP_task" || name.starts_with("GOMP_taskloop") || name == "__kmpc_omp_task_alloc") {
                hasTasks = hasTasks || kindOfCode(&symbol) == CodeKind::Program;
            }
            return address;
        });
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

bool needsTaskTeam(const void* caller) {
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

int awaitChildTasks() {
    TaskTeam::Member::current()->awaitChildren();
    return 0;
}

} // namespace stopline::preload
