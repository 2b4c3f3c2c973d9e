// Logs the main thread's readings of the cycle counter, with which libraries choose algorithms and balance
// their load. No function is called for them, so the instructions in the program's modules get detours.
#pragma once

#include "tracelib/machine/cycle_detour.h"
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/pool.h"

namespace stopline::preload {

class CycleCounter {
  public:
    /// Call it in the main thread, once inputs are logged or replayed.
    void start();
    /// For each of the program's modules, under the loader's lock.
    void examine(const LoadedModule& module);

  private:
    struct Pad {
        Word address;
        Word resume; ///< after its reading; 0 once it skips the handler
    };

    static void onReading(machine::CycleReading& reading, Word resume);
    static bool hasRoom(Word address);
    void divert(machine::Code code);
    bool mapPageOf(Word address);
    /// False if the reading is one too many.
    bool pay(std::uint64_t cycles);
    void bypass(Word resume);

    std::uint64_t m_searchedBytes = 0;
    Word m_highestPad = 0; ///< 0: no reading is logged
    Pool<Word, 64> m_pages;
    std::size_t m_pageCount = 0;
    /// Fixed, because the main thread reads them while another may load a module.
    Pad m_pads[8192] = {};
    std::atomic<std::size_t> m_padCount{0};
    std::uint64_t m_paidUntil = 0; ///< the count of cycles from which the readings are within their share
};
extern CycleCounter cycleCounter;

} // namespace stopline::preload
