#pragma once

#include "replay/analyses/comparison/differences/run_pair.h"
#include "replay/debugger/chains/origin_chain.h"

namespace stopline::parting {

/// Looks for the good value on the sender, for a chain whose last value was copied through a message. The
/// runs and the chain must outlive it.
class GhostSource {
  public:
    GhostSource(const RunPair& runs, const replay::OriginChain& chain, std::string good);

    [[nodiscard]] const replay::OriginLink& send() const { return m_chain.links[m_send]; }
    /// Returns the statement that has computed with the received value, or else the chain's first link.
    [[nodiscard]] const replay::OriginLink& reader() const;
    /// Returns the store that gives the sent cell the good value too late.
    [[nodiscard]] std::optional<replay::OriginLink> laterStore() const;
    /// Returns the distance in elements from the sent cell to another one that has the good value at that
    /// time. It is 0 if that lies in another array, or the cell is unknown.
    [[nodiscard]] std::optional<std::int64_t> distanceToGoodValue() const;
    /// Returns the statements from which a copy has its indices.
    [[nodiscard]] QVector<replay::OriginLink> originsOfIndices(const replay::OriginLink& copy) const;

  private:
    const RunPair& m_runs;
    const replay::OriginChain& m_chain;
    std::string m_good;
    qsizetype m_send;
};

} // namespace stopline::parting
