#include "tracelib/preload/features/inputs/new_modules.h"

#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/features/inputs/cycle_counter.h"
#include "tracelib/preload/features/inputs/library_hashes.h"
#include "tracelib/preload/features/loader/exported_names.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>

namespace stopline::preload {

namespace {

constinit unsigned long long visitedLoads = 0; ///< as the loader counts them

/// The loader appends new modules to its list. Those that MPI loads are missing in a replay.
void visitNewModules(void (*visit)(const LoadedModule&)) {
    if (!rank.owner) {
        return;
    }
    const KeepErrno keep;
    struct Count {
        unsigned long long loads;
        unsigned long long modules;
    } now{};
    dl_iterate_phdr(
        [](dl_phdr_info* module, std::size_t, void* given) {
            auto& count = *static_cast<Count*>(given);
            count = {module->dlpi_adds, count.modules + 1};
            return 0;
        },
        &now);
    unsigned long long known =
        now.modules - std::min(now.modules, now.loads - std::exchange(visitedLoads, now.loads));
    if (thread.inLibrary || known == now.modules) {
        return;
    }
    forEachModule([&](const LoadedModule& module) {
        if (known > 0) {
            --known;
        } else {
            visit(module);
        }
        return 0;
    });
}

} // namespace

void followNewModules() {
    cycleCounter.start();
    exportedNames.afterLoad = [] {
        visitNewModules([](const LoadedModule& module) {
            cycleCounter.examine(module);
            libraryHashes.add(module.path);
        });
    };
    const LibraryScope programCode(false);
    visitNewModules([](const LoadedModule& module) { cycleCounter.examine(module); });
}

} // namespace stopline::preload
