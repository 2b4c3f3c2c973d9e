// Chooses the atomic instructions whose order is logged, and gives them detours. The detours skip their
// handler until the program starts a thread.
#pragma once

#include "tracelib/machine/atomic_detour.h"
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/pool.h"

namespace stopline::preload {

struct DivertedInstruction {
    const machine::DetourBody* body = nullptr; ///< null: it has no detour
    decltype(machine::Detour::patch) patch{};

    [[nodiscard]] Word resume() const { return body != nullptr ? body->pad.resume : 0; }
};

struct PatchedAtomic {
    machine::AtomicInstruction instruction;
    bool isTested = false;
    bool mayCountReferences = false; ///< its module has libstdc++'s shared_ptr
    bool inOpenMp = false;
    DivertedInstruction update;
    DivertedInstruction load; ///< before its loop
    std::atomic<bool> isOff{false};
    std::atomic<std::uint32_t> excess{0}; ///< visits that the log could not afford, or did not want
};

class AtomicPatches {
  public:
    /// True if the module is the program's own, and starts threads.
    static bool startsThreads(const LoadedModule& module);
    /// Call it for each new module, under the loader's lock, and after the search for cycle readings.
    void examine(const LoadedModule& module);
    /// For the logs that have them. The value of a store often comes from a plain load, and a replay that
    /// waits between the two would store an old value.
    void includeStores() { m_includesStores = true; }
    /// The program is about to start a thread.
    void beforeThread();
    /// True if the program has started a thread since the loader counted so many loads.
    [[nodiscard]] bool hasThreadSince(unsigned long long loads) const { return m_loadsAtThread >= loads; }

    PatchedAtomic& at(std::uint32_t number) { return m_sites[number]; }
    /// For good.
    static void switchOff(PatchedAtomic& site);

  private:
    struct Module;

    void examine(const Module& module, machine::Code function);
    DivertedInstruction divert(const Module& module, Word address);
    /// On a processor without detours.
    void markUnordered() const;

    PatchedAtomic* m_sites = nullptr;
    std::uint32_t m_count = 0;
    Word m_unorderedSite = 0; ///< in a function with atomic instructions that have no detours
    bool m_includesStores = false;
    std::uint64_t m_searchedBytes = 0;
    Pool<std::uint32_t, 1024> m_starts; ///< of the instructions of one function
    std::atomic<unsigned long long> m_loadsAtThread{0};
};
extern AtomicPatches atomicPatches;

} // namespace stopline::preload
