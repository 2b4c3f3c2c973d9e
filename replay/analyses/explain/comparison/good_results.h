// Recordings have no output and no written files. Replays of a good run's ranks supply them.
#pragma once

#include "gdbmi/base/native/temporary_folder.h"
#include "gdbmi/base/tasks/task_group.h"
#include "replay/analyses/explain/results/file_comparison.h"
#include "replay/debugger/job/stored/stored_rank.h"

#include <QDeadlineTimer>

#include <map>
#include <set>

namespace stopline::replay {

struct OutputName {
    int stream = 0;    ///< It is 1 or 2 for a stream, and 0 for a file.
    QString file = {}; ///< The name is relative to the job's directory, if the file lies there.

    [[nodiscard]] static OutputName ofFile(const QString& path, const QString& directory);
};

/// Replays the ranks of a good run, and keeps their output and files in a temporary folder. Call open()
/// first.
class GoodResults {
  public:
    static constexpr qint64 kMostOutputBytes = 64 << 20;

    /// One rank's writes to a file.
    struct Copy {
        QString path;
        bool isWhole = false;   ///< It is true if the rank has begun with an empty file.
        bool isOverlay = false; ///< It is true for an overlay, as mpi_file_copy.h describes it.
        /// The variants that differ, by number.
        std::map<unsigned, explain::GoodFile::Version> variants = {};
    };

    struct Rank {
        std::map<int, explain::GoodOutput> streams;
        std::map<QString, Copy> files;                      ///< It is indexed by their OutputName.
        std::set<std::pair<quint64, quint64>> varyingWords; ///< It is as in trace::varied::ChangedWord.
        unsigned variants = 0;
        bool hasLeftLog = false; ///< It is true if a variant has ended early.
    };

    Task<> open(QString recording);
    [[nodiscard]] const RecordingFile& file() const { return *m_file; }

    /// Replays the rank unchanged, unless that has been done.
    Task<> load(RankId rank, QDeadlineTimer deadline);
    /// Replays a loaded rank with its next variation of the readings.
    Task<> vary(RankId rank, QDeadlineTimer deadline);
    [[nodiscard]] const std::map<RankId, Rank>& ranks() const { return m_ranks; }
    /// Returns the first sign that an unchanged replay differs from the good run, as in "rank 0 sends other
    /// data".
    [[nodiscard]] const QString& departure() const { return m_departure; }
    /// This function and goodFile() consider only the loaded ranks.
    [[nodiscard]] std::map<QString, QVector<RankId>> writersByFile() const;
    [[nodiscard]] explain::GoodFile goodFile(const QString& name, const QVector<RankId>& writers) const;

  private:
    /// Fails unless the rank ends as it did live.
    Task<> replay(RankId rank, unsigned number, QDeadlineTimer deadline);
    [[nodiscard]] QString folderOf(RankId rank, unsigned number) const;
    Task<> collect(RankId rank, unsigned number, bool isComplete);

    QString m_path;
    QString m_departure;
    std::shared_ptr<const RecordingFile> m_file;
    std::shared_ptr<const StoredRank> m_unpacked; ///< The rank that was unpacked last.
    TemporaryFolder m_root;
    std::map<RankId, Rank> m_ranks;
    qint64 m_longestMs = 0; ///< The time of the longest unchanged replay.
};

} // namespace stopline::replay
