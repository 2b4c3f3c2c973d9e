#pragma once

#include "replay/model/timeline/timeline.h"

#include <QStringList>

#include <bitset>

namespace stopline::replay {

/// The features that a program has used and that no check covers.
class UncheckedFeatures {
  public:
    enum Feature : std::uint8_t {
        OneSided,
        SharedWindows,
        Neighbours,
        PersistentCollectives,
        Intercommunicators,
        Partitions,
        SharedFilePointers,
        FileReads,
        GeneralisedRequests,
        PendingReceives,
        Threads,
        Callbacks,
        Races,
        DataRaces,
        Count
    };

    void add(Feature feature) { m_used.set(feature); }
    void add(const UncheckedFeatures& other) { m_used |= other.m_used; }
    void addCall(const Timeline& timeline, RankId rank, const trace::EventDetails& begin);
    [[nodiscard]] static QString textOf(Feature feature);
    [[nodiscard]] QStringList texts() const;

  private:
    std::bitset<Count> m_used;
};

} // namespace stopline::replay
