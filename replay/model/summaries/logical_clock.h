#pragma once

#include "replay/model/summaries/deadline.h"
#include "replay/model/timeline/storage/packed_array.h"
#include "replay/model/timeline/timeline.h"

#include <deque>
#include <map>

namespace stopline::replay {

/// Computes Lamport time in slices. An event's step is the smallest one after the rank's previous event and
/// after the sends of the messages that it receives. All members of a collective begin at one step, unless
/// that would make a message point backward, as when the root of a broadcast sends to a member that has not
/// entered it yet. The diagram's model or a verb owns it, and the timeline must outlive it.
class LogicalClock {
  public:
    explicit LogicalClock(const Timeline& timeline);

    /// Takes in new events. Steps that were computed while a partner was unknown are dropped.
    void update();
    bool advance(Deadline deadline);
    [[nodiscard]] bool done() const { return m_remaining == 0; }
    [[nodiscard]] double progress() const;

    /// Steps count from 1. Events after computedUpTo() follow it at one step each.
    [[nodiscard]] std::uint64_t step(RankId rank, EventIndex event) const;
    [[nodiscard]] EventIndex computedUpTo(RankId rank) const;
    [[nodiscard]] std::size_t bytes() const;

  private:
    struct Rank {
        PackedArray<std::uint64_t> steps;
        std::uint64_t first = 1;
        std::uint64_t last = 0;
        std::uint64_t now = 0;        ///< This is the last of `steps`.
        std::size_t firm = 0;         ///< This many steps cannot be changed by further events.
        std::optional<RankId> sender; ///< The rank is blocked until this sender has sent.
        /// The rank is blocked until all members of this collective have arrived.
        std::optional<CollectiveIndex> collective;
        /// They are indexed by the event of this rank that they wait for.
        std::multimap<std::uint64_t, RankId> waiters;
        std::vector<Message> posted; ///< These are the receives that have not completed.

        [[nodiscard]] EventIndex next() const { return EventIndex{first + steps.size()}; }
    };
    struct Meeting {
        std::size_t expected = 0;
        std::vector<RankId> waiting;
    };

    [[nodiscard]] Rank& of(RankId rank) { return m_ranks[std::size_t(rank.value())]; }
    [[nodiscard]] bool knows(MaybeCall call);
    [[nodiscard]] bool isAhead(CallRef call);
    [[nodiscard]] bool mayBeRematched(const Message& message);
    void run(RankId rank);
    void assign(RankId rank, std::uint64_t step);
    /// These return false if the rank has to wait.
    bool begin(CallRef call);
    bool end(CallRef call);
    void release(CollectiveIndex collective);
    void noteUnknownPartner();
    [[nodiscard]] RankId awaitedBy(RankId rank);
    void breakCycle();

    const Timeline* m_timeline;
    std::vector<Rank> m_ranks;
    std::deque<RankId> m_ready;
    std::map<CollectiveIndex, Meeting> m_meetings;
    bool m_provisional = false;
    std::uint64_t m_remaining = 0;
    std::uint64_t m_total = 0;
};

} // namespace stopline::replay
