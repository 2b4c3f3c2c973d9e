#include "tracelib/preload/features/checks/bypass_watch.h"

#include "tracelib/format/functions.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/features/checks/reporter.h"
#include "tracelib/preload/features/loader/exported_names.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>

namespace stopline::preload {

constinit BypassWatch bypassWatch{};

namespace {

/// For a name of C or Fortran.
bool namesTracedFunction(std::string_view name) {
    name.remove_prefix(name.starts_with('P') || name.starts_with('p') ? 1 : 0);
    name.remove_suffix(name.size() - std::min(name.find("_f08"), name.find_last_not_of('_') + 1));
    const auto lower = [](char letter) { return letter | ('a' ^ 'A'); };
    for (std::size_t i = 0; i < std::size_t(trace::FunctionId::Count); ++i) {
        if (std::ranges::equal(trace::functionName(trace::FunctionId(i)), name, {}, lower, lower)) {
            return true;
        }
    }
    return false;
}

/// The start-up code of such a module refers to libc directly.
bool isDeeplyBound(const DynamicModule& module) {
    bool found = false;
    module.changeImports([&](const Symbol& import, Word address) {
        found = found || (module.nameOf(import) == "__cxa_finalize" && exportedNames.isInLibc(address));
        return address;
    });
    return found;
}

/// A reference that the loader has not bound yet leads into its own module.
bool mayLeadToMpi(const DynamicModule& module, std::string_view name, Word address) {
    const LoadedModule target = moduleAt(address);
    return target.path != nullptr && target.base != exportedNames.library().loaded().base &&
           (target.base == module.loaded().base || belongsToMpi(DynamicModule(target), name));
}

unsigned long long countOfLoads() {
    unsigned long long loads = 0;
    dl_iterate_phdr(
        [](dl_phdr_info* module, std::size_t, void* count) {
            *static_cast<unsigned long long*>(count) = module->dlpi_adds;
            return 1;
        },
        &loads);
    return loads;
}

} // namespace

void BypassWatch::note(const LoadedModule& module, std::string_view name) {
    State none = State::None;
    if (!namesTracedFunction(name) || !m_state.compare_exchange_strong(none, State::Naming)) {
        return;
    }
    std::string_view path =
        module.path != nullptr && module.path[0] != '\0' ? module.path : program_invocation_short_name;
    path.remove_prefix(path.rfind('/') + 1);
    std::copy_n(path.begin(), std::min(path.size(), sizeof m_module - 1), m_module);
    m_state = State::Named;
    report();
}

void BypassWatch::examineDeepBindings() {
    if (!m_hasDeepBinding || m_state != State::None) {
        return;
    }
    const LibraryScope scope;
    if (const auto loads = countOfLoads(); m_examinedLoads.exchange(loads) == loads) {
        return;
    }
    forEachModule([this](const LoadedModule& loaded) {
        const DynamicModule module(loaded);
        if (isMpisOwn(loaded.path) || !isDeeplyBound(module)) {
            return 0;
        }
        module.changeImports([&](const Symbol& import, Word address) {
            const std::string_view name = module.nameOf(import);
            // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the name ends with a null
            if (import.st_shndx == SHN_UNDEF && isMpiName(name.data()) &&
                mayLeadToMpi(module, name, address)) {
                note(loaded, name);
            }
            return address;
        });
        return 0;
    });
}

void BypassWatch::report() {
    if (State named = State::Named; !rank.owner || !m_state.compare_exchange_strong(named, State::Reported)) {
        return;
    }
    Reporter::write(CheckRecord::Kind::Hidden, {rank.recorder.lastEvent(), 0, 0, false}, 0, m_module);
    char line[320];
    const int length = std::snprintf(line, sizeof line,
                                     "stopline: %s reaches MPI directly, so its calls are not recorded. "
                                     "Avoid RTLD_DEEPBIND, and look MPI's functions up with RTLD_DEFAULT\n",
                                     m_module);
    kernel(SYS_write, 2, line, length);
}

} // namespace stopline::preload
