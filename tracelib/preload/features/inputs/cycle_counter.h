// Logs the main thread's readings of the cycle counter, with which libraries choose algorithms and balance
// their load. No function is called for them, so the instructions in the program's modules get detours.
// On a processor without detours, such an instruction marks the replays.
#pragma once

#include "tracelib/machine/cycle_detour.h"
#include "tracelib/preload/base/dynamic_module.h"

namespace stopline::preload {

/// The process has one instance, `cycleCounter`.
class CycleCounter {
  public:
    /// Call it in the main thread, once inputs are logged or replayed.
    void start();
    [[nodiscard]] bool isStarted() const { return m_searches; }
    /// Call it for each of the program's modules, under the loader's lock.
    void examine(const LoadedModule& module);

  private:
    static void onReading(machine::CycleReading& reading, Word resume);
    /// Returns false if the reading is one too many.
    bool pay(std::uint64_t cycles);

    bool m_searches = false;
    std::uint64_t m_searchedBytes = 0;
    std::uint64_t m_paidUntil = 0; ///< From this count of cycles on, the readings are within their share.
};
extern CycleCounter cycleCounter;

} // namespace stopline::preload
