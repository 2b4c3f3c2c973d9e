// The places of all ranks that correspond to one place of one rank: the same collective, or the same call in
// the same iteration.
#pragma once

#include "replay/model/summaries/call_reader.h"
#include "replay/model/summaries/deadline.h"

#include <set>
#include <unordered_map>

namespace stopline::replay {

/// Where a rank stands relative to one of its calls.
struct Moment {
    enum class Side {
        Before,        ///< The rank is before the call or inside it.
        After,         ///< The rank is after the call, in the same iteration.
        Between,       ///< The rank is anywhere up to the next call.
        NextIteration, ///< Its loop has begun again, and the next call is not recorded.
    };
    CallRef call;
    Side side = Side::Before;

    [[nodiscard]] static Moment of(const Point& point) {
        return {point.call, point.after ? Side::After : Side::Before};
    }
};

/// Finds, for one moment of one rank, the corresponding place of every other rank. A rank that runs other
/// code, such as a worker of a master, is placed by its nearest message with the moment's rank. The caller
/// owns the alignment and computes it in slices. The timeline must outlive it.
class Alignment {
  public:
    /// The call must exist.
    Alignment(const Timeline& timeline, const Moment& moment);

    /// Computes one slice. It must have returned true before the other functions are used.
    bool advance(Deadline deadline);

    /// Returns false if the timeline is partial, and earlier events could change the corresponding places.
    [[nodiscard]] bool isDecided() const;
    /// Returns the closed cut between the moment's frontiers that is nearest to the corresponding places.
    [[nodiscard]] Line nearestCut() const;
    /// Returns true if a rank that stands at `other` is at its corresponding place.
    [[nodiscard]] bool isLevel(const Moment& other) const;
    /// Returns -1 if `other` is in an earlier iteration, 1 if it is in a later one, and otherwise 0. An
    /// iteration ends where a rank returns to a call site that it has first used no later than the preceding
    /// one.
    [[nodiscard]] int iterationOrder(const Moment& other) const;

  private:
    /// Twice the index of a call, plus 1 after it.
    using Step = std::uint64_t;
    /// A collective that both ranks take part in.
    struct Meeting {
        std::uint32_t own = 0;
        std::uint32_t other = 0;
    };
    struct Partner {
        std::optional<Meeting> last; ///< This meeting is at or before the moment's call.
        std::optional<Meeting> next;
        Step step = 0;
        Step earliest = 0; ///< `earliest` and `latest` bound the step, as far as the calls tell.
        Step latest = 0;
        bool awaitsMessage = false; ///< It has no corresponding call, and no message has placed it yet.
    };
    /// A walk over the own calls in one direction, until every rank has been met.
    struct Walk {
        std::optional<Meeting> Partner::*meeting;
        std::size_t unmet;
        std::set<std::uint64_t> communicators = {}; ///< All members of these communicators have been met.
    };

    [[nodiscard]] bool step();
    [[nodiscard]] std::uint32_t visitOwn(std::uint32_t call, Walk& walk);
    [[nodiscard]] std::uint32_t siteNumber(const trace::EventDetails& begin);
    void match(Partner& partner) const;
    [[nodiscard]] bool walkMessages();
    void placeByMessagesOf(std::uint32_t call, bool isDone);
    [[nodiscard]] bool repeats(RankId rank, std::uint64_t firstCall, std::uint64_t lastCall) const;
    [[nodiscard]] Place placeAt(RankId rank, Step step) const;

    const Timeline* m_timeline;
    Moment m_moment;
    CallReader m_reader;
    std::vector<Partner> m_partners; ///< They are indexed by rank.
    std::unordered_map<std::uint64_t, std::uint32_t> m_siteNumbers;
    Walk m_back;
    Walk m_forward;
    std::uint32_t m_first;                 ///< This is the call of m_ownSites[0].
    std::vector<std::uint32_t> m_ownSites; ///< The order is reversed during the walk back.
    bool m_walkedBack = false;
    std::size_t m_partner = 0; ///< This is the partner whose calls are being read.
    std::optional<CallReader> m_partnerReader;
    std::vector<std::uint32_t> m_partnerSites;
    std::size_t m_awaitingMessage = 0; ///< This counts the partners with `awaitsMessage`.
    std::uint32_t m_distance = 0;      ///< The messages of so many own calls on each side have been read.
};

} // namespace stopline::replay
