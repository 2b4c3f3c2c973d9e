#include "replay/debugger/job/stored/stored_rank.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/descriptors.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/stored/recorded_build.h"
#include "replay/debugger/job/stored/second_replay.h"
#include "replay/debugger/launcher/launcher.h"
#include "replay/model/recording/file_bytes.h"
#include "tracelib/format/control/second_replay.h"

#include <QCoreApplication>
#include <QDir>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Programs and wrapper scripts read their place from these. Under a tool or an interpreter, the agent also
/// tells the MPI by them.
QVector<std::pair<QString, QString>> launcherVariables(const RecordingFile& file, const RecordedRank& rank) {
    const auto uses = [&rank](std::string_view name) {
        return std::ranges::any_of(rank.modules,
                                   [name](const CodeModule& one) { return one.path.ends_with(name); });
    };
    int localRank = 0;
    int localSize = 0;
    for (const RecordedRank& other : file.ranks) {
        if (other.job == rank.job && other.host == rank.host) {
            localRank += other.rank < rank.rank ? 1 : 0;
            ++localSize;
        }
    }
    QVector<std::pair<QString, QString>> variables;
    const auto set = [&variables](const QString& name, int value) {
        variables.append({name, QString::number(value)});
    };
    const bool mpich = uses("/libstopline-mpi-mpich.so");
    if (mpich) {
        set(u"PMI_RANK"_s, rank.rank);
        set(u"PMI_SIZE"_s, rank.jobSize);
    } else if (uses("/libstopline-mpi-openmpi5.so")) {
        set(u"OMPI_VERSION"_s, 5);
    }
    if (agent::kindFromName(recordedCommand(file).value(0)) == agent::LauncherKind::Srun) {
        set(u"SLURM_PROCID"_s, rank.rank);
        set(u"SLURM_NTASKS"_s, rank.jobSize);
        set(u"SLURM_LOCALID"_s, localRank);
    } else if (mpich) {
        set(u"MPI_LOCALRANKID"_s, localRank);
        set(u"MPI_LOCALNRANKS"_s, localSize);
    } else {
        set(u"OMPI_COMM_WORLD_RANK"_s, rank.rank);
        set(u"OMPI_COMM_WORLD_SIZE"_s, rank.jobSize);
        set(u"OMPI_COMM_WORLD_LOCAL_RANK"_s, localRank);
        set(u"OMPI_COMM_WORLD_LOCAL_SIZE"_s, localSize);
    }
    return variables;
}

} // namespace

QString descriptorPath(const QTemporaryFile& file) {
    return QString::fromStdString(
        process::descriptorLink(pid_t(QCoreApplication::applicationPid()), file.handle()));
}

std::shared_ptr<const StoredRank> StoredRank::unpack(const QString& path, const RecordingFile& file,
                                                     const AloneOptions& options, QString& error) {
    error.clear();
    if (options.rank >= file.rankCount()) {
        error = u"%1 has no rank %2; its ranks are 0 to %3."_s.arg(path)
                    .arg(options.rank)
                    .arg(file.rankCount() - 1);
        return nullptr;
    }
    const RecordedRank& rank = file.ranks[std::size_t(options.rank)];
    const StoredDataLog& log = rank.data;
    const QString subject = u"The data log of rank %1 in %2"_s.arg(options.rank).arg(path);
    if (log.version == 0) {
        error =
            u"%1 has no data log of rank %2. Record with --data=all, or add the log with `stopline replay %1 --data=all -o FILE`."_s
                .arg(path)
                .arg(options.rank);
    } else if (log.version < 1 || log.version > trace::kDataLogVersion) {
        error = u"%1 has version %2; this Stopline reads version %3."_s.arg(subject)
                    .arg(log.version)
                    .arg(trace::kDataLogVersion);
    } else if (log.calls == 0 && log.damaged) {
        error = u"%1 is damaged."_s.arg(subject);
    } else if (rank.job != kFirstJob) {
        error = u"A spawned process cannot run alone."_s;
    }
    const auto stored = std::make_shared<StoredRank>(path, file);
    stored->m_options = options;
    stored->m_calls = log.calls;
    stored->m_values = QByteArray::fromStdString(rank.values);
    if (log.damaged) {
        stored->m_warning = u"%1 is damaged. Only the part before the damage is replayed."_s.arg(subject);
    } else if (log.limit != trace::DataLimit::None) {
        stored->m_warning =
            u"%1 ends early, because the rank %2."_s.arg(subject, agent::RewindState().explain(log.limit));
    }
    error = error.isEmpty() ? stored->prepareLaunch(file, rank) : error;
    if (QStringList notes; error.isEmpty() && options.program.isEmpty()) {
        stored->m_kept = KeptProgram::unpack(path, file, notes);
        error = useRecordedBuild(stored->m_launch, rank, stored->m_kept.get());
    }
    error = error.isEmpty() ? stored->unpackStreams(path, log) : error;
    if (!error.isEmpty()) {
        return nullptr;
    }
    if (!options.ignoreSends) {
        stored->offerSecondReplay(path, file);
    }
    stored->m_launch.command = options.wrapper + stored->m_launch.command;
    return stored;
}

