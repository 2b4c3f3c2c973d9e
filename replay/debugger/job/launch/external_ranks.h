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
        QString host = {}; ///< It is set for a rank in a Slurm step.
    };
    std::map<int, Rank> ranks;      ///< The keys are world ranks. There is at least one.
    int size = 0;                   ///< This is the size of the world, as far as it is known.
    bool numberedByOrder = false;   ///< The core files do not tell their ranks.
    QStringList srunArguments = {}; ///< These arguments start an agent on each node of a Slurm step.
};

/// The MPI processes among these processes and their descendants.
[[nodiscard]] Result<ExternalRanks> findRunningRanks(const QList<qint64>& roots);
[[nodiscard]] Result<ExternalRanks> findCoreRanks(const QString& program, const QStringList& cores);

} // namespace stopline::replay
