#include "tracelib/preload/features/inputs/new_modules.h"

#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/features/inputs/cycle_counter.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/inputs/library_hashes.h"
#include "tracelib/preload/features/loader/exported_names.h"
#include "tracelib/preload/features/threads/atomic_order.h"
#include "tracelib/preload/features/threads/serial_team.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace stopline::preload {

namespace {

constinit unsigned long long visitedLoads = 0; ///< as the loader counts them

constinit std::optional<bool> ordersAtomics; ///< decided when the first module that starts threads is loaded

/// A replay takes the switch from the log.
void decideAboutAtomics() {
    const auto isWanted = [] {
        const char* setting = std::getenv("STOPLINE_ATOMICS");
        return !rank.replays() && (setting == nullptr || std::string_view(setting) != "off");
    };
    InputCall input("the setting STOPLINE_ATOMICS");
    ordersAtomics = input.active() && input.run(isWanted) != 0;
    if (!InputCall::logHas(LogRevision::Draws)) {
        atomicPatches.includeStores();
    }
    if (ordersAtomics == true && machine::kHasDetours) {
        atomicOrder.start();
    }
}

/// The loader appends new modules to its list. Those that MPI loads are missing in a replay.
void examineNewModules(bool atStart) {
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
    const unsigned long long known =
        now.modules - std::min(now.modules, now.loads - std::exchange(visitedLoads, now.loads));
    if (thread.inLibrary || known == now.modules) {
        return;
    }
    const auto forEachNew = [&](auto visit) {
        unsigned long long index = 0;
        forEachModule([&](const LoadedModule& module) {
            if (index++ >= known) {
                visit(module);
            }
            return 0;
        });
    };
    const bool isUndecided = !ordersAtomics && cycleCounter.isStarted() && !SerialTeam::isEnabled() &&
                             InputCall::logHas(LogRevision::Atomics);
    bool startsThreads = false;
    forEachNew([&](const LoadedModule& module) {
        cycleCounter.examine(module);
        startsThreads = startsThreads || (isUndecided && AtomicPatches::startsThreads(module));
        if (!atStart) {
            libraryHashes.add(module.path);
        }
    });
    if (startsThreads) {
        decideAboutAtomics();
    }
    // A thread that a constructor has started could be running the code.
    if (ordersAtomics == true &&
        !(machine::kHasDetours && atomicPatches.hasThreadSince(atStart ? 1 : now.loads))) {
        forEachNew([](const LoadedModule& module) { atomicPatches.examine(module); });
    }
}

} // namespace

void followNewModules() {
    cycleCounter.start();
    exportedNames.wrapsLateLocks = InputCall::enabled() && InputCall::logHas(LogRevision::LateLocks);
    exportedNames.afterLoad = [] { examineNewModules(false); };
    const LibraryScope programCode(false);
    examineNewModules(true);
}

} // namespace stopline::preload
