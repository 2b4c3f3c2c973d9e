#include "replay/analyses/explain/comparison/good_results.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/analyses/explain/results/output_files.h"
#include "replay/debugger/files/store_setup.h"
#include "replay/debugger/job/stored/alone_run.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "tracelib/format/control/mpi_file_copy.h"
#include "tracelib/format/control/varied_replay.h"

#include <QDir>
#include <QElapsedTimer>
#include <QScopeGuard>

#include <array>
#include <sys/wait.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;
namespace varied = trace::varied;

namespace {

void addFileCopy(GoodResults::Rank& rank, const QString& name, const QString& path, bool isComplete) {
    const auto has = [&path](const char* suffix) {
        return QFileInfo(path + QLatin1StringView(suffix)).isSymLink();
    };
    const auto known = rank.files.find(name);
    if (rank.variants == 0) {
        // Two spellings of a name give two copies, whose order is unknown.
        rank.files[name] = {known == rank.files.end() ? path : QString(), has(varied::kWholeSuffix),
                            has(varied::kOverlaySuffix)};
    } else if (known != rank.files.end() && !explain::haveEqualBytes(path, known->second.path)) {
        known->second.variants[rank.variants] = {{path}, isComplete};
    } else {
        QFile::remove(path);
    }
}

/// Adds the contents of a replay's folder to `rank`. The copies of files stay there.
GoodResults::Rank readReplayFolder(GoodResults::Rank rank, const QString& folder, const QString& directory,
                                   bool isComplete) {
    for (const QFileInfo& link : QDir(folder).entryInfoList({u'*' + QString::fromLatin1(varied::kPathSuffix)},
                                                            QDir::Files | QDir::System)) {
        if (const QString path = folder + u'/' + link.baseName(); QFileInfo::exists(path)) {
            addFileCopy(rank, OutputName::ofFile(link.symLinkTarget(), directory).file, path, isComplete);
        }
    }
    for (const int stream : {1, 2}) {
        QFile file(folder + u'/' + QString::number(stream));
        const bool isRead = file.size() <= GoodResults::kMostOutputBytes && file.open(QIODevice::ReadOnly);
        if (isRead && rank.variants == 0) {
            rank.streams.emplace(stream, file.readAll());
        } else if (isRead && rank.streams.contains(stream)) {
            rank.streams.at(stream).addVariant(file.readAll(), isComplete);
        }
        file.remove();
    }
    if (QFile list(folder + u'/' + QLatin1StringView(varied::kChangedWords));
        list.open(QIODevice::ReadOnly)) {
        for (varied::ChangedWord word{};
             list.read(reinterpret_cast<char*>(&word), sizeof word) == sizeof word;) {
            rank.varyingWords.emplace(word.event, word.offset);
        }
    }
    return rank;
}

} // namespace

OutputName OutputName::ofFile(const QString& path, const QString& directory) {
    const QString clean = QDir::cleanPath(path);
    return {0, clean.startsWith(directory + u'/') ? clean.mid(directory.size() + 1) : clean};
}

Task<> GoodResults::open(QString recording) {
    m_path = recording;
    const auto file = std::make_shared<RecordingFile>();
    const std::function<std::string()> read = [file, recording] {
        return readRecordingFile(toNative(recording), *file, BlocksIn::File);
    };
    const std::string error = co_await Inquest::inBackground(read);
    m_file = file;
    co_return error.empty() ? Status(Unit{})
                            : failure(u"%1 cannot be opened: %2"_s.arg(recording, fromNative(error)));
}

std::map<QString, QVector<RankId>> GoodResults::writersByFile() const {
    std::map<QString, QVector<RankId>> writers;
    for (const auto& [rank, results] : m_ranks) {
        for (const auto& [name, copy] : results.files) {
            writers[name] << rank;
        }
    }
    return writers;
}

explain::GoodFile GoodResults::goodFile(const QString& name, const QVector<RankId>& writers) const {
    using enum data_files::Extent;
    QStringList parts;
    bool isWhole = false;
    bool isOverlay = writers.size() > 1;
    for (const RankId writer : writers) {
        const Copy& copy = m_ranks.at(writer).files.at(name);
        parts << copy.path;
        isWhole = isWhole || copy.isWhole;
        isOverlay = isOverlay || copy.isOverlay;
    }
    std::map<unsigned, explain::GoodFile::Version> versions{{0, {parts}}};
    for (qsizetype i = 0; i < writers.size(); ++i) {
        for (const auto& [number, own] : m_ranks.at(writers[i]).files.at(name).variants) {
            explain::GoodFile::Version& joint = versions.try_emplace(number, versions.at(0)).first->second;
            joint.parts[i] = own.parts.first();
            joint.isComplete = joint.isComplete && own.isComplete;
        }
    }
    const data_files::Extent ofOverlay = isWhole ? Created : Updated;
    const data_files::Extent ofCopy = isWhole ? Whole : Appended;
    explain::GoodFile file{{}, isOverlay ? ofOverlay : ofCopy};
    std::ranges::transform(versions, std::back_inserter(file.versions),
                           [](const auto& one) { return one.second; });
    return file;
}

