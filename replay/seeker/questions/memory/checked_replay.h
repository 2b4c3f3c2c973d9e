#pragma once

#include "replay/seeker/mechanisms/probe/blockage_watch.h"
#include "replay/seeker/mechanisms/probe/replays.h"
#include "replay/seeker/questions/bounds/array_guard.h"
#include "replay/seeker/questions/data_races/observed_threads.h"
#include "replay/seeker/questions/memory/code_layout.h"
#include "replay/seeker/questions/memory/heap_view.h"

#include <chrono>

namespace stopline::memory {

/// Where unset memory comes from.
struct Source {
    enum class Kind : std::uint8_t { Heap, Frame, Message };
    Kind kind = Kind::Heap;
    std::uint64_t key = 0; ///< HeapSite::key, the function's entry, or an index into Stretch::received

    [[nodiscard]] bool isFrame() const { return kind == Kind::Frame; }
    friend auto operator<=>(const Source&, const Source&) = default;
    auto fields() { return std::tie(kind, key); }
};

/// The memory that gets trace::kUnsetByte. All other unset memory gets 0.
struct Selection {
    std::vector<Source> sources = {};
    std::uint64_t from = 0; ///< offsets in a block, in a message, or in MemoryArea::selectedFrame
    std::uint64_t to = UINT64_MAX;
    auto fields() { return std::tie(sources, from, to); }
};

struct Ending {
    enum class Kind : std::uint8_t {
        Present, ///< the end of the log
        Enough,  ///< as far as it was to go
        Failed,  ///< `reason` says why
        Crash,
        Hang,
        Swollen,      ///< it has exceeded its memory
        OtherMessage, ///< A message differs from the baseline's. The next two say so of output and files.
        OtherOutput,
        OtherFile,
    };
    Kind kind = Kind::Present;
    std::uint64_t calls = 0;
    std::uint64_t event = 0;
    std::uint64_t observations = 0;
    std::uint64_t lastCall = 0; ///< see MemoryControl
    Address pc = 0;             ///< This and `address` describe a crash.
    Address address = 0;
    std::string reason = {};

    /// The probe still runs, so it has no stack.
    [[nodiscard]] bool isCutOff() const { return kind == Kind::Hang || kind == Kind::Swollen; }
    [[nodiscard]] bool isLike(const Ending& other) const;
};

struct Use {
    std::chrono::nanoseconds time{}; ///< The processor time.
    std::uint64_t bytes = 0;         ///< The peak of the memory.
};

/// What a replay without a selection has done.
struct Baseline {
    std::vector<std::uint32_t> digests;
    Ending ending;
    std::vector<Source> sources;
    Use use;
};

struct Setup {
    translation::Plan plan = {};
    Selection selection = {};
    bool coarse = false;                ///< see MemoryOrder
    const Baseline* expected = nullptr; ///< it ends at the first other digest
    const Ending* until = nullptr;      ///< it ends soon after this point
    std::optional<Use> limit = {};      ///< in place of the stretch's
    std::set<Address> flags = {};       ///< see SiteTable
    std::vector<races::Watch> watches = {};
    bool skipsOwnStacks = false; ///< see SiteTable
    bool guardsArrays = false;   ///< with Checks::Bounds; only the first such replay of a stretch can
    std::set<Address> discardedLoads = {}; ///< see SiteTable
};

/// The part of a rank's history that begins at one checkpoint, and what its replays share.
struct Stretch {
    seek::Inquiry& inquiry;
    CodeLayout& layout;
    seek::Root root;
    Use limit;
    std::vector<Carried> received; ///< see Request
    std::map<std::pair<translation::Checks, Address>, std::unique_ptr<translation::CodeCache>> caches = {};
    bool hasThreads = false;
    /// For replays that need no checks. If they are short, a second translation takes longer than the checks.
    translation::Checks cheapest = translation::Checks::None;
};

struct Pause {
    enum class Kind : std::uint8_t {
        Alarm,
        Array,
        DoubleFree,
        AfterCalls,
        Analysed, ///< the race detector has read more of the threads' logs
        End
    };
    Kind kind = Kind::End;
    translation::Alarm alarm = {};
    Address address = 0;          ///< the first bad or unset byte, or the freed block
    bounds::Verdict verdict = {}; ///< about an array
};

/// One replay of the memory search, from a checkpoint to its end. It owns its probe. The Stretch must outlive
/// it, and keeps its translated code for later replays. See resources/docs/internals/memory.md.
class CheckedReplay {
  public:
    CheckedReplay(Stretch& stretch, Setup setup);

