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
    int rank = -1; ///< With -1, the whole job runs.
    /// This save of a flight recorder is used, counted from 1. With 0, each rank uses its latest.
    int save = 0;
    QString program;     ///< It replaces the recorded path.
    QStringList wrapper; ///< This command goes before the program, as valgrind does.
    bool ignoreSends = false;
};

/// Describes the job to start, either by `command` or by the other fields. `command` is a launcher's own
/// command line, such as `mpirun -n 4 … ./app args`.
struct LaunchSpec {
    QStringList command;
    QString program;
    QStringList arguments;
    int ranks = 4;
    QString launcher = QStringLiteral("mpirun");
    QStringList launcherArguments;
    QString workingDirectory;                         ///< If it is empty, the debugger's directory is used.
    QVector<std::pair<QString, QString>> environment; ///< These variables extend or replace the debugger's.
    QString inputFile; ///< It becomes the launcher's standard input, unless it is empty.
    /// These trace::AlsoNoted bits select further data to record, for a replay or a comparison.
    quint32 alsoNoted = 0;
    /// Each rank keeps this much of compressed events, and then drops the oldest. 0 means 1 GiB.
    quint64 keepBytes = 0;
    /// The agents connect to this ADDRESS[:PORT]. If it is empty, the job's hosts decide it.
    QString listen{};
    /// If it is set, `command` is that of a rank, and there is no launcher.
    std::shared_ptr<const LoneRanks> alone{};
};

} // namespace stopline::replay
