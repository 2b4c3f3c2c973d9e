#include "replay/session/explain/good_results.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/files/store_setup.h"
#include "replay/job/stored/alone_run.h"
#include "replay/session/explain/inquest.h"
#include "tracelib/format/control/varied_replay.h"

#include <QDir>
#include <QElapsedTimer>
#include <QScopeGuard>

#include <sys/wait.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;
namespace varied = trace::varied;

namespace {

/// Adds the contents of a replay's folder to `rank`, and removes the folder.
GoodResults::Rank readReplayFolder(GoodResults::Rank rank, const QString& folder, const QString& directory,
                                   bool isComplete) {
    std::map<OutputName, QString> copies{{{1}, folder + u"/1"_s}, {{2}, folder + u"/2"_s}};
    for (const QFileInfo& link : QDir(folder).entryInfoList({u'*' + QString::fromLatin1(varied::kPathSuffix)},
                                                            QDir::Files | QDir::System)) {
        copies[OutputName::ofFile(link.symLinkTarget(), directory)] = folder + u'/' + link.baseName();
    }
    qint64 room = GoodResults::kMostOutputBytes;
    for (const auto& [name, path] : copies) {
        QFile file(path);
        if (file.size() > room || !file.open(QIODevice::ReadOnly)) {
            continue;
        }
        room -= file.size();
        QByteArray bytes = file.readAll();
        if (name.stream == 0 && !QFileInfo(path + QLatin1StringView(varied::kWholeSuffix)).isSymLink()) {
            rank.continued.insert(name);
            // A rank that appends has left a hole. Binary data keeps the alignment of its numbers.
            const qsizetype hole =
                std::ranges::find_if(std::as_const(bytes), std::identity()) - bytes.cbegin();
            bytes.remove(0, bytes.indexOf('\0', hole) < 0 ? hole : hole - hole % qsizetype(sizeof(double)));
        }
        if (rank.variants == 0) {
            rank.outputs.emplace(name, bytes);
        } else if (rank.outputs.contains(name)) {
            rank.outputs.at(name).addVariant(bytes, isComplete);
        }
    }
    if (QFile list(folder + u'/' + QLatin1StringView(varied::kChangedWords));
        list.open(QIODevice::ReadOnly)) {
        for (varied::ChangedWord word{};
             list.read(reinterpret_cast<char*>(&word), sizeof word) == sizeof word;) {
            rank.varyingWords.emplace(word.event, word.offset);
        }
    }
    QDir(folder).removeRecursively();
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
    if (!m_root.isValid() || !QDir().mkpath(folder) ||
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
    deadline = std::min(deadline, QDeadlineTimer(kLeastPatienceMs + 4 * m_longestMs));
    const Status ended = co_await attempt(replay(rank, number, deadline));
    if (!m_unpacked) {
        co_return ended;
    }
    co_return co_await collect(rank, number, bool(ended));
}

} // namespace stopline::replay
