#include "replay/job/stored_rank.h"

#include "gdbmi/native/native_text.h"
#include "replay/recording/file_bytes.h"

#include <QCoreApplication>
#include <QDir>

namespace stopline::replay {

using namespace Qt::StringLiterals;

QString descriptorPath(const QTemporaryFile& file) {
    return u"/proc/%1/fd/%2"_s.arg(QCoreApplication::applicationPid()).arg(file.handle());
}

std::shared_ptr<const StoredRank> StoredRank::unpack(const QString& path, const RecordingFile& file,
                                                     const AloneOptions& options, QString& error) {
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
    const auto stored = std::make_shared<StoredRank>();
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
    error = error.isEmpty() ? stored->unpackStreams(path, log) : error;
    return error.isEmpty() ? stored : nullptr;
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
    m_launch.command = m_options.wrapper + m_launch.command;
    const QString directory = fromNative(rank.directory);
    m_launch.workingDirectory = QDir(directory).exists() ? directory : QDir::currentPath();
    m_launch.alsoNoted = file.noted;
    m_launch.environment = {{u"PMIX_RANK"_s, QString::number(m_options.rank)},
                            {u"STOPLINE_SIZE"_s, QString::number(rank.jobSize)}};
    if (!rank.threads.empty()) {
        m_launch.environment.append({u"OMP_NUM_THREADS"_s, QString::fromStdString(rank.threads)});
    }
    // Under a tool or an interpreter, the agent tells the MPI by the launcher's variables.
    for (const CodeModule& module : rank.modules) {
        if (module.path.ends_with("/libstopline-mpi-mpich.so")) {
            m_launch.environment.append({u"PMI_RANK"_s, QString::number(m_options.rank)});
        } else if (module.path.ends_with("/libstopline-mpi-openmpi5.so")) {
            m_launch.environment.append({u"OMPI_VERSION"_s, u"5"_s});
        }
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
        QTemporaryFile& out = m_streams.at(stream);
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

LaunchSpec StoredRank::launch() const {
    LaunchSpec spec = m_launch;
    spec.alone = shared_from_this();
    return spec;
}

void StoredRank::configure(agent::RankConfig& config) const {
    config.gate = config.record ? trace::Gate::None : trace::Gate::Constructor;
    config.order.clear();
    config.values = m_values; // for an interpreter's start-up, before the data log begins
    config.alsoNoted = m_launch.alsoNoted;
    config.data.use = agent::DataUse::Alone;
    config.data.calls = m_calls;
    config.data.ignoreSends = m_options.ignoreSends;
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        config.data.streams[stream] = descriptorPath(m_streams.at(stream));
    }
}

} // namespace stopline::replay
