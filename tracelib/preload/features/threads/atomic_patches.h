// Chooses the atomic instructions whose order is logged, and gives them detours. The detours skip their
// handler until the program starts a thread.
#pragma once

#include "tracelib/machine/atomic_detour.h"
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/pool.h"

namespace stopline::preload {

struct DivertedInstruction {
    const machine::DetourBody* body = nullptr; ///< Null means that it has no detour.
    decltype(machine::Detour::patch) patch{};

    [[nodiscard]] Word resume() const { return body != nullptr ? body->pad.resume : 0; }
};

struct PatchedAtomic {
    machine::AtomicInstruction instruction;
    bool isTested = false;
    bool mayCountReferences = false; ///< Its module has libstdc++'s shared_ptr.
    bool inOpenMp = false;
    DivertedInstruction update;
    DivertedInstruction load; ///< This is the load before its loop.
    std::atomic<bool> isOff{false};
    /// This counts the visits that the log could not afford, or did not want.
    std::atomic<std::uint32_t> excess{0};
};

/// Owns the table of patched instructions. The process has one instance, `atomicPatches`.
class AtomicPatches {
  public:
    /// Returns true if the module is the program's own, and starts threads.
    static bool startsThreads(const LoadedModule& module);
    /// Call it for each new module, under the loader's lock, and after the search for cycle readings.
    void examine(const LoadedModule& module);
    /// Includes stores, for the logs that have them. The value of a store often comes from a plain load, and
    /// a replay that waits between the two would store an old value.
    void includeStores() { m_includesStores = true; }
    /// Call it when the program is about to start a thread.
    void beforeThread();
    /// Returns true if the program has started a thread since the loader counted so many loads.
    [[nodiscard]] bool hasThreadSince(unsigned long long loads) const { return m_loadsAtThread >= loads; }

    PatchedAtomic& at(std::uint32_t number) { return m_sites[number]; }
    /// Stops logging an instruction for good.
    static void switchOff(PatchedAtomic& site);

  private:
    struct Module;

    void examine(const Module& module, machine::Code function);
    DivertedInstruction divert(const Module& module, Word address);
    /// Marks the replays on a processor without detours.
    void markUnordered() const;

    PatchedAtomic* m_sites = nullptr;
    std::uint32_t m_count = 0;
    Word m_unorderedSite = 0; ///< This site is in a function with atomic instructions that have no detours.
    bool m_includesStores = false;
    std::uint64_t m_searchedBytes = 0;
    Pool<std::uint32_t, 1024> m_starts; ///< These are the offsets of the instructions of one function.
    std::atomic<unsigned long long> m_loadsAtThread{0};
};
extern AtomicPatches atomicPatches;

} // namespace stopline::preload
