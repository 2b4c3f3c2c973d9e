// Writes the detours of machine/detour.h into the program, and owns the memory of their pads.
#pragma once

#include "tracelib/machine/atomic_detour.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/pool.h"

#include <bitset>

namespace stopline::preload {

class CodePatcher {
  public:
    void start();
    [[nodiscard]] bool isStarted() const { return m_highestPad != 0; }

    // These are called under the loader's lock.
    static bool hasRoom(Word address);
    /// Memory for a body, below the module that begins at this address. 0 if there is none in reach.
    Word reserveBody(Word module);
    /// No thread may be running the instruction. False if it has stayed as it was.
    bool insert(const machine::Detour& detour);
    bool insert(const machine::AtomicDetour& detour);

    /// Makes the detour of the instruction before `resume` skip its handler, or call it. One byte changes, so
    /// any thread may do this at any time.
    void bypass(Word resume, bool skips = true);

  private:
    struct Pad {
        Word address;
        Word resume;
    };
    struct Page {
        Word address;
        std::bitset<machine::kPageBytes> used;
    };

    Page* pageOf(Word address);
    bool isFree(Word address, std::size_t bytes);
    bool reserve(Word address, std::size_t bytes);

    Word m_highestPad = 0;
    Word m_lastModule = 0;
    Word m_lastBody = 0;
    Pool<Page, 8> m_pages;
    std::size_t m_pageCount = 0;
    /// They never move, because threads read them while another may load a module.
    Pad* m_pads = nullptr;
    std::atomic<std::size_t> m_padCount{0};
};
extern CodePatcher codePatcher;

} // namespace stopline::preload
