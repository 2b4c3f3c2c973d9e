#pragma once

#include "replay/seeker/mechanisms/scan/code_counts.h"
#include "replay/seeker/mechanisms/scan/sample_streams.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::scan {

struct ReplayOptions {
    bool oneThread = false;                  ///< only the followed one is observed
    std::map<Address, Address> counted = {}; ///< ranges of code, from begin to end
};

/// The engine of all scans. A probe goes to the start of a window natively. From there its threads run on a
/// translated copy of the code, which logs samples and counts blocks without stopping. The probe stops only
/// for new code, for a full stream and at the destination. One replay of a window. It owns its probe and its
/// code cache, and the reader must outlive it. See resources/docs/internals/scan.md.
class TranslatedReplay {
  public:
    /// `window.to` is the only moment with hops of code that it can run to. Throws NoTranslation.
    TranslatedReplay(seek::Inquiry& inquiry, seek::Replays& replays, const seek::Window& window,
                     SampleReader& reader, ReplayOptions options = {});

    [[nodiscard]] seek::Probe& probe() const { return *m_probe; }
    [[nodiscard]] const seek::Mark& moment() const { return m_passed; }
    /// The reader then has all samples. False if it has had enough before.
    bool runTo(const seek::Mark& moment);
    [[nodiscard]] CodeCounts counts() const;

  private:
    enum class Halt : std::uint8_t { None, Goal, Library, Failure };
    struct Enough {};

    void enterCache();
    [[nodiscard]] translation::CodeFacts factsAt(Address code) const;
    [[nodiscard]] Halt serveTrap();
    [[nodiscard]] bool skipsFailedTerm();
    [[nodiscard]] Halt runAllThreads();
    void runToSegment(std::uint64_t segment);
    void takeHops(const seek::Mark& moment);
    /// False if the segment ends first.
    bool takeHop(const seek::Hop& hop);
    bool passWrites(const seek::Hop& hop);
    void setGoal(Address code, const translation::Goal& goal) const;
    /// For one thread, with hops of any kind.
    void walkTo(const seek::Mark& moment);

    SampleReader& m_reader;
    ReplayOptions m_options;
    const trace::MemoryControl& m_library;
    std::unique_ptr<seek::Probe> m_probe;
    translation::Plan m_plan;
    translation::CodeCache m_cache;
    SampleStreams m_streams;
    seek::Mark m_passed;
    Address m_thread;   ///< The hops count the visits of this thread.
    Address m_standsAt; ///< that thread's next visit of this address is no new one
    seek::Resumption m_how{.anyThread = true};
    Halt m_halt = Halt::None;
    bool m_isAfterWrite = false;
};

/// Replays the segments from `first` up to, but without, `end`, and announces each to the reader. Heap
/// addresses are those of the first segment's checkpoint.
void replaySampled(seek::Inquiry& inquiry, const seek::HistorySearch& search, std::uint64_t first,
                   std::uint64_t end, SampleReader& reader);

} // namespace stopline::scan
