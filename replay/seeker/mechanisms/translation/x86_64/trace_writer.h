#pragma once

#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/translation/code_cache.h"
#include "replay/seeker/mechanisms/translation/x86_64/array_writer.h"
#include "replay/seeker/mechanisms/translation/x86_64/stream_writer.h"

#include <map>

namespace stopline::translation {

/// The layout of the cache. A bucket is an open link, or a jump to the first landing pad for the targets with
/// these low 16 bits. A slot holds an address that the code reads.
inline constexpr Address kBuckets = machine::kCodeCacheBegin;
inline constexpr std::uint64_t kBucketCount = 1 << 16;
inline constexpr Address kSlots = kBuckets + 8 * kBucketCount;
inline constexpr std::uint64_t kSlotCount = 1 << 16;
inline constexpr Address kFirstCode = kSlots + 8 * kSlotCount;

/// A breakpoint instruction of the cache.
struct TrapSite {
    enum class Kind : std::uint8_t {
        Link,
        Lookup,
        Alarm,
        SignalReturn,
        Load,
        Unload,
        BeforeClone,
        AfterClone,
        FullStream,
        Goal,
        Untranslatable
    };
    Kind kind = Kind::Link;
    Address source = 0; ///< the instruction, or the target of a link
    Register scratch = NoRegister;
    Alarm alarm = {};
    Register address = NoRegister; ///< they hold the alarm's address and, unless it is fixed, its size
    Register size = NoRegister;
};

struct Origin {
    Address translated = 0;
    Address source = 0;
    Register scratch = NoRegister; ///< its value is in the thread's storage
};

/// All that has been translated. The CodeCache owns it.
struct Translation {
    trace::MemoryControl control;
    Plan plan;
    Assembler code{kBuckets};
    std::map<Address, TrapSite> traps = {};
    std::vector<Origin> origins = {};           ///< ascending
    std::map<Address, Address> frameSlots = {}; ///< by function
    std::uint64_t unchecked = 0;
    std::set<Address> unfilled = {};
    /// The events of atomic instructions, by the places in their detours that log them.
    std::map<Address, std::pair<SourceInstruction, Logging>> detouredEvents = {};
    std::vector<CountedBlock> blocks = {};
    std::map<Address, Address> termBegins = {}; ///< by their ends, where their failures go on

    /// The indices into MemoryThread::spills.
    enum Spill : std::uint8_t { Scratch, First, Second, Third };
    [[nodiscard]] MemoryOperand threadField(std::size_t offset) const {
        return {NoRegister, control.threadOffset + std::int64_t(offset), NoRegister, 0, MemoryOperand::kFs};
    }
    [[nodiscard]] MemoryOperand spill(Spill which) const {
        return threadField(offsetof(trace::MemoryThread, spills) + 8 * std::size_t(which));
    }
    /// The flags go into the third spill. Both change `scratch`.
    void saveFlags(Register scratch);
    void restoreFlags(Register scratch);
};

/// A jump to a source address, which the cache aims.
struct Exit {
    Address jumpEnd = 0;
    Address target = 0;
    bool isCall = false;
};

struct LandingPad {
    Address begin = 0;
    Address hit = 0;  ///< the byte that makes it accept its target; 0 disables it
    Address link = 0; ///< to the next pad of its bucket
};
/// The code that an indirect branch passes on its way to `target`. The target's translation must follow.
LandingPad writeLandingPad(Translation& translation, Address target);
/// Jumps to the landing pads for the target in rcx. The first two spills have rcx and rax.
void writeLookup(Translation& translation);

/// Translates one trace: the instructions from an address up to the first one that does not fall through. The
/// CodeCache makes one for each trace. The arguments of the constructor must outlive it.
class TraceWriter {
  public:
    TraceWriter(Translation& translation, const Host& host, const CodeFacts& facts)
        : m_translation(translation), m_code(translation.code), m_host(host), m_facts(facts) {}

    /// If the last instruction falls through, the trace ends with an exit to the next one.
    std::vector<Exit> write(std::span<const SourceInstruction> trace);

  private:
    struct Stub {
        Address jumpEnd;
        const SourceInstruction* instruction;
        Register scratch;
        bool flagsAreLive;
    };
    [[nodiscard]] const SourceInstruction& current() const { return m_rest.front(); }
    [[nodiscard]] bool flagsAreLive(std::size_t skipped = 0) const;
    void acquireScratch();
    void releaseScratch();
    void trap(TrapSite::Kind kind);

    void instrumentEntry();
    Logging logInstruction(std::span<const SourceInstruction> trace);
    [[nodiscard]] const seek::DetourView::Patch* patchOfCurrent() const;
    void moveEvents(const seek::DetourView::Patch& patch, Logging& logging);
    void enterDetour(const seek::DetourView::Patch& patch);
    void scanInstruction(bool beginsTrace);
    void writeTaps(bool isAfter);
    void beginBlock(Address begin, Address branch, bool keepsFlags);
    [[nodiscard]] Address frameSlot();
    void fillFrame();
    void fillDynamicFrame();
    [[nodiscard]] bool isChecked() const;
    void forEachAccess(const std::function<void(bool keepsFlags)>& write);
    void checkLanes();
    void checkAccess();
    void checkString();
    void checkArrays(bool isAfter);
    void checkUnsetRead(const MemoryOperand& memory, std::uint64_t compared, std::uint64_t bytes);
    [[nodiscard]] TrapSite alarmFor(const SourceInstruction& instruction, Register scratch) const;
    void checkRange(const TrapSite& site, bool keepsFlags);
    void writeStub(const Stub& stub);

    void copy();
    void copySampled();
    void branch();
    void systemCall();
    void indirectBranch();
    /// Returns the end of the push, for placeReturnAddress().
    Address pushReturnAddress();
    void placeReturnAddress(Address pushEnd);

    Translation& m_translation;
    Assembler& m_code;
    const Host& m_host;
    const CodeFacts& m_facts;
    std::span<const SourceInstruction> m_rest; ///< from the current instruction on
    std::int64_t m_systemCall = -1;            ///< The system call that the previous instruction has chosen.
    Register m_scratch = NoRegister;
    StreamWriter m_stream{m_translation};
    ArrayWriter m_arrays{m_translation};
    std::vector<seek::DetourView::Patch> m_patches; ///< of a trace that was decoded without them
    std::vector<Stub> m_stubs;
    std::vector<Exit> m_exits;
};

} // namespace stopline::translation