QString GoodResults::folderOf(RankId rank, unsigned number) const {
    return m_root.filePath(u"%1/%2"_s.arg(rank.value()).arg(number, 2, 10, QChar(u'0')));
}

Task<> GoodResults::replay(RankId rank, unsigned number, QDeadlineTimer deadline) {
    if (!m_unpacked || m_unpacked->rank() != rank) {
        using Unpacked = std::pair<std::shared_ptr<const StoredRank>, QString>;
        const std::function<Unpacked()> unpack = [path = m_path, file = m_file, rank] {
            AloneOptions options;
            options.rank = rank.value();
            options.ignoreSends = true;
            Unpacked result;
            result.first = StoredRank::unpack(path, *file, options, result.second);
            return result;
        };
        const Unpacked unpacked = co_await Inquest::inBackground(unpack);
        if (m_unpacked = unpacked.first; !m_unpacked) {
            co_return failure(unpacked.second);
        }
    }
    const QObject requester;
    Future<bool> answer;
    m_unpacked->consent().request(m_unpacked->launchLine(), requester, answer.handler());
    const bool mayRun = co_await answer;
    if (!mayRun) {
        co_return failure(u"running its command was declined"_s);
    }
    const QString folder = folderOf(rank, number);
    if (!m_root.isValid() || !QDir(folder).removeRecursively() || !QDir().mkpath(folder) ||
        !QDir(folder).mkpath(QString::fromLatin1(varied::kMessages))) {
        co_return failure(
            u"no folder can be made in %1; set TMPDIR to another directory"_s.arg(QDir::tempPath()));
    }
    const CreatedStore store = createReplayStore(m_unpacked->launch().workingDirectory, m_path,
                                                 QByteArray::fromStdString(m_file->fileJournal));
    if (!store.lease || !store.problem.isEmpty()) {
        co_return failure(
            u"a replay could change your files without a file store. %1"_s.arg(store.problem).trimmed());
    }
    std::optional<int> code;
    QString said = u"its replay has another exit code"_s;
    AloneRun run(m_unpacked, replayLayerSettings(store.lease.get()));
    const auto end = qScopeGuard([&run] { run.killAndWait(); });
    run.setHidden({{QString::fromLatin1(varied::kFolderVariable), folder}});
    run.setOutputFiles(folder + u"/1"_s, folder + u"/2"_s);
    QObject::connect(&run, &AloneRun::said, [&said](const QString& text) { said = text; });
    QObject::connect(&run, &AloneRun::finished, [&code](int exitCode) { code = exitCode; });
    if (const QString error = run.start(QByteArray::fromStdString(m_file->input)); !error.isEmpty()) {
        co_return failure(error);
    }
    const Inquest::Condition isOver = [&] { return code || deadline.hasExpired(); };
    co_await Inquest::until(isOver);
    if (number == 0 && run.mayDiffer() && m_departure.isEmpty()) {
        m_departure = rankSentence(rank, run.difference().toStdString());
    }
    const int status = m_file->ranks.at(std::size_t(rank.value())).waitStatus;
    co_return code == WEXITSTATUS(status)
        ? Status(Unit{})
        : failure(code ? said : u"its part of the time budget is used up"_s);
}

Task<> GoodResults::collect(RankId rank, unsigned number, bool isComplete) {
    Rank known = number == 0 ? Rank() : m_ranks.at(rank);
    known.variants = number;
    known.hasLeftLog = known.hasLeftLog || !isComplete;
    const std::function<Rank()> read = std::bind_front(readReplayFolder, known, folderOf(rank, number),
                                                       m_unpacked->launch().workingDirectory, isComplete);
    known = co_await Inquest::inBackground(read);
    m_ranks[rank] = known;
    co_return Unit{};
}

Task<> GoodResults::load(RankId rank, QDeadlineTimer deadline) {
    if (m_ranks.contains(rank)) {
        co_return Unit{};
    }
    QElapsedTimer time;
    time.start();
    co_await replay(rank, 0, deadline);
    m_longestMs = std::max(m_longestMs, time.elapsed());
    co_return co_await collect(rank, 0, true);
}

Task<> GoodResults::vary(RankId rank, QDeadlineTimer deadline) {
    constexpr qint64 kLeastPatienceMs = 5000; // a change can lead into an endless loop
    const unsigned number = m_ranks.at(rank).variants + 1;
    const std::array attempts{number, number + varied::kWithLoggedMessages};
    for (const unsigned each : attempts) {
        const QDeadlineTimer patience =
            std::min(deadline, QDeadlineTimer(kLeastPatienceMs + 4 * m_longestMs));
        const Status ended = co_await attempt(replay(rank, each, patience));
        if (!m_unpacked) {
            co_return ended;
        }
        co_await collect(rank, each, bool(ended));
        m_ranks.at(rank).variants = number;
        if (ended || patience.hasExpired()) {
            break;
        }
    }
    co_return Unit{};
}

} // namespace stopline::replay
