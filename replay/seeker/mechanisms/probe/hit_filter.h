#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/breakpoints.h"
#include "replay/seeker/mechanisms/probe/filter_stub.h"
#include "replay/seeker/mechanisms/probe/hardware.h"

#include <set>

namespace stopline::seek {

/// Hits of one address that need no stop.
struct FilteredHits {
    Address site = 0;
    std::uint64_t most = 0;                             ///< of the followed thread
    expression::Term stops = expression::Term::word(0); ///< a hit passes if this is 0
    bool allThreads = false;                            ///< otherwise the hits of the others are ignored
    /// Other code in the same loop, which the followed thread may pass so often. A count of 0 means none.
    Hop beside = {{}, 0};
};

/// The stubs in a probe, with their memory and counts. All threads must be stopped while they change. The
/// Tracee owns it.
class HitFilter {
  public:
    enum class Cause : std::uint8_t { Program, Hit, BadTerm };

    HitFilter(const process::ProcessMemory& memory, const CodePatches& patches, FilterWriter writer)
        : m_memory(memory), m_patches(patches), m_writer(std::move(writer)) {}

    /// False if these hits cannot be filtered, or if the jump would displace a breakpoint.
    [[nodiscard]] bool prepare(const FilteredHits& hits, std::span<const Trigger> hardware,
                               std::size_t threads);
    /// Call it after prepare(). The followed thread must stand at the site, without breakpoints there. Its
    /// registers change so that it passes this hit. Returns false if the probe has no memory for the stub.
    [[nodiscard]] bool insert(int followed, Registers& registers);
    /// Threads can still be in the stub afterwards.
    void removeJumps();
    [[nodiscard]] bool isInserted() const { return !m_detours[0].displaced.empty(); }
    [[nodiscard]] const FilteredHits& hits() const { return m_hits; }

    /// Prepares another thread that is about to run. `reported` says that it has been seen at its address.
    void admit(Registers& registers, bool reported);
    /// Why a thread has got a signal. After BadTerm, the changed registers lead to a Hit.
    [[nodiscard]] Cause explain(int signal, Registers& registers) const;
    /// The program's address for one in the stub. Nothing while the registers are not the program's.
    [[nodiscard]] std::optional<Address> original(Address pc) const;

    /// The hits that the thread with this pointer has passed since the last call.
    [[nodiscard]] std::uint64_t takePassed(Address thread);
    /// The followed thread's passes of FilteredHits::beside.
    [[nodiscard]] std::uint64_t passedBeside() const;
    /// takePassed() for each thread that has any.
    [[nodiscard]] std::map<Address, std::uint64_t> takeAllPassed();

  private:
    struct Slot {
        Address address = 0;
        std::uint64_t taken = 0;
    };
    struct Detour {
        Address site = 0;
        expression::Term term = {};
        Address origin = 0;
        FilterStub stub = {};
        bool loaded = false;        ///< the probe has the stub's code
        std::string displaced = {}; ///< the bytes under the jump, while it is there

        [[nodiscard]] bool displaces(Address code) const { return code > site && code < stub.end; }
    };
    bool compile(std::size_t index, Address site, const expression::Term& term);
    [[nodiscard]] std::span<Detour> used() { return {m_detours, m_hits.beside.count != 0 ? 2U : 1U}; }
    /// Null outside the stubs.
    [[nodiscard]] const Detour* detourAt(Address pc) const;
    void giveSlot(Registers& registers, const FilterSlot& start);
    void store(Address address, std::string_view bytes) const;

    const process::ProcessMemory& m_memory;
    const CodePatches& m_patches;
    FilterWriter m_writer;
    FilteredHits m_hits;
    Detour m_detours[2];
    std::set<Address> m_refused;
    std::map<Address, Slot> m_slots; ///< by thread pointer
};

} // namespace stopline::seek
