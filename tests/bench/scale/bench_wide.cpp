// Opens a simulated recording of many ranks and searches it for a deadlock: bench_wide RANKS FILE.
// After ten reductions the last rank waits for a message, and the others for that rank.
#include "tests/bench/timeline/halo.h" // before Qt, whose macros clash with it

#include "replay/model/recording/loaded_recording.h"
#include "replay/model/recording/recording_writer.h"
#include "replay/model/timeline/waits/deadlock_search.h"

#include <cstdio>
#include <sys/resource.h>

namespace {

using namespace stopline;

trace::RankImage hangingRank(int ranks, bool receives) {
    constexpr int kReductions = 10;
    const std::vector<trace::EventDetails> halo = bench::iteration(1, ranks);
    std::vector<trace::EventDetails> events;
    for (int i = 0; i < kReductions; ++i) {
        events.insert(events.end(), halo.end() - 2, halo.end());
    }
    events.push_back(receives ? halo.front() : events.front());
    events.back().function = receives ? trace::FunctionId::Recv : trace::FunctionId::Allreduce;
    return bench::recording(events, 0, ranks, 1);
}

bool writeHang(int ranks, const char* path) {
    using replay::ChunkType;
    const trace::RankImage images[] = {hangingRank(ranks, false), hangingRank(ranks, true)};
    replay::RecordingWriter writer;
    bool ok = writer.open(path).empty() &&
              writer.add(ChunkType::Job, -1, replay::encodeFileFields({{"ranks", std::to_string(ranks)}}));
    for (int rank = 0; ok && rank < ranks; ++rank) {
        ok = writer.add(ChunkType::Rank, rank, {}) &&
             writer.addImage(rank, images[rank + 1 == ranks ? 1 : 0], true);
    }
    return ok && writer.add(ChunkType::End, -1, {}) && writer.finish().empty();
}

} // namespace

int main(int argc, char** argv) {
    const int ranks = argc == 3 ? QByteArray(argv[1]).toInt() : 0;
    if (ranks < 2 || !writeHang(ranks, argv[2])) {
        std::fputs("usage: bench_wide RANKS FILE, where FILE can be written\n", stderr);
        return 2;
    }
    double start = bench::now();
    replay::LoadedRecording loaded;
    if (const QString error = loadRecording(QString::fromLocal8Bit(argv[2]), loaded); !error.isEmpty()) {
        std::fprintf(stderr, "%s\n", qPrintable(error));
        return 1;
    }
    const double opening = bench::since(start);
    start = bench::now();
    const replay::DeadlockSearch search(loaded.recording->timeline(),
                                        {std::vector(std::size_t(ranks), replay::RankActivity::Stuck)});
    int blocked = 0;
    for (int rank = 0; rank < ranks; ++rank) {
        blocked += search.blocked(RankId(rank)) ? 1 : 0;
    }
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    std::printf("%d simulated ranks, %d blocked: opening %.2f s of CPU, deadlock search %.2f s; %ld MB\n",
                ranks, blocked, opening, bench::since(start), usage.ru_maxrss / 1024);
    return blocked == ranks ? 0 : 1;
}
