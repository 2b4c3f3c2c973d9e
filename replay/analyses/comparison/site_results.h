#pragma once

#include "replay/analyses/comparison/operation_reader.h"

#include <functional>

namespace stopline::compare {

/// Returns the rank whose result of a collective stands for all in a comparison between different rank
/// counts. Returns nothing if the result depends on the number of ranks by definition, or if no rank receives
/// one.
[[nodiscard]] std::optional<RankId> resultHolder(const Operation& collective, int rankCount);

/// The results of the good run's collectives, for a bad run with another number of ranks. They are matched by
/// their call site and by how often that site has run. It lives for one comparison. The good run must outlive
/// it.
class SiteResults {
  public:
    struct Counterpart {
        RankId rank;
        Operation result;
        RankSource* source;
    };

    /// Reads rank 0 of both runs once, to pair their call sites. `tick` is called often, and may throw.
    SiteResults(RunSource& good, RunSource& bad, const QStringList& ignored, std::function<void()> tick);

    /// `collective` is of the bad run, and `number` counts the comparable ones of its site from 1.
    [[nodiscard]] std::optional<Counterpart> take(const Operation& collective, std::uint64_t number);
    /// Returns the sites that only one run has, or that the runs reach unequally often.
    [[nodiscard]] const QStringList& notes() const { return m_notes; }

    [[nodiscard]] bool comparesBroadcasts() const { return m_comparesBroadcasts; }

    /// Identifies a site by its file name, function, MPI function and line.
    using SiteId = std::tuple<std::string, std::string, std::uint64_t, int>;
    [[nodiscard]] static SiteId idOf(const Operation& collective);

  private:
    struct Holder {
        OperationReader reader;
        std::map<Operation::Key, Operation> early = {}; ///< Nonblocking collectives can end in any order.
    };
    struct Use {
        std::uint64_t count = 0;
        trace::FunctionId function{};
    };
    using Uses = std::map<SiteId, Use>;

    [[nodiscard]] Uses usesOf(RunSource& run) const;
    void pairSites(const Uses& good, const Uses& bad);
    bool readAhead();

    RunSource& m_good;
    bool m_comparesBroadcasts; ///< It is false for a single rank, which receives no broadcast.
    QStringList m_ignored;
    std::function<void()> m_tick;
    OperationReader m_index; ///< This reads rank 0, which takes part in all collectives that are compared.
    std::map<RankId, std::unique_ptr<Holder>> m_holders;
    std::map<SiteId, SiteId> m_goodSite; ///< The site of the good run, by that of the bad run.
    /// The number of results that both runs have, by the site in the good run.
    std::map<SiteId, std::uint64_t> m_wanted;
    std::map<SiteId, std::uint64_t> m_read;
    std::map<std::pair<SiteId, std::uint64_t>, Counterpart> m_ready;
    QStringList m_notes;
};

} // namespace stopline::compare
