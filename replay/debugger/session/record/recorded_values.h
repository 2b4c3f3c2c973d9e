#pragma once

#include <QByteArray>

#include "replay/model/timeline/place.h"
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace stopline::replay {

/// The times and random bytes that the recorded run was given, and hashes of the data that it sent. Each
/// ExecutionState has its own copy.
class RecordedValues {

  public:
    /// The bytes have the format of tracelib/format/logs/values.h.
    [[nodiscard]] QByteArray of(RankId rank) const;
    void set(RankId rank, const QByteArray& values) { m_values[rank] = values; }
    /// Keeps `values` if they reach further than the known ones.
    void extend(RankId rank, const QByteArray& values);
    /// Notes the hash of a rank's first `count` sends. Returns false if another hash was noted before.
    bool noteSent(RankId rank, std::uint64_t count, std::uint64_t hash);
    /// Forgets what the ranks sent after the events `last`, where another execution branches off.
    void forgetSentAfter(const std::vector<EventIndex>& last);

  private:
    std::map<RankId, QByteArray> m_values;
    std::map<std::pair<RankId, std::uint64_t>, std::uint64_t> m_sent;
};

} // namespace stopline::replay
