// Performs a rank's calls from the data log. MPI is never called, and events are counted but not recorded.
#pragma once

#include "tracelib/preload/logs/data/attribute_callbacks.h"
#include "tracelib/preload/logs/data/input_finder.h"
#include "tracelib/preload/logs/data/window_replayer.h"

#include <cstdarg>
#include <optional>

namespace stopline::preload {

/// Reads the data log of a replay, and is part of `dataLog`. Only the thread that has the CallTurn may use
/// it, unless a function says otherwise. When the replay cannot go on, the process publishes the reason and
/// waits to be killed.
class CallReplayer {
  public:
    /// Continues at the position in `state`.
    void open(trace::DataControl& data, trace::ReplayControl& control, LogState& state);
    /// Call it in a restored replay, before open(). It has no mapping of the log, and the call stream begins
    /// at this position.
    void forgetLogBefore(std::uint64_t position);

    /// Returns the callback that MPI made next in this call, if any. perform() follows the last one.
    std::optional<Callback> nextCallback(const LoggedCall& call);
    /// Passes the first part of this call, if other threads have made calls before its end.
    bool passSuspension(const LoggedCall& call);
    /// A replay that follows the live rank waits here until its next call is logged, and
    /// with it the inputs before that call.
    void awaitLog();
    /// Call it in another build, before perform() and passSuspension(); see OtherBuild::adoptSite().
    void adoptSite(LoggedCall& call);
    Word perform(const LoggedCall& call);
    /// Replays a clock reading, or random bytes into `buffer`. `current` is what the clock shows now.
    std::int64_t value(std::uint32_t kind, std::span<std::byte> buffer, std::int64_t current);
    /// See InputFinder. Any thread may call this.
    const trace::InputRecord* findInput(const InputQuery& query, std::uint64_t& cursor);
    /// Returns null unless a valid input lies at this position. Any thread may call this and the next three.
    [[nodiscard]] const trace::InputRecord* inputAt(std::uint64_t position) const;
    [[nodiscard]] std::span<const std::byte> callStream() const { return m_streams[trace::kCallStream]; }
    [[nodiscard]] std::uint64_t calls() const { return m_control->calls.load(); }
    [[nodiscard]] bool hasMadeAllCalls() const { return calls() >= m_control->end.calls; }
    /// Returns true if the user lets the process run, so it must not skip its sleeps.
    [[nodiscard]] bool isInteractive() const { return m_control->interactive.load() != 0; }
    [[nodiscard]] bool atEndOfLog() const { return m_state->position.calls >= m_control->end.calls; }

    // CallTurn calls these. A thread that polls for more than the log has makes more or fewer calls than it
    // did live.
    /// Returns the slot of the thread that made the next call.
    unsigned nextCaller();
    /// `byCaller` says that the calling thread is the one that made the next call.
    bool isNext(LoggedCall call, bool byCaller);
    bool nextHasRecord() { return upcomingRecord() != nullptr; }
    bool nextIsValue() { return upcomingFunction(trace::kCallbackRecord) < trace::kCallbackRecord; }
    /// Returns true for a local call whose effects are known from an earlier one.
    [[nodiscard]] bool hasRepeated(const LoggedCall& call) const;
    /// Leaves out the next call if it was a failed poll or a plain query.
    bool passIdleCall();
    /// Answers a poll, which fails, or a call with hasRepeated(). It does not count as a call.
    Word answerExtra(const LoggedCall& call);

    /// Publishes the end of the replay and waits to be killed. The text completes "rank N ...".
    [[noreturn]] __attribute__((format(printf, 3, 4))) void end(trace::PastEnd how, const char* format, ...);
    /// Ends the replay because the rank does something else than the log has. The text says what it does.
    [[noreturn]] __attribute__((format(printf, 3, 4))) void diverge(std::uint64_t event, const char* format,
                                                                    ...);
    [[noreturn]] void damaged();
    /// Marks this process as "may differ from the live run since the current event", and goes on. The text
    /// completes "rank N ...". The first serious doubt counts, and checkpoints inherit it. Any
    /// thread may call it, also in a signal handler.
    __attribute__((format(printf, 2, 3))) void noteDifference(const char* format, ...);
    /// Does the same for any kind of doubt. `site` is a return address, or 0.
    __attribute__((format(printf, 4, 5))) void noteDoubt(trace::Doubt doubt, Word site, const char* format,
                                                         ...);
    /// Notes that the log lacks the order or the result of this instruction. The live rank calls it too.
    void noteUnordered(Word site, const char* words = trace::kBusyAtomic) {
        m_unorderedWords = words;
        m_unorderedSite = site;
    }
    /// Marks a replay that runs the program's code after that.
    void checkOrder();
    /// The live rank calls it too.
    void noteOperator(Word function);
    [[nodiscard]] trace::TrustControl& trust() { return m_trust != nullptr ? *m_trust : m_ownTrust; }
    /// Returns true if the replay is one of `verify`.
    [[nodiscard]] bool verifies() const;
    /// Returns true if the replay is an unchanged copy of the live rank.
    [[nodiscard]] bool repeatsLiveRank() const;
    /// Names a likely cause, which is no reason for a mark by itself. It is appended to a later one.
    void suspect(const char* cause) { m_suspicion = cause; }
    [[nodiscard]] bool differs() const { return trace::isSerious(m_doubt.load()); }