    /// Runs to the next pause. Alarms that correct code raises are skipped.
    Pause next();
    /// Runs to the end, and silences all alarms.
    const Ending& finish();
    void pauseAfterCalls(std::uint64_t calls) const { m_probe.replay().probe.afterCalls = calls; }
    /// The check stays for the other callers of a library, unless it raises too many alarms.
    void dismiss(const translation::Alarm& alarm);
    void silence(const translation::Alarm& alarm) { m_cache->silence(alarm); }

    [[nodiscard]] const Setup& setup() const { return m_setup; }
    [[nodiscard]] Stretch& stretch() const { return m_stretch; }
    [[nodiscard]] seek::Probe& probe() { return m_probe; }
    /// Call it only with Checks::Threads.
    [[nodiscard]] races::ObservedThreads& threads() { return *m_threads; }
    [[nodiscard]] const HeapView& heap() const { return m_heap; }
    [[nodiscard]] std::uint64_t calls() const { return m_probe.replay().calls.load(); }
    [[nodiscard]] trace::MemoryControl control() const;
    [[nodiscard]] const translation::CodeCache& cache() const { return *m_cache; }

    // These are about the thread that has paused. After a hang, none has.
    [[nodiscard]] seek::Registers registers() const { return m_cache->original(m_probe.registers()); }
    [[nodiscard]] seek::Stack stack();
    [[nodiscard]] trace::MemoryThread thread() const;
    [[nodiscard]] bounds::Verdict::Kind verdict() const { return m_verdict; }
    /// This and threadField() work for any thread.
    [[nodiscard]] seek::Registers original(const seek::Registers& thread) const {
        return m_cache->original(thread);
    }
    [[nodiscard]] Address threadField(const seek::Registers& thread, std::size_t offset) const;

    // These are for the end.
    [[nodiscard]] const Ending& ending() const { return m_ending; }
    [[nodiscard]] Baseline baseline() const;
    [[nodiscard]] std::vector<Carried> carried() const;

  private:
    void start();
    void sendOrder(bool hasOldBlocks);
    [[nodiscard]] std::vector<trace::UnsetRuns> receivedRuns() const;
    void enterCache();
    void enterThread(int thread, seek::Registers& registers);
    void checkUse();
    [[nodiscard]] std::optional<Pause> onTrap();
    [[nodiscard]] std::optional<Pause> onLibraryTrap();
    [[nodiscard]] std::optional<Address> judge(const translation::Alarm& alarm);
    [[nodiscard]] std::optional<Pause> onArrayAlarm(translation::Alarm alarm);
    Pause end(Ending::Kind kind, std::string reason = {});

    Stretch& m_stretch;
    Setup m_setup;
    seek::Inquiry m_inquiry; ///< the doubts about these replays are not the query's
    seek::Probe m_probe;
    HeapView m_heap{m_probe.memory()};
    translation::CodeCache* m_cache = nullptr;
    std::unique_ptr<races::ObservedThreads> m_threads;
    std::unique_ptr<bounds::ArrayGuard> m_arrays;
    bounds::Verdict::Kind m_verdict = {};
    std::int64_t m_threadOffset = 0;
    std::map<Address, int> m_alarms; ///< by site
    Ending m_ending;
    bool m_ended = false;
    std::chrono::steady_clock::time_point m_lastLook;
    int m_idleLooks = 0;
    seek::BlockageWatch m_blockage{m_probe.tracee().pid()};
    Use m_use;
};

/// Returns 0 if the process has ended.
[[nodiscard]] std::chrono::nanoseconds processorTimeOf(int pid);

} // namespace stopline::memory
