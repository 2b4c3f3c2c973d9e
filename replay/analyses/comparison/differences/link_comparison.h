#pragma once

#include "replay/analyses/comparison/differences/counterpart_comparison.h"
#include "replay/analyses/comparison/differences/path_comparison.h"
#include "replay/analyses/comparison/differences/suspects.h"

#include <set>

namespace stopline::parting {

/// Compares the last link of a chain with that of the good run, and chooses what both follow next: an
/// operand, a branch or an address. If nothing is left, it gives the verdict. One object serves all links of
/// a chain. It blocks, so it belongs on a worker thread. See resources/docs/internals/comparing.md.
/// ChainComparison owns it.
class LinkComparison {
  public:
    LinkComparison(RunPair::Ask ask, RunPair::Reader reader, const replay::GoodRun& good)
        : m_runs(std::move(ask), std::move(reader), good.sameCalls), m_differs(good.differs),
          m_goodSenders(good.senders), m_sameLayout(good.sameLayout) {}

    [[nodiscard]] replay::OriginChain compare(const replay::OriginChain& bad,
                                              const replay::OriginChain& good);
    /// Compares a chain whose only link is the place at which a rank has failed or is paused. `calls` are its
    /// last call with a counterpart, and that counterpart.
    [[nodiscard]] replay::OriginChain compareStop(const replay::OriginChain& bad, const seek::Mark& stop,
                                                  Both<std::uint64_t> calls);

  private:
    using Places = Both<std::optional<seek::ExecutedPlace>>;

    void compareLinks();
    void explainStop(const seek::Mark& stop);
    void addNote(const compare::CompareError& error);
    void compareContributions();
    void noteReads();
    void noteStatements(const Places& places);
    /// Returns the instructions to compare: those of the last links, or of the first copies that do not
    /// correspond.
    [[nodiscard]] Places placesOfLinks();
    [[nodiscard]] std::optional<seek::ExecutedPlace> placeOf(Run run, std::size_t link);
    [[nodiscard]] std::vector<Run> runsToExamine(const Places& places) const;
    [[nodiscard]] bool correspond(const Places& places);

    // These return true if they have made a choice or given the verdict.
    bool explainCalls(Both<std::uint64_t> events);
    /// Use it if the bad run has not got to the call that the good run makes after this event.
    bool explainNextCall(std::uint64_t event);
    bool blameRepeatedSetUp();
    bool explainRestart(const Places& places);
    bool explainControl(const Places& places);
    /// The log has only the hash of some data, so the replays tell which element differs.
    bool offerSentElement();
    bool blameChangedStatement();
    /// Use it for stores whose paths cannot be compared, since the builds have other branches around them.
    bool blameOtherCode(const std::vector<PathOutcome>& outcomes);
    bool explainOtherStatements();
    bool explainOtherOperands();
    bool offerArguments();
    bool offer(const PathOutcome& outcome);
    bool offer(const replay::OriginChoice& instruction);

    void blameMissing(const PathOutcome& outcome, const QString& deed);
    void conclude(bool aligned);
    void qualifyVerdict();
    /// The operands of two stores that do not correspond must not be shown side by side.
    void describeOtherStore(bool sameStatement);
    [[nodiscard]] const seek::Link& lastLink(Run run) const { return m_chains[run].answer.links.back(); }
    [[nodiscard]] const std::vector<seek::Spot>& statementsOf(Run run) const {
        return m_chains[run].answer.computation.statements;
    }

    RunPair m_runs;
    Suspects m_suspects{m_runs};
    CounterpartComparison m_counterparts{m_runs};
    std::function<bool(double, double)> m_differs;
    std::vector<replay::Sender> m_goodSenders;
    bool m_sameLayout;
    Both<replay::OriginChain> m_chains;
    QString m_summary; ///< The link's summary before the comparison.
    /// The statements that have led to the link's value, the latest first.
    Both<seek::SourceStack> m_statements;
    /// The loops and other branches around the instruction that was offered last.
    Both<seek::SourceStack> m_loops;
    std::set<std::string> m_offered;
    QString m_addressUser; ///< The last function on the chain that has computed with addresses.
    /// The reads of the operand that was suggested last. They may have read different memory.
    std::optional<Both<seek::Mark>> m_reads;
    /// It is true if the link is that of those reads, since their value has led nowhere.
    bool m_retries = false;
};

} // namespace stopline::parting
