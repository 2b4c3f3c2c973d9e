// Finds the first wrong computation of a run, with any layout. See resources/docs/internals/numbers.md.
#pragma once

#include "replay/analyses/explain/comparison/meetings.h"
#include "replay/protocol/number_protocol.h"

namespace stopline::replay {

[[nodiscard]] OriginChoice valueOfHeld(RankId rank, const numbers::Held& held);
/// Returns the value of a float or a double.
[[nodiscard]] double realIn(const seek::Cell& cell);

/// A number of the bad run that may be wrong.
struct SuspectNumber {
    RankId rank{0};
    std::uint64_t event = 0; ///< The rank has computed it before its next event.
    double value = 0;
};

struct WrongNumber {
    RankId rank{0};
    numbers::Root root = {}; ///< `reachesWanted` holds for the whole way to the symptom
    /// The counterparts with their ranks in the good run, the best first. There are several if others fit
    /// nearly as well.
    std::vector<std::pair<RankId, numbers::Counterpart>> counterparts = {};

    [[nodiscard]] parting::Both<OriginChoice> results(std::size_t counterpart) const;
};

struct RareStore {
    SourceLocation location;
    parting::Both<std::uint64_t> bytes; ///< The bytes that all ranks have stored.

    [[nodiscard]] QString claim() const;
};

/// Compares the computed numbers of both runs. The plan for a difference owns it, and the inquest must
/// outlive it. Call open() first.
class NumberComparison {
  public:
    explicit NumberComparison(Inquest& inquest) : m_inquest(inquest) {}

    /// The collectives of a restart have no counterparts by their order.
    Task<> open(bool isRestart);
    /// Returns the computed numbers that have become this one by copies, messages or a reduction.
    Task<std::vector<SuspectNumber>> sourcesOf(OriginChoice choice);
    Task<SuspectNumber> sentBy(Sender sender, std::size_t bytes);
    /// Without suspects, it takes the longest chain of foreign numbers. Its root can be of the kind None.
    Task<WrongNumber> findFirst(std::vector<SuspectNumber> suspects, double tolerance);
    /// Returns the lines that store less than in the good run between two meetings, in the order of their
    /// first stores. That is up to the meeting after the event, and from the one before it or from the start
    /// of the compared span.
    Task<std::vector<RareStore>> findRareStores(parting::Run run, RankId rank, std::uint64_t event,
                                                bool fromSpan);

  private:
    /// Between two meetings.
    struct Span {
        std::size_t from = 0;
        std::size_t to = 0;
    };
    [[nodiscard]] int rankCount(parting::Run run) const;
    [[nodiscard]] numbers::Parameters requestFor(Span span, parting::Run run, RankId rank) const;
    /// Returns the last meeting that it has reached.
    Task<std::size_t> summarise(Span span, std::uint64_t mostOperations);
    Task<> learnUpTo(std::size_t meeting);
    Task<WrongNumber> strongestRoot(std::vector<SuspectNumber> suspects, bool asksAll);
    Task<WrongNumber> findRoot(std::vector<SuspectNumber> suspects);
    Task<> findCounterpart(WrongNumber& wrong);

    Inquest& m_inquest;
    Meetings m_meetings;
    bool m_isCoarse = false;
    // These describe what is known of the good run.
    Span m_span;
    std::string m_known;
    /// The number of operations after which the span was cut, if it was.
    std::optional<std::uint64_t> m_cutAfter;
    std::size_t m_length = 0; ///< The length of the next span. It is 0 until the run has proved long.
    int m_spans = 0;
};

} // namespace stopline::replay
