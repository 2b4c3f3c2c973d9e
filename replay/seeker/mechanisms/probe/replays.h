#pragma once

#include "replay/seeker/mechanisms/probe/walk.h"

#include <chrono>
#include <list>

namespace stopline::seek {

/// A periodic checkpoint of the live rank. All replays of its segments descend from it, so they agree on heap
/// addresses.
struct Root {
    trace::CheckpointSlot* slot = nullptr;
    trace::CheckpointInfo info;
    std::uint64_t firstSegment = 0;
    std::uint64_t lineage = 0;
};

/// Brings probes to moments. It keeps snapshots at those that took long to reach. The Seeker owns the main
/// one, and each worker of a scan has its own. The Inquiry must outlive it.
class Replays {
  public:
    /// While it exists, the probe of a look() goes on to the next destination if that lies ahead.
    class Reuse {
      public:
        explicit Reuse(Replays& replays) : m_replays(replays) { replays.m_reuses = true; }
        ~Reuse() {
            m_replays.m_reuses = false;
            m_replays.m_idle.reset();
        }
        Reuse(const Reuse&) = delete;
        Reuse& operator=(const Reuse&) = delete;

      private:
        Replays& m_replays;
    };

    /// While it exists, the search looks only at the followed thread. Snapshots are then also taken beside
    /// threads that work, and those end with it.
    class OneThread {
      public:
        explicit OneThread(Replays& replays);
        ~OneThread();
        OneThread(const OneThread&) = delete;
        OneThread& operator=(const OneThread&) = delete;

      private:
        Replays& m_replays;
    };
    /// Walks a probe from one moment to another, and may observe it on the way.
    using Escort = std::function<void(Probe&, const Mark& from, const Mark& to)>;

    explicit Replays(Inquiry& inquiry) : m_inquiry(inquiry) {}
    /// Makes a copy for another thread. It knows the same checkpoints, and has no snapshots.
    Replays(Inquiry& inquiry, const Replays& other)
        : m_inquiry(inquiry), m_roots(other.m_roots), m_shortcuts(other.m_shortcuts),
          m_assignments(other.m_assignments) {}

    [[nodiscard]] const trace::DataControl& control() const { return m_inquiry.control; }
    [[nodiscard]] bool sawThreads() const { return m_inquiry.sawThreads; }
    /// Call it before each query.
    void refresh();
    /// Ends the least recently used snapshots until the others fit. False if none is left.
    bool trimSnapshots(std::uint64_t bytes);
    /// The oldest root comes first. The list is not empty.
    [[nodiscard]] const std::vector<Root>& roots() const { return m_roots; }
    [[nodiscard]] const Root& rootOf(std::uint64_t segment) const;
    /// The later segments of this root at whose starts a snapshot or a shadow's checkpoint stands.
    [[nodiscard]] std::set<std::uint64_t> quickSegments(const Root& root) const;
    std::unique_ptr<Probe> reach(const Mark& moment);
    /// The escort walks each stage of reach(). An empty function removes it.
    void setEscort(Escort escort) { m_escort = std::move(escort); }

    /// Returns `read(probe)` for a probe at the moment. It must neither move nor change the probe.
    template <typename Read>
    auto look(const Mark& moment, const Read& read) {
        std::unique_ptr<Probe> probe = reach(moment);
        auto result = read(*probe);
        park(std::move(probe), moment);
        return result;
    }
    /// The snapshots at writes or after long ways that lead to a moment in their segment, by their distance
    /// in occurrences.
    [[nodiscard]] std::set<std::uint64_t> quickPlacesBefore(const Mark& moment) const;
    /// For a walk that stops at each of many hits: now and then it keeps a snapshot at the hit, so that they
    /// need not be counted again. If it returns true, the walk must go on with a new probe.
    bool keepOnTheWay(Probe& probe, const Hit& hit);
    /// Works like keepOnTheWay(), for a hit to which the next probes will go.
    bool keepForLater(Probe& probe, const Hit& hit);
    /// A scan from one moment to another passes these, and ends with the last. Later searches start there.
    [[nodiscard]] std::vector<Mark> waypoints(const Mark& from, const Mark& to) const;
    /// Keeps a snapshot if the way there took long. Returns the probe with which the scan goes on.
    [[nodiscard]] std::unique_ptr<Probe> passWaypoint(std::unique_ptr<Probe> probe, const Mark& moment);
    /// Ends a probe from whose moment a later query will go on. Returns true if it has kept a snapshot there,
    /// which it does after a long way.
    bool retire(std::unique_ptr<Probe> probe, const Mark& moment);
    /// The user assigned to a variable at this moment, at which `probe` is. Replays through it will start
    /// from the checkpoint of that stop. False if there is none.
    bool addAssignment(const Mark& moment, const Probe& probe, std::uint64_t stop);
    /// Returns the moments of the assignments, latest first.
    [[nodiscard]] std::vector<Mark> assignments() const;

  private:
    using Clock = std::chrono::steady_clock;
    struct Snapshot {
        Mark moment;
        std::uint64_t lineage;
        Registers registers;
        std::shared_ptr<trace::CheckpointSlot> slot;
        bool onTheWay = false;
        Clock::duration cost{}; ///< of the way from the snapshot or checkpoint before it
        bool isForOneThread = false;
        bool inWorker = false;
    };
    /// Whether the other threads allow a snapshot.
    enum class Company : std::uint8_t { Rests, IsIgnored, Works };

    [[nodiscard]] Company companyOf(Probe& probe, const Mark& moment, Clock::duration patience) const;
    std::unique_ptr<Probe> startAt(const Snapshot& snapshot);
    /// False if the walk can go on with this probe.
    bool keepAtHit(Probe& probe, const Hit& hit, Clock::duration patience, bool onTheWay);
    /// A probe at the latest moment that is kept and leads to `moment`.
    std::unique_ptr<Probe> startBefore(const Mark& moment, Mark& start);
    void touch(std::list<Snapshot>::iterator used);
    /// Latest first.
    [[nodiscard]] std::vector<std::uint64_t> shortcutsFrom(const Root& root) const;
    /// A probe at the checkpoint's first segment.
    std::unique_ptr<Probe> startAt(const Root& checkpoint);
    /// Null unless a shortcut lies after `start` and leads to `moment`. Otherwise it moves `start`.
    std::unique_ptr<Probe> takeShortcut(const Root& root, const Mark& moment, Mark& start);
    [[nodiscard]] bool canAfford(Probe& probe) const;
    [[nodiscard]] bool isWorthKeeping(Probe& probe, const Hit& hit, int forksApart) const;
    void park(std::unique_ptr<Probe> probe, const Mark& moment);
    bool keep(Probe& probe, const Mark& moment, Clock::time_point since, Company company);

    Inquiry& m_inquiry;
    Clock::duration m_forkTime{};
    Clock::time_point m_reached; ///< the end of the last reach()
    std::vector<Root> m_roots;
    std::vector<Root> m_shortcuts;   ///< of shadows, latest first; their lineage is that of their slots
    std::list<Snapshot> m_snapshots; ///< most recently used first
    std::map<std::uint64_t, Snapshot, std::greater<>> m_assignments; ///< by stop; the agent owns the slots
    Escort m_escort;
    bool m_followsOneThread = false;
    bool m_threadsRefuse = false; ///< a snapshot has failed, which takes long
    bool m_reuses = false;
    std::unique_ptr<Probe> m_idle;
    Mark m_idleAt;
};

} // namespace stopline::seek