  private:
    /// Completes the reason that the control block has, and ends the replay.
    [[noreturn]] void publishEnd(trace::PastEnd how, bool hasDiverged);
    __attribute__((format(printf, 4, 0))) void raiseDoubt(trace::Doubt doubt, Word site, const char* format,
                                                          std::va_list arguments);
    void publishDifference();
    void deliverEarly(const LoggedCall& call, const Effect& effect);
    /// Returns true unless the log shows that the windows stay constant until their next scan.
    bool missesWindowChanges(const Effect& deferred);
    const trace::CallRecord* nextRecord();
    std::span<const std::byte> nextEffects(const char* name, std::uint32_t function, std::uint64_t key);
    const trace::CallRecord* upcomingRecord();
    std::uint32_t upcomingFunction(std::uint32_t otherwise);
    void skipClockReadings();
    /// `lastEvent` is that of the begin, if the log has the call.
    void countBegin(const LoggedCall& call, std::optional<std::uint64_t> lastEvent);
    void countEvent();
    void enterCall();
    void finishCall();
    void checkSent(const LoggedCall& call, const Effect& effect);
    void apply(const LoggedCall& call, const Effect& effect, Word& result);
    void deliver(const LoggedCall& call, const Effect& effect);
    /// Delivers the data in a replay of the memory search.
    void deliverChecked(const LoggedCall& call, const Effect& effect, const std::byte* bytes);
    Word handle(const LoggedCall& call, std::uint64_t encoded);
    bool pollsOnceMore(const LoggedCall& call);
    void emulate(const LoggedCall& call);

    trace::DataControl* m_data = nullptr;
    trace::ReplayControl* m_control = nullptr;
    LogState* m_state = nullptr;
    std::span<const std::byte> m_streams[trace::kDataStreams];
    std::uint64_t m_mappedBytes[trace::kDataStreams] = {};
    const trace::CallRecord* m_next = nullptr; ///< This record has been validated, but not used yet.
    std::uint64_t m_eventAfter = 0;            ///< This is the rank's event after the call in progress.
    std::uint64_t m_start = 0; ///< This is the position in the call stream at which the replay has started.
    std::uint64_t m_afterEvent = 0;    ///< This is the position after the last call that made an event.
    VainSearches m_vainSearches;       ///< Only the main thread uses these.
    std::uint64_t m_extraReadings = 0; ///< This counts the extra clock readings since the last logged call.
    std::uint64_t m_releasedAt = 0; ///< This was the size of the replayed log, in bytes, at the last release.
    std::uint64_t m_sendsLength = 0;
    std::atomic<const char*> m_suspicion{nullptr};
    std::atomic<trace::Doubt> m_doubt{trace::kNoDoubt};
    std::atomic<const char*> m_unorderedWords{nullptr}; ///< It is set before the site.
    std::atomic<Word> m_unorderedSite{0};
    trace::TrustControl* m_trust = nullptr; ///< It is null unless this is a past process.
    trace::TrustControl m_ownTrust{};       ///< This is the part that checkpoints inherit.
    std::uint64_t m_constantUntil = 0;  ///< This is a position in the call stream; see missesWindowChanges().
    std::uint64_t m_recordPosition = 0; ///< This is the position of the record of the call in progress.
    bool m_scanResumes = false;
    trace::Difference m_difference;
    WindowReplayer m_windows;
    std::uint64_t m_extraPoll = 0; ///< This is the number of calls before the last one.
    int m_attributes[16] = {};
    int* m_fortranRequests = nullptr;
    Pool<void*, 16> m_allocated; ///< These are the blocks of MPI_Alloc_mem.
    std::size_t m_allocatedCount = 0;
};

} // namespace stopline::preload
