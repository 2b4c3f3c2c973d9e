#pragma once

#include "replay/analyses/comparison/noise.h"
#include "replay/analyses/comparison/padding.h"
#include "replay/analyses/comparison/report.h"

#include <set>

namespace stopline::compare {

/// Decides which differences count, and collects them into the report. It lives for one comparison. The noise
/// must outlive it.
class Judge {
  public:
    /// With `learns`, no difference counts, and all are added to the noise instead.
    Judge(const Options& options, Noise& noise, bool learns, const RunSource& bad,
          std::function<void()> tick);

    /// Returns the values that differ beyond tolerance and noise. `good` is the call that names the site for
    /// the noise.
    [[nodiscard]] std::optional<ValueDifferences> compare(const Contents& goodData, const Contents& badData,
                                                          const std::vector<replay::ValueField>& fields,
                                                          const SiteCall& good);
    /// Returns whether a difference in size counts.
    [[nodiscard]] bool sizeCounts(const SiteCall& good);
    /// Returns whether a difference counts of which only the hashes are known.
    [[nodiscard]] bool hashCounts(const std::vector<replay::ValueField>& fields, const SiteCall& good);
    /// Returns true if no difference can have been hidden by a tolerance or as noise.
    [[nodiscard]] bool isExact() const { return m_tolerance.exact() && m_noise.empty(); }

    void add(const Difference& difference);
    /// Call it when the receiver has got differing data, which an earlier call to add() has reported.
    void addDelivery(const Difference& difference);
    [[nodiscard]] bool hasReceivedDifference(RankId rank) const;

    [[nodiscard]] Report& report() { return m_report; }
    /// Sorts the differences, and adds the judge's own notes.
    [[nodiscard]] Report finish();

  private:
    Tolerance m_tolerance;
    decltype(Options::excused) m_excused;
    Noise& m_noise;
    bool m_learns;
    std::function<void()> m_tick;
    Padding m_padding;
    Report m_report;
    std::map<std::tuple<std::string, int, std::string, Difference::Kind>, Difference> m_firstAt;
    std::set<QString> m_paddedSites;
    std::set<QString> m_noisySites;
    std::set<QString> m_undecidedSites;
};

} // namespace stopline::compare
