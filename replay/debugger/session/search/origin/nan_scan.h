#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/chains/nan_list.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

class CurrentRecording;
class RankTable;
class SearchOperation;

/// Asks the ranks' seekers for the operations that make NaNs and infinities, and keeps their list.
/// OriginCommands and QueryService each own one.
class NanScan {
  public:
    NanScan(const RankTable& ranks, const CurrentRecording& recording, const SearchOperation& search)
        : m_ranks(ranks), m_recording(recording), m_search(search) {}

    [[nodiscard]] const NanList& list() const { return m_list; }
    void clear();
    /// It goes on until each rank has an operation that was not visited, or has no more.
    /// It returns the first of those, and fails if there is none.
    Task<qsizetype> run(NanList::Request request);
    void markVisited(qsizetype operation);

  private:
    Task<> provideTimeOfException();
    /// `errors` gets the rank's error, which completes "rank N ...".
    Task<> ask(RankId rank, std::map<RankId, std::string>& errors);
    void add(RankId rank, const seek::Answer& answer);
    [[nodiscard]] quint64 depthOf(RankId rank, EventIndex event) const;
    [[nodiscard]] Result<qsizetype> conclude(const std::map<RankId, std::string>& errors);

    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    const SearchOperation& m_search;
    NanList m_list;
    std::map<RankId, seek::NanRange> m_unfinished;
    std::map<std::string, QVector<RankId>> m_doubts;
    QString m_hint; ///< It says how the images of a long history have chosen the time.
    bool m_trustsFlags = true;
};

} // namespace stopline::replay
