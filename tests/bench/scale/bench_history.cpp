// Writes the index and the counts of a simulated long history, with 128 ranks on a host, and times
// `stopline info` on it: bench_history STOPLINE RANKS FILE. The images and the logs have no data.
#include "replay/debugger/job/history/history_store.h"
#include "replay/model/recording/recording_writer.h"
#include "replay/protocol/history/history_records.h"
#include "replay/protocol/history/incoming_counts.h"
#include "replay/protocol/positional.h"

#include <QDir>
#include <QElapsedTimer>
#include <QProcess>

#include <cstdio>

namespace {

using namespace stopline;
using history::FileKind;
using history::RecordKind;

constexpr int kRanksOfHost = 128;
constexpr int kSimulatedSets = 3;
constexpr std::int64_t kStartedMs = 1'000'000;

bool writeRanks(int ranks, const char* path) {
    using replay::ChunkType;
    replay::RecordingWriter writer;
    const std::string job =
        replay::encodeFileFields({{"ranks", std::to_string(ranks)}, {"started", std::to_string(kStartedMs)}});
    bool ok = writer.open(path).empty() && writer.add(ChunkType::Job, -1, job);
    for (int rank = 0; ok && rank < ranks; ++rank) {
        ok = writer.add(ChunkType::Rank, rank, {});
    }
    return ok && writer.add(ChunkType::End, -1, {}) && writer.finish().empty();
}

/// What the ranks write for a set. Each has sent to the neighbours of a three-dimensional block.
void writeRecordsOfRanks(const history::HistoryFolder& folder, std::uint64_t set, int ranks) {
    constexpr int kNeighbours = 26;
    for (int rank = 0; rank < ranks; ++rank) {
        history::SentCounts counts;
        for (int i = 1; i <= kNeighbours; ++i) {
            counts.push_back(
                {.receiver = std::uint32_t((rank + i) % ranks), .count = 1000 * std::int64_t(set)});
        }
        history::SetFile file{
            .set = set, .host = std::uint64_t(rank / kRanksOfHost), .kind = FileKind::Counts};
        folder.append(file, RecordKind::Counts, rank, positional::encode(counts), false);
        for (const FileKind kind : {FileKind::Images, FileKind::States, FileKind::Log}) {
            file.kind = kind;
            std::ignore = folder.openToAppend(file);
        }
    }
}

} // namespace

int main(int argc, char** argv) try {
    const int ranks = argc == 4 ? QByteArray(argv[2]).toInt() : 0;
    replay::HistoryStore store;
    if (ranks < 1 || !writeRanks(ranks, argv[3]) ||
        !store.create(QString::fromLocal8Bit(argv[3]), kStartedMs, UINT32_MAX).isEmpty()) {
        std::fputs("usage: bench_history STOPLINE RANKS FILE, where FILE is new and can be written\n",
                   stderr);
        return 2;
    }
    for (int rank = 0; rank < ranks; ++rank) {
        store.addRank(rank, QString::number(rank / kRanksOfHost));
    }
    QElapsedTimer clock;
    qint64 centralNs = 0;
    bool isRouted = true;
    for (int i = 1; i <= kSimulatedSets; ++i) {
        const std::uint64_t set = store.beginSet();
        writeRecordsOfRanks(store.stored().folder, set, ranks);
        clock.start();
        isRouted = store.routeCounts(set).isEmpty() && isRouted;
        store.completeSet(set, i);
        store.save();
        centralNs += clock.nsecsElapsed();
    }
    clock.start();
    const auto incoming = history::readIncomingCounts(store.stored().folder, kSimulatedSets, 0, 0);
    const double readingMs = double(clock.nsecsElapsed()) / 1e6;
    clock.start();

    QProcess info;
    info.start(QString::fromLocal8Bit(argv[1]), {QStringLiteral("info"), QString::fromLocal8Bit(argv[3])});
    const bool listsSets = info.waitForFinished() && info.readAllStandardOutput().contains("Set 3 at");
    const QDir folder(QString::fromStdString(store.stored().folder.path));
    std::printf("%d simulated ranks: %d files per set; the recorder takes %.1f ms per set; a rank reads its "
                "counts in %.2f ms; info takes %lld ms\n",
                ranks, int(folder.entryList({QStringLiteral("set1-*")}).size()),
                double(centralNs) / kSimulatedSets / 1e6, readingMs, clock.elapsed());
    return isRouted && incoming && listsSets ? 0 : 1;
} catch (const std::exception& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return 1;
}
