#include "tracelib/preload/features/threads/atomic_patches.h"

#include "tracelib/machine/cycle_detour.h"
#include "tracelib/preload/features/loader/code_patcher.h"
#include "tracelib/preload/features/loader/function_table.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/thread_log.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>
#include <fcntl.h>

namespace stopline::preload {

constinit AtomicPatches atomicPatches{};

namespace {

constexpr std::size_t kMostAtomicSites = 2048;

struct ModuleImports {
    explicit ModuleImports(const LoadedModule& module) {
        const DynamicModule dynamic(module);
        countsReferences = dynamic.find({"__libc_single_threaded"}) != nullptr; // a program has a copy
        dynamic.changeImports([&](const Symbol& symbol, Word value) {
            const std::string_view name = dynamic.nameOf(symbol);
            openMp = openMp || name.starts_with("GOMP_parallel") || name == "__kmpc_fork_call";
            threads =
                threads || name == "pthread_create" || name.starts_with("_ZNSt6thread15_M_start_thread");
            countsReferences =
                countsReferences || name == "__libc_single_threaded" || name == "__pthread_key_create";
            return value;
        });
    }

    bool openMp = false;
    bool threads = false;
    bool countsReferences = false;
};

Word beginOf(const LoadedModule& module) {
    const auto first = std::ranges::find(module.segments, ElfW(Word){PT_LOAD}, &ElfW(Phdr)::p_type);
    return module.base + (first != module.segments.end() ? Word(first->p_vaddr) : 0);
}

/// Runtimes, allocators and the system's libraries build locks of their own, whose use depends on timing.
bool hasOrderedAtomics(const LoadedModule& module) {
    constexpr std::string_view kRuntimes[] = {
        "ld-",    "linux-vdso", "libpthread", "libstdc++", "libc++", "libgfortran", "libifcore", "libcrypto",
        "libssl", "libcu",      "libnv",      "libamd",    "libhsa", "libstopline", "vgpreload"};
    constexpr std::string_view kSystem[] = {"/lib/", "/lib64/", "/usr/lib/", "/usr/lib64/"};
    const std::string_view path = module.path;
    std::string_view name = path;
    name.remove_prefix(path.rfind('/') + 1);
    const DynamicModule dynamic(module);
    return std::ranges::none_of(kRuntimes, [name](auto prefix) { return name.starts_with(prefix); }) &&
           dynamic.find({"malloc"}) == nullptr && dynamic.find({"GOMP_parallel"}) == nullptr &&
           kindOfCode(fromWord<const void*>(beginOf(module))) == CodeKind::Program &&
           (std::ranges::none_of(kSystem, [path](auto prefix) { return path.starts_with(prefix); }) ||
            ModuleImports(module).openMp);
}

void setBypass(const PatchedAtomic& site, bool skips) {
    codePatcher.bypass(site.update.resume(), skips);
    codePatcher.bypass(site.load.resume(), skips);
}

} // namespace

/// The code in memory can have breakpoints, so the file's is decoded.
struct AtomicPatches::Module {
    explicit Module(const LoadedModule& module) : loaded(module), imports(module) {
        const long descriptor =
            kernel(SYS_openat, AT_FDCWD, module.path[0] != '\0' ? module.path : "/proc/self/exe",
                   O_RDONLY | O_CLOEXEC);
        const long size = kernel(SYS_lseek, descriptor, 0, SEEK_END);
        if (const long mapped = kernel(SYS_mmap, 0, size, PROT_READ, MAP_PRIVATE, descriptor, 0);
            mapped > 0) {
            file = {fromWord<const std::uint8_t*>(mapped), std::size_t(size)};
        }
        kernel(SYS_close, descriptor);
    }
    ~Module() { kernel(SYS_munmap, file.data(), file.size()); }
    Module(const Module&) = delete;
    Module& operator=(const Module&) = delete;

    /// Up to the end of the segment. Empty unless that is readable code.
    [[nodiscard]] machine::Code originalAt(Word address) const {
        const ElfW(Phdr)* segment = loaded.segmentAt(address);
        if (segment == nullptr || segment->p_flags != (PF_X | PF_R) ||
            segment->p_filesz != segment->p_memsz || segment->p_offset + segment->p_filesz > file.size()) {
            return {};
        }
        return file.subspan(segment->p_offset, segment->p_filesz)
            .subspan(std::size_t(address - loaded.base) - segment->p_vaddr);
    }

