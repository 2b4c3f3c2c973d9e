#pragma once

#include "replay/analyses/checks/findings/one_sided/window_access.h"

namespace stopline::replay {

/// Compares each access to window memory with the earlier ones that its rank does not know to be complete.
/// RmaWalk owns it.
class RmaConflicts {
  public:
    /// Without `comparesLocked`, accesses under a lock are compared only with those of the same rank.
    RmaConflicts(const Evidence& evidence, const std::vector<WindowFacts>& facts, const RankClocks& clocks,
                 bool comparesLocked)
        : m_evidence(evidence), m_facts(facts), m_clocks(clocks), m_comparesLocked(comparesLocked),
          m_owners(facts.size()) {}

    /// The access's rank must be at its begin.
    void add(const WindowAccess& access, FindingList& findings);

  private:
    struct Entry {
        WindowAccess access;
        trace::Region region; ///< The addresses are absolute.
        CodeAddress site;
        std::size_t idleVisits =
            0; ///< So many accesses have found it done since isObsolete() has asked all ranks.
    };
    /// By address, in classes of similar extent, so that a search looks only at neighbours.
    using Entries = std::map<int, std::multimap<std::int64_t, Entry>>;

    /// Returns nothing if the two may be concurrent. Otherwise a remark for the finding, which may be empty.
    [[nodiscard]] std::optional<QString> whyConflicting(const Entry& earlier, const Entry& later) const;
    /// Call it for an entry that is done for the present access. Returns true if it is known to be done for
    /// all ranks. It asks them only when that costs no more than keeping the entry has.
    [[nodiscard]] bool isObsolete(Entry& entry) const;
    void report(const Entry& earlier, const Entry& later, trace::Region common, const QString& why,
                FindingList& findings);

    const Evidence& m_evidence;
    const std::vector<WindowFacts>& m_facts;
    const RankClocks& m_clocks;
    bool m_comparesLocked;
    std::vector<Entries> m_owners;
    std::map<std::pair<CodeAddress, CodeAddress>, std::uint32_t> m_repeats;
};

/// Returns a text such as "bytes 4 to 7 of rank 0's window", for a block of that rank's addresses.
[[nodiscard]] QString windowBytesText(const WindowFacts::Window* window, RankId owner, trace::Region block);

} // namespace stopline::replay
