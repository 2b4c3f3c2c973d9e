#pragma once

#include "replay/seeker/mechanisms/expression/compiler.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// The thread of a hit at which the probe stands.
[[nodiscard]] expression::ThreadView viewOfHit(const Hit& hit, Probe& probe);

/// The conditions of some breakpoints, compiled so that gdb need not see each of their hits.
class SiteConditions {
  public:
    SiteConditions(ProgramImage& image, const std::vector<const Site*>& sites);

    /// Returns the filters for Observed. If any condition needs gdb, all hits are only counted.
    [[nodiscard]] const std::map<Address, expression::Term>& filters() const { return m_filters; }
    /// Takes each hit in turn. True if a condition holds or fails there.
    bool add(const Hit& hit, Probe& probe);
    /// All conditions are compiled, and the hits were too many for gdb.
    [[nodiscard]] bool replacesGdb() const;

  private:
    std::multimap<Address, expression::Term> m_evaluators; ///< of all sites, or empty
    std::map<Address, expression::Term> m_filters;
    std::uint64_t m_hits = 0;
};

} // namespace stopline::seek
