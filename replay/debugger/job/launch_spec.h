#pragma once

#include <QString>
#include <QStringList>
#include <QVector>

#include <memory>
#include <utility>

namespace stopline::replay {

class LoneRanks;

/// Which rank of a recording runs alone, and how.
struct AloneOptions {
    int rank = -1;       ///< -1: the whole job runs
    int save = 0;        ///< of a flight recorder, from 1; 0: the latest one of each rank
    QString program;     ///< replaces the recorded path
    QStringList wrapper; ///< goes before the program, such as valgrind
    bool ignoreSends = false;
};

/// What to start. Either `command` (a launcher's own command line, `mpirun -n 4 … ./app args`), or the other
/// fields.
struct LaunchSpec {
    QStringList command;
    QString program;
    QStringList arguments;
    int ranks = 4;
    QString launcher = QStringLiteral("mpirun");
    QStringList launcherArguments;
    QString workingDirectory;                         ///< empty: the window's
    QVector<std::pair<QString, QString>> environment; ///< added to, or replacing, the window's
    QString inputFile;                                ///< given to the launcher's stdin; empty: none
    quint32 alsoNoted = 0; ///< trace::AlsoNoted bits: what is recorded besides, to be given back or compared
    quint64 keepBytes = 0; ///< of compressed events, by each rank, after which the oldest go; 0: 1 GiB
    QString listen{};      ///< ADDRESS[:PORT] for the agents; empty: chosen by the hosts of the job
    std::shared_ptr<const LoneRanks> alone{}; ///< if set, `command` is a rank's, and there is no launcher
};

} // namespace stopline::replay
