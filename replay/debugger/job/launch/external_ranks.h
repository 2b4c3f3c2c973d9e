// Finds the ranks of a job that Stopline did not start.
#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QStringList>

#include <map>

namespace stopline::replay {

struct ExternalRanks {
    struct Rank {
        QString program;
        qint64 pid = 0;
        QString core;
        QString host = {}; ///< of a rank in a Slurm step
    };
    std::map<int, Rank> ranks;      ///< by world rank; not empty
    int size = 0;                   ///< of the world, as far as it is known
    bool numberedByOrder = false;   ///< the core files do not tell their ranks
    QStringList srunArguments = {}; ///< that start an agent on each node of a Slurm step
};

/// The MPI processes among these processes and their descendants.
[[nodiscard]] Result<ExternalRanks> findRunningRanks(const QList<qint64>& roots);
[[nodiscard]] Result<ExternalRanks> findCoreRanks(const QString& program, const QStringList& cores);

} // namespace stopline::replay
