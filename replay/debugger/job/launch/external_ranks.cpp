#include "replay/debugger/job/launch/external_ranks.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_tree.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/debugger/job/launch/core_files.h"
#include "replay/protocol/host/foreign_ranks.h"
#include "replay/protocol/launcher_variables.h"
#include "tracelib/format/process_stat.h"

#include <QFile>
#include <QFileInfo>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// False if the environment names no rank, or one that is known already.
bool addByEnvironment(ExternalRanks& job, const QByteArray& environment, const ExternalRanks::Rank& process) {
    const std::string_view entries(environment.constData(), std::size_t(environment.size()));
    const int rank = agent::environmentNumber(entries, agent::kRankVariables);
    if (rank < 0 || !job.ranks.emplace(rank, process).second) {
        return false;
    }
    job.size = std::max({job.size, rank + 1, agent::environmentNumber(entries, agent::kSizeVariables)});
    return true;
}

debuginfo::ElfFile::Kind elfKindOf(const QString& path) {
    return debuginfo::ElfFile(QFile::encodeName(path).toStdString()).kind();
}

} // namespace

Result<ExternalRanks> findRunningRanks(const QList<qint64>& roots) {
    for (const qint64 pid : roots) {
        if (!trace::statOfProcess(pid).exists()) {
            return Error{ErrorCode::Unavailable,
                         u"There is no process %1. Give the pid of mpirun or mpiexec."_s.arg(pid)};
        }
    }
    std::map<qint64, QList<qint64>> children;
    for (const pid_t pid : process::allProcesses()) {
        children[process::parentOf(pid)] << pid;
    }
    ExternalRanks job;
    for (QList<qint64> queue = roots; !queue.isEmpty();) {
        const qint64 pid = queue.takeFirst();
        if (!agent::hasLoadedMpi(pid) ||
            !addByEnvironment(
                job, '\0' + QByteArray::fromStdString(process::environmentBlockOf(pid_t(pid))),
                {QFile::symLinkTarget(QString::fromStdString(process::programLink(pid_t(pid)))), pid, {}})) {
            queue << children[pid];
        }
    }
    if (job.ranks.empty()) {
        return Error{
            ErrorCode::Unavailable,
            u"Process %1 has no MPI ranks of yours on this host. Give the pid of mpirun, or the pids of the ranks."_s
                .arg(roots.value(0))};
    }
    return job;
}

Result<ExternalRanks> findCoreRanks(const QString& program, const QStringList& cores) {
    if (elfKindOf(program) != debuginfo::ElfFile::Kind::Program) {
        return Error{
            ErrorCode::Unavailable,
            u"%1 is not a readable program. Name the program first, then its core files."_s.arg(program)};
    }
    ExternalRanks job;
    std::vector<ExternalRanks::Rank> unnamed;
    for (const QString& path : cores) {
        QFile file(path);
        if (!file.open(QIODevice::ReadOnly)) {
            return Error{ErrorCode::Unavailable, u"Cannot read %1: %2."_s.arg(path, file.errorString())};
        }
        if (elfKindOf(path) != debuginfo::ElfFile::Kind::Core) {
            return Error{
                ErrorCode::Unavailable,
                u"%1 is not a core file. Decompress it, or get it with `coredumpctl dump`."_s.arg(path)};
        }
        const ExternalRanks::Rank rank{QFileInfo(program).absoluteFilePath(), 0,
                                       QFileInfo(path).absoluteFilePath()};
        const CorePlace place = readCorePlace(path);
        if (place.rank >= 0 && job.ranks.emplace(place.rank, rank).second) {
            job.size = std::max({job.size, place.rank + 1, place.worldSize});
        } else {
            unnamed.push_back(rank);
        }
    }
    job.numberedByOrder = !unnamed.empty();
    int free = 0;
    for (const ExternalRanks::Rank& rank : unnamed) {
        while (job.ranks.contains(free)) {
            ++free;
        }
        job.ranks.emplace(free, rank);
        job.size = std::max(job.size, free + 1);
    }
    return job;
}

} // namespace stopline::replay
