// Writes the detours of machine/detour.h into the program, and owns the memory of their pads.
#pragma once

#include "tracelib/machine/atomic_detour.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/base/pool.h"

#include <bitset>

namespace stopline::preload {

/// The process has one instance, `codePatcher`. Only the holder of the loader's lock may add detours.
class CodePatcher {
  public:
    /// A pad above the program ends the growth of its heap. malloc then maps memory that it never returns.
    void start(bool sparesHeap);

    // These are called under the loader's lock.
    static bool hasRoom(Word address);
    /// Calls `plan` with a machine::HasRoom. Returns true if it would succeed in the heap's room.
    template <typename Plan>
    static bool fitsAboveHeap(Plan plan) {
        return plan(hasRoomAnywhere).has_value();
    }
    /// This text ends the message about a replay that differs after such a detour was left out.
    static constexpr const char* kHeapAdvice = "; STOPLINE_JUMPS=anywhere logs more of its instructions";
    /// Reserves memory for a body, below the module that begins at this address. Returns 0 if there is none
    /// in reach.
    Word reserveBody(Word module);
    /// Writes a detour. No thread may be running the instruction. Returns false if it has stayed as it was.
    bool insert(const machine::Detour& detour);
    bool insert(const machine::AtomicDetour& detour);

    /// Makes the detour of the instruction before `resume` skip its handler, or call it. One byte changes, so
    /// any thread may do this at any time.
    void bypass(Word resume, bool skips = true);
    /// Puts the instruction of a bypassed detour back, while other threads may run it. The detour stays if
    /// that is not safe. `patch` is that of its machine::Detour.
    void restore(const machine::DetourBody& body, machine::Code patch);

  private:
    struct Pad {
        Word address;
        Word resume;
    };
    struct Page {
        Word address;
        std::bitset<machine::kSmallestPageBytes> used;
    };

    static bool hasRoomAnywhere(Word address);
    Page* pageOf(Word address);
    bool isFree(Word address, std::size_t bytes);
    bool reserve(Word address, std::size_t bytes);

    Word m_highestPad = 0;
    AddressRange m_heapRoom;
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