void StoredRank::offerSecondReplay(const QString& path, const RecordingFile& file) {
    const auto second = std::make_shared<StoredRank>(*this);
    second->m_isSecond = true;
    m_second = std::make_shared<SecondReplay>(second, path, file);
}

QString StoredRank::differenceText(RankId rank, const agent::ReplayStatus& status) {
    return u"Rank %1 may differ from the recorded run since event %2: it %3."_s.arg(rank.value())
        .arg(status.differsSince)
        .arg(status.difference);
}

QString StoredRank::prepareLaunch(const RecordingFile& file, const RecordedRank& rank) {
    if (rank.command.empty()) {
        return u"The recording does not have the command line of rank %1."_s.arg(m_options.rank);
    }
    for (const std::string& word : rank.command) {
        m_launch.command << fromNative(word);
    }
    if (!m_options.program.isEmpty()) {
        m_launch.command.first() = m_options.program;
    }
    const QString directory = fromNative(rank.directory);
    m_launch.workingDirectory = QDir(directory).exists() ? directory : QDir::currentPath();
    m_launch.alsoNoted = file.noted;
    m_launch.environment = recordedVariables(file) + launcherVariables(file, rank);
    m_launch.environment.append({u"PMIX_RANK"_s, QString::number(m_options.rank)});
    m_launch.environment.append({u"STOPLINE_SIZE"_s, QString::number(rank.jobSize)});
    if (!rank.threads.empty()) {
        m_launch.environment.append({u"OMP_NUM_THREADS"_s, QString::fromStdString(rank.threads)});
    }
    if (m_options.rank != 0) {
        m_launch.inputFile = u"/dev/null"_s; // launchers give the input to rank 0
    }
    return {};
}

QString StoredRank::unpackStreams(const QString& path, const StoredDataLog& log) {
    DiskBytes source;
    if (const std::string error = source.open(QFile::encodeName(path).toStdString()); !error.empty()) {
        return u"%1: %2."_s.arg(path, QString::fromStdString(error));
    }
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        QTemporaryFile& out = m_streams->at(stream);
        bool written = out.open();
        for (const BlockPiece& piece : log.pieces.at(stream)) {
            std::string raw;
            const std::string_view stored = source.at(piece.at, piece.storedBytes);
            if (!unpackChunk(piece.codec, piece.rawBytes, stored, raw)) {
                return u"%1 changed while it was read."_s.arg(path);
            }
            const std::string_view bytes = piece.codec == std::uint32_t(ChunkCodec::Stored) ? stored : raw;
            written = written && out.write(bytes.data(), qint64(bytes.size())) == std::ssize(bytes);
        }
        if (!written || !out.flush()) {
            return u"The data log cannot be unpacked in %1: %2. Set TMPDIR to another directory."_s.arg(
                QDir::tempPath(), out.errorString());
        }
    }
    return {};
}

LaunchSpec StoredRank::buildLaunch(RankId) const {
    LaunchSpec spec = m_launch;
    spec.alone = shared_from_this();
    if (m_second) {
        spec.environment.append({QString::fromLatin1(trace::kSecondReplayVariable), m_second->address()});
    }
    return spec;
}

void StoredRank::configureRank(RankId, agent::RankConfig& config) const {
    config.gate = config.record ? trace::Gate::None : trace::Gate::Constructor;
    config.order.clear();
    config.randomizeAddresses = m_isSecond;
    config.values = m_values; // for an interpreter's start-up, before the data log begins
    config.alsoNoted = m_launch.alsoNoted;
    config.data.use = agent::DataUse::Alone;
    config.data.calls = m_calls;
    config.data.ignoreSends = m_options.ignoreSends;
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        config.data.streams[stream] = descriptorPath(m_streams->at(stream));
    }
}

} // namespace stopline::replay