    const LoadedModule& loaded;
    ModuleImports imports;
    machine::Code file;
};

bool AtomicPatches::startsThreads(const LoadedModule& module) {
    if (!hasOrderedAtomics(module)) {
        return false;
    }
    const ModuleImports imports(module);
    return imports.openMp || imports.threads;
}

// A jump can include the bytes of the next instruction, so that one gets its detour first.
void AtomicPatches::examine(const LoadedModule& module) {
    constexpr std::uint64_t kMostSearchedBytes = std::uint64_t{128} << 20;
    constexpr std::uint64_t kMostBytesForExchanges = std::uint64_t{8} << 20;
    const LibraryScope scope;
    if (m_sites == nullptr) {
        m_sites = static_cast<PatchedAtomic*>(takePages(kMostAtomicSites * sizeof(PatchedAtomic)));
    }
    if (m_sites == nullptr || !hasOrderedAtomics(module)) {
        return;
    }
    const Module opened(module);
    const FunctionTable functions(module);
    for (std::size_t index = functions.size(); index-- > 0 && m_searchedBytes < kMostSearchedBytes;) {
        const machine::Code function = functions.at(index);
        const machine::Code original = opened.originalAt(toWord(function.data()));
        m_searchedBytes += function.size();
        if (!original.empty() && machine::mayHaveAtomics(original.first(function.size()),
                                                         m_searchedBytes < kMostBytesForExchanges)) {
            examine(opened, function);
        }
    }
}

void AtomicPatches::examine(const Module& module, machine::Code function) {
    const Word begin = toWord(function.data());
    if (!machine::kHasDetours) {
        m_unorderedSite = begin + 1;
        markUnordered();
        return;
    }
    const machine::Code original = module.originalAt(begin).first(function.size());
    std::size_t count = 0;
    for (std::size_t at = 0, length = 0; at < original.size(); at += length) {
        length = machine::instructionLength(original.subspan(at));
        const std::size_t trap = function[at] == machine::kBreakpointOpcode ? 1 : 0;
        if (length == 0 || !m_starts.reserve(count + 1) ||
            (!std::ranges::equal(function.subspan(at + trap, length - trap),
                                 original.subspan(at + trap, length - trap)) &&
             machine::findCycleReading(original.subspan(at, length)) != 0)) {
            return; // it holds data, or something else has changed it
        }
        m_starts[count++] = static_cast<std::uint32_t>(at);
    }
    for (std::size_t index = count, lowest = SIZE_MAX; index-- > 0 && m_count < kMostAtomicSites;) {
        const auto found = machine::examineAtomic(original, {m_starts.data(), count}, index);
        if (!found || found->offset > lowest || (found->isStore && !m_includesStores) ||
            (found->decrements && module.imports.countsReferences)) {
            continue;
        }
        PatchedAtomic& site = m_sites[m_count];
        site.update = divert(module, begin + toWord(found->offset));
        if (site.update.body == nullptr) {
            continue;
        }
        lowest = found->load.value_or(found->offset);
        site.load = found->load ? divert(module, begin + toWord(lowest)) : DivertedInstruction();
        site.instruction = found->instruction;
        site.isTested = found->isTested;
        site.mayCountReferences = module.imports.countsReferences;
        site.inOpenMp = module.imports.openMp;
        ++m_count;
        setBypass(site, m_loadsAtThread == 0);
    }
}

void AtomicPatches::markUnordered() const {
    if (m_unorderedSite != 0 && m_loadsAtThread != 0) {
        dataLog.replayer.noteUnordered(
            m_unorderedSite, "has atomic operations, whose order the data log lacks on this processor");
    }
}

/// The removal of a breakpoint would put the instruction's first byte into the jump.
DivertedInstruction AtomicPatches::divert(const Module& module, Word address) {
    const Word place = *fromWord<const std::uint8_t*>(address) != machine::kBreakpointOpcode
                           ? codePatcher.reserveBody(beginOf(module.loaded))
                           : 0;
    const machine::Code original = module.originalAt(address);
    const auto plan = [&](machine::HasRoom hasRoom) {
        return place != 0 ? machine::planAtomicDetour(address, original, place, hasRoom) : std::nullopt;
    };
    auto detour = plan(CodePatcher::hasRoom);
    if (!detour) {
        if (machine::decodeAtomic(original) && CodePatcher::fitsAboveHeap(plan)) {
            dataLog.replayer.suspect(CodePatcher::kHeapAdvice);
        }
        return {};
    }
    detour->body.number = m_count;
    return {codePatcher.insert(*detour) ? fromWord<const machine::DetourBody*>(place) : nullptr,
            detour->detour.patch};
}

void AtomicPatches::beforeThread() {
    if (!rank.owner) { // a fork may have inherited the loader's lock
        m_loadsAtThread = 1;
        return;
    }
    dl_iterate_phdr(
        [](dl_phdr_info* module, std::size_t, void*) {
            AtomicPatches& self = atomicPatches;
            if (self.m_loadsAtThread.exchange(module->dlpi_adds) == 0) {
                for (const PatchedAtomic& site : std::span(self.m_sites, self.m_count)) {
                    setBypass(site, false);
                }
                self.markUnordered();
            }
            return 1;
        },
        nullptr);
}

void AtomicPatches::switchOff(PatchedAtomic& site) {
    if (site.isOff.exchange(true)) {
        return;
    }
    setBypass(site, true);
    const StepScope scope; // no checkpoint has half an instruction
    // The seeker keeps copies of a replay's code.
    for (const DivertedInstruction* one : {&site.load, &site.update}) {
        if (one->body != nullptr && rank.owner && !rank.replays()) {
            codePatcher.restore(*one->body, one->patch);
        }
    }
}

} // namespace stopline::preload
