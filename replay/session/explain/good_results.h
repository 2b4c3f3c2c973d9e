// Recordings have no output and no written files. Replays of a good run's ranks supply them.
#pragma once

#include "replay/explanation/good_output.h"
#include "replay/job/stored/stored_rank.h"
#include "replay/job/task_group.h"

#include <QDeadlineTimer>
#include <QTemporaryDir>

#include <map>
#include <set>

namespace stopline::replay {

struct OutputName {
    int stream = 0;    ///< 1 or 2; 0 for a file
    QString file = {}; ///< relative to the job's directory, if it lies there

    [[nodiscard]] static OutputName ofFile(const QString& path, const QString& directory);
    bool operator<(const OutputName& other) const {
        return std::tie(file, stream) < std::tie(other.file, other.stream);
    }
};

class GoodResults {
  public:
    static constexpr qint64 kMostOutputBytes = 64 << 20;

    struct Rank {
        std::map<OutputName, explain::GoodOutput> outputs;
        std::set<OutputName> continued;                     ///< files that may have had earlier contents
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

  private:
    /// Fails unless the rank ends as it did live.
    Task<> replay(RankId rank, unsigned number, QDeadlineTimer deadline);
    [[nodiscard]] QString folderOf(RankId rank, unsigned number) const;
    Task<> collect(RankId rank, unsigned number, bool isComplete);

    QString m_path;
    std::shared_ptr<const RecordingFile> m_file;
    std::shared_ptr<const StoredRank> m_unpacked; ///< the latest one
    QTemporaryDir m_root;
    std::map<RankId, Rank> m_ranks;
    qint64 m_longestMs = 0; ///< of an unchanged replay
};

} // namespace stopline::replay
