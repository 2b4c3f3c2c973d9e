#pragma once

#include "replay/seeker/mechanisms/probe/hit_log.h"

#include <deque>

namespace stopline::seek {

/// A moment on the way to a destination.
struct Position {
    Mark at;
    Mark passed; ///< the last moment up to `at` that leads to the destination by its own hops

    [[nodiscard]] static Position on(const Mark& moment) { return {moment, moment}; }
    /// The destination, described by a way through this position.
    [[nodiscard]] Mark onTo(const Mark& destination) const;
};

struct Hit {
    Trigger trigger;
    Position position;
    bool inCall = false;     ///< a replayed call wrote; the position is its entry
    Address threadPc = 0;    ///< another thread wrote; the position is some earlier one
    bool skimmed = false;    ///< the probe may have left the position
    Address thread = 0;      ///< the pointer of that other thread
    std::uint64_t times = 1; ///< a skimmed hit is the last of so many
};

struct Observed {
    std::vector<Address> code = {};   ///< ascending
    std::vector<Trigger> others = {}; ///< writes and exceptions are observed in all threads
    /// Of many equal hits in a row, only the last need be reported. The probe may have left it by then.
    bool skims = false;
    Address othersCode = 0;        ///< observed in all threads but the followed one
    bool everyInstruction = false; ///< of the followed thread
    bool onlyPatches = false;      ///< `code` gets no debug registers
    /// For a thread that runs translated code. True if a breakpoint instruction was none of the library's.
    std::function<bool()> servesTrap = {};
    /// By address. Hits at which the term is 0 may be skimmed, in all observed threads.
    std::map<Address, expression::Term> filters = {};
    /// The pointer of the thread to follow on the way to the destination's segment, whenever it exists.
    Address thread = 0;
    /// If it is set, frequent hits of a write or of `samples` come here in their order, instead of as a Hit.
    /// They follow the last Hit that was reported.
    std::function<void(std::span<const LoggedHit>)> onLogged = {};
    std::map<Address, Sample> samples = {}; ///< of observed code
};

/// The start of a segment, for the thread with this pointer.
[[nodiscard]] Mark inThread(std::uint64_t segment, Address thread);
[[nodiscard]] bool changesThread(const Mark& moment);

/// Runs a probe to a moment, and reports the observed triggers on the way. Code counts at the start but not
/// at the destination, and a write counts the other way round. A search makes one for each way, and the probe
/// must outlive it.
class Walk {
  public:
    /// The probe must be at `from`.
    Walk(Probe& probe, Position from, const Mark& to, Observed observed = {});

    /// Returns nothing once the probe has arrived.
    std::optional<Hit> next();
    void ignore(const Trigger& trigger);
    void setFilter(Address address, const expression::Term& term) { m_observed.filters[address] = term; }

  private:
    [[nodiscard]] bool inSegment() const { return m_base.passed.calls == m_segment; }
    [[nodiscard]] bool arrived() const { return inSegment() && m_hops.empty(); }
    [[nodiscard]] bool isGoal(const Trigger& trigger) const {
        return inSegment() && !m_hops.empty() && m_hops.front().trigger == trigger;
    }
    [[nodiscard]] bool observes(const Trigger& trigger) const;
    /// Hits or hops depend on how far other threads get between the calls.
    [[nodiscard]] bool concernsOthers() const;
    /// The walk is on the way in Observed::thread, but follows another one for now.
    [[nodiscard]] bool lacksThread() const;
    [[nodiscard]] Mark startOf(std::uint64_t segment) const;
    [[nodiscard]] Resumption plan() const;
    /// Lets the kernel or a stub count the trigger that keeps coming.
    void planCounting(Resumption& how) const;
    void promoteHotCode();
    void advance();
    /// True if the latest trigger is frequent, and a LoopCopy can log it.
    [[nodiscard]] bool isWorthLogging(const Resumption& how) const;
    /// Goes on in a LoopCopy. False if there is none.
    bool advanceInCopy(const Resumption& how);
    /// Counts the hits of a run in the copy. `goal` is the next hop's trigger, if the copy logs it.
    void onLogged(std::span<const LoggedHit> hits, const Trigger& hot, const std::optional<Trigger>& goal);
    /// The next hop's trigger has passed so often, in a known or unknown order with the counted hits.
    void passGoal(std::uint64_t times);
    /// The watchpoint that the next hop needs, if any thread can take that hop.
    [[nodiscard]] std::optional<Trigger> sharedGoal() const;
    /// `old` is the memory before the write.
    void onSharedWrite(const Trap& trap, const std::string& old);
    void onException(const Trap& trap);
    void onLibraryTrap();
    void onSegmentEnd();
    void occurred(const std::vector<Trigger>& triggers, std::uint64_t times);
    void rebase(const Mark& moment);

    Probe& m_probe;
    Position m_base; ///< hits are counted from here
    std::uint64_t m_segment;
    bool m_changesThread;   ///< in that segment
    std::deque<Hop> m_hops; ///< The hops that remain.
    Observed m_observed;
    std::set<Address> m_ignoredCode;
    std::map<Trigger, std::uint64_t> m_counts;
    std::map<Trigger, std::uint64_t> m_totals; ///< in the whole walk
    Hop m_streak{{}, 0};                       ///< the latest trigger, and how often it has come in a row
    std::deque<Hit> m_hits;
    bool m_standsAtHit = false; ///< of m_streak
    HitLog m_log{m_probe};
};

} // namespace stopline::seek
