// Runs a probe on an instrumented copy of its code. The folder of the processor implements this file.
// See resources/docs/internals/memory.md.
//
// Code is translated when a thread first needs it. The seeker decodes a trace, which is a short run of
// consecutive instructions, and copies it into a reserved area of the probe, adding the checks or counters of
// the Plan. A jump to code that has no translation yet leads to a breakpoint instruction. serve() then
// translates the target and turns that breakpoint into a jump, so a loop soon runs without traps. Indirect
// jumps find their targets through a hash table of landing pads. original() maps a thread in the copy back to
// the program's own code. The seeker keeps the master copy, and reuses it for later probes.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/processor/registers.h"
#include "replay/protocol/mark.h"
#include "replay/seeker/mechanisms/translation/array_check.h"
#include "replay/seeker/mechanisms/translation/sampling.h"
#include "replay/seeker/mechanisms/translation/tap.h"
#include "replay/seeker/mechanisms/translation/thread_stream.h"
#include "tracelib/format/control/memory_control.h"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>

namespace stopline::translation {

using processor::Registers;
using seek::Address;

enum class Checks : std::uint8_t {
    None,
    Bounds,     ///< of accesses, by the shadow
    UnsetReads, ///< loads of trace::kUnsetByte
    Threads,    ///< each thread writes a ThreadStream
    Samples,    ///< each thread writes a SampleStream
};

enum class CodeKind : std::uint8_t {
    Unchecked,
    Libc, ///< only its stores and the arguments of some functions are checked
    Library,
    Own, ///< it has source lines
};

struct CodeFacts {
    CodeKind kind = CodeKind::Library;
    bool late =
        false; ///< it was loaded after the checkpoint, so it can be unloaded or lie elsewhere next time
    Address function = 0; ///< the entry of the function around it, if its frames are filled
    Address end = 0;      ///< these facts hold up to here
    bool hasFramePointer = false;
    bool isCounted = false; ///< with Checks::Samples, it gets a CountedBlock
};

struct Plan {
    Checks checks = Checks::None;
    Address counted = 0; ///< the instruction whose visits each thread counts
    // The rest is for Checks::Samples.
    bool oneThread = false; ///< the threads that it creates leave the cache
    /// Addresses with their indices. Each gets a Goal, and only one translation.
    std::map<Address, std::size_t> goals = {};
    Address pastControl = 0; ///< in the probe, for TapHeader
};

/// One probe, as the cache needs it.
struct Host {
    const process::ProcessMemory* memory = nullptr;
    std::function<CodeFacts(Address)> factsAt;
    std::function<bool(Address function)> isSelected; ///< its frames get MemoryArea::selectedFrame
    std::function<Logging(const InstructionFacts&)> loggingOf = {};  ///< for Checks::Threads
    std::function<const ArrayChecks*(Address)> arrayChecksAt = {};   ///< for Checks::Bounds
    std::function<std::optional<Sampling>(Address)> samplingOf = {}; ///< for Checks::Samples
    std::function<std::span<const Tap>(Address)> tapsAt = {};        ///< This is for Checks::Samples too.
};

/// A check that has failed. The instruction has not been executed yet.
struct Alarm {
    Address address = 0;
    std::uint64_t bytes = 0; ///< can be machine::kWholeString
    bool writes = false;
    bool isArgument = false;  ///< of a function that is being entered
    bool mayOverread = false; ///< a wide load, which correct code lets reach into the rest of an aligned word
    CodeKind code = CodeKind::Own;
    Address site = 0;
    std::uint32_t watch = 0;  ///< of Checks::Threads
    std::uint32_t array = 0;  ///< ArrayCheck::id
    Address bypass = 0;       ///< the byte that turns that check off
    SiteId sampled = kNoSite; ///< see Logging
};

struct Served {
    enum class Kind : std::uint8_t {
        Foreign, ///< the trap is not the cache's
        Done,    ///< the thread can go on with the changed registers
        Alarm,   ///< it can go on too
        Untranslatable,
        Goal,
        Stream, ///< the thread's stream must be emptied
        BeforeClone,
        AfterClone, ///< in the creating thread
    };
    struct NewThread {
        Address stackBegin = 0; ///< It is zero if the stack is unknown.
        Address stackEnd = 0;
        int id = 0;
    };
    Kind kind = Kind::Done;
    Alarm alarm = {};
    NewThread thread = {};
};

/// Why this processor cannot run translated code; empty if it can.
[[nodiscard]] std::string missingFeature();

/// Code is translated when a thread first comes near it. The cache serves the probes of one checkpoint in
/// turn. A TranslatedReplay or a Stretch of the memory search owns it. Call install() before a new probe
/// enters it.
class CodeCache {
  public:
    CodeCache(const trace::MemoryControl& control, Plan plan);
    ~CodeCache();
    CodeCache(const CodeCache&) = delete;
    CodeCache& operator=(const CodeCache&) = delete;

    /// Copies the code so far into a new probe.
    void install(Host host);
    /// The translation of one of Plan::goals. It reaches the probe with the next enter().
    [[nodiscard]] Address entryOf(Address source);
    /// Moves a stopped thread into the cache.
    void enter(Registers& registers);
    /// Serves a thread that has executed a breakpoint instruction.
    Served serve(Registers& registers);
    /// In this probe, the check raises no further alarm.
    void silence(const Alarm& alarm);
    /// Sets the window of an ArrayCheck in this probe.
    void grant(const Alarm& alarm, const Window& window);

    /// These two are for Checks::Threads and Checks::Samples, after enter().
    static void setStream(Registers& registers, Address stream);
    [[nodiscard]] static Address streamOf(const Registers& registers);

    [[nodiscard]] static bool holds(Address pc) {
        return pc - machine::kCodeCacheBegin < machine::kCodeCacheBytes;
    }
    /// The registers that the thread would have without translation, at an alarm, a trap or a fault.
    [[nodiscard]] Registers original(const Registers& registers) const;
    /// The thread has stopped at `pc` after a write. This returns the program's next instruction.
    [[nodiscard]] Address afterWrite(Address pc) const;
    /// Where a thread goes on after a fault in a term of a Tap. Nothing if the fault is the program's.
    [[nodiscard]] std::optional<Address> afterFailedTerm(Address pc) const;
    /// The blocks are in the order of their counters.
    [[nodiscard]] const std::vector<CountedBlock>& blocks() const;
    /// The functions with filled frames that have been translated.
    [[nodiscard]] std::vector<Address> filledFunctions() const;
    /// The number of translated instructions whose accesses could not be decoded.
    [[nodiscard]] std::uint64_t uncheckedInstructions() const;
    /// The translated functions whose frames are too large or too many to be filled.
    [[nodiscard]] const std::set<Address>& unfilledFunctions() const;

  private:
    class State;
    std::unique_ptr<State> m_state;
};

} // namespace stopline::translation
