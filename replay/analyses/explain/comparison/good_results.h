// Recordings have no output and no written files. Replays of a good run's ranks supply them.
#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/analyses/explain/results/file_comparison.h"
#include "replay/debugger/job/stored/stored_rank.h"

#include <QDeadlineTimer>
#include <QTemporaryDir>

#include <map>
#include <set>

namespace stopline::replay {

struct OutputName {
    int stream = 0;    ///< 1 or 2; 0 for a file
    QString file = {}; ///< relative to the job's directory, if it lies there

    [[nodiscard]] static OutputName ofFile(const QString& path, const QString& directory);
};

class GoodResults {
  public:
    static constexpr qint64 kMostOutputBytes = 64 << 20;

    /// One rank's writes to a file.
    struct Copy {
        QString path;
        bool isWhole = false;   ///< the rank has begun with an empty file
        bool isOverlay = false; ///< as in mpi_file_copy.h
        std::map<unsigned, explain::GoodFile::Version> variants = {}; ///< those that differ, by number
    };

    struct Rank {
        std::map<int, explain::GoodOutput> streams;
        std::map<QString, Copy> files;                      ///< by their OutputName
        std::set<std::pair<quint64, quint64>> varyingWords; ///< as in trace::varied::ChangedWord
        unsigned variants = 0;
        bool hasLeftLog = false; ///< a variant has ended early
    };

    Task<> open(QString recording);
    [[nodiscard]] const RecordingFile& file() const { return *m_file; }

    /// Replays the rank unchanged, unless that has been done.
    Task<> load(RankId rank, QDeadlineTimer deadline);
    /// Replays a loaded rank with its next variation of the readings.
    Task<> vary(RankId rank, QDeadlineTimer deadline);
    [[nodiscard]] const std::map<RankId, Rank>& ranks() const { return m_ranks; }
    /// The first sign that an unchanged replay differs from the good run, as in "rank 0 sends other data".
    [[nodiscard]] const QString& departure() const { return m_departure; }
    /// Among the loaded ranks, as for the next one.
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
    std::shared_ptr<const StoredRank> m_unpacked; ///< the latest one
    QTemporaryDir m_root;
    std::map<RankId, Rank> m_ranks;
    qint64 m_longestMs = 0; ///< of an unchanged replay
};

} // namespace stopline::replay
