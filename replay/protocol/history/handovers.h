// A sender that has counted the messages of very many channels hands these counts over to their receiver, and
// forgets them. The records lie in a subfolder of the history, in one file for each set and sending host.
// They are needed only until the next set is complete. See resources/docs/internals/history.md.
#pragma once

#include "replay/protocol/history/history_folder.h"
#include "replay/protocol/history/history_records.h"

#include <limits>
#include <map>

namespace stopline::history {

/// NFS remembers a missing folder for a minute, so the recorder creates it before any rank looks.
void createHandoverFolder(const HistoryFolder& folder);

/// Each table has the counts for one receiver. Returns the bytes that it has added. Throws HistoryError.
std::uint64_t writeHandovers(const HistoryFolder& folder, std::uint64_t set, std::uint64_t host,
                             const std::vector<SentCounts>& tables);

/// Removes the files of the sets below this number.
void removeHandovers(const HistoryFolder& folder,
                     std::uint64_t belowSet = std::numeric_limits<std::uint64_t>::max());

/// Reads each record for one receiver once. A log writer's MessageAccounts own it.
class HandoverReader {
  public:
    HandoverReader(HistoryFolder folder, std::int32_t receiver)
        : m_folder(std::move(folder)), m_receiver(receiver) {}

    /// Visits the new records of the sets below this number. If `take` returns false, the further records of
    /// that file are left for the next call. Throws HistoryError.
    void read(std::uint64_t belowSet, const std::function<bool(const SentCounts&)>& take);
    /// All records of the sets below this number have been read, so their files need no further look.
    void finish(std::uint64_t belowSet);
    [[nodiscard]] std::uint64_t recordsRead() const { return m_recordsRead; }

  private:
    HistoryFolder m_folder;
    std::int32_t m_receiver;
    std::uint64_t m_firstSet = 0;
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> m_offsets; ///< By set and host.
    std::uint64_t m_recordsRead = 0;
};

} // namespace stopline::history
