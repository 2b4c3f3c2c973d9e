// The recorder's hold on a history's folder: it keeps the index, and the files within the budget.
#pragma once

#include "replay/debugger/job/history/stored_history.h"
#include "tracelib/files/store.h"

namespace stopline::replay {

/// HistoryKeeper owns it, and calls create() before it adds ranks or sets.
class HistoryStore {
  public:
    /// Creates the folder beside the recording. Returns why it cannot, or nothing.
    [[nodiscard]] QString create(const QString& recording, std::int64_t started, std::uint64_t budgetBytes);

    [[nodiscard]] const StoredHistory& stored() const { return m_stored; }
    /// The smaller of the user's budget and the history's share of the disk.
    [[nodiscard]] std::uint64_t budget() const { return std::min(m_budget, m_diskShare); }
    [[nodiscard]] bool isLimitedByDisk() const { return m_diskShare < m_budget; }
    [[nodiscard]] dev_t device() const { return m_device; }
    /// Renews the share of the disk. The history leaves as many bytes and inodes free as it takes, and also
    /// the room that the job's mapped files need. `fileStore` lists those files, and can be null.
    void measureDisk(const files::Store* fileStore);
    /// Whether the share of inodes allows the files of one more set, once old ones have gone.
    [[nodiscard]] bool hasInodesForSet() const;
    /// What a new set may take. A part of the budget is left to the log that is written meanwhile.
    [[nodiscard]] std::uint64_t roomForImages() const;

    /// Returns the number of the rank's host.
    std::uint64_t addRank(std::int32_t rank, const QString& host);
    /// Returns the number of the new set. The index names the set before it has a file.
    std::uint64_t beginSet();
    /// Gives each rank the counts of the messages to it. Returns why it cannot, or nothing.
    [[nodiscard]] QString routeCounts(std::uint64_t number);
    void completeSet(std::uint64_t number, std::int64_t timeNs);
    /// The log of the set stays.
    void abandonSet(std::uint64_t number);
    void setImageBytes(std::uint64_t number, std::uint64_t bytes);
    void addLogBytes(std::uint64_t number, std::uint64_t bytes);
    /// Takes the size of the newest log from its files. The ranks store its end after their last report.
    void measureLastLog();
    void noteActivity(std::int64_t timeNs);

    /// Deletes old files until the history fits. It spares the newest complete set and what follows, and
    /// deletes nothing if that would not suffice.
    [[nodiscard]] bool makeRoom();
    /// Does the same for a new set at this time. That can take the place of the newest one as long as two old
    /// ones stay, so that few sets still spread over the whole run.
    [[nodiscard]] bool makeRoomForSet(std::uint64_t bytes, std::int64_t timeNs);
    /// The budget becomes what the history takes, with some room for the log.
    void freezeBudget();
    /// The budget becomes half of what the history takes.
    void halveBudget();
    /// Deletes all sets.
    void clear();
    /// Returns why the index cannot be written, or nothing.
    QString save();

  private:
    [[nodiscard]] history::ImageSet* find(std::uint64_t number);
    [[nodiscard]] std::uint64_t bytesOfFiles(std::uint64_t set, history::FileKind kind) const;
    /// `coming` is the new set, if there is one.
    [[nodiscard]] bool makeRoomBeside(const std::optional<history::ImageSet>& coming);
    void sacrifice(const history::Sacrifice& victim);

    StoredHistory m_stored;
    std::string m_keyName;
    QStringList m_hosts;
    dev_t m_device = 0;
    std::uint64_t m_budget = 0; ///< The user's, until a write of the job has found no room.
    std::uint64_t m_diskShare = 0;
    std::uint64_t m_inodeShare = 0;
    std::uint64_t m_lastSet = 0;
};

} // namespace stopline::replay
