// Time and memory to open a recording, and to answer questions about it.
//
//   bench_open FILE...
//
// Each time is also given as a multiple of decoding the file's events without keeping them.
#include "replay/model/recording/loaded_recording.h"
#include "tests/bench/measure.h"

#include <sys/resource.h>

#include <chrono>
#include <cstdio>

namespace {

using namespace stopline;
using namespace stopline::replay;

class Stopwatch {
  public:
    explicit Stopwatch(double baseline) : m_baseline(baseline) {}

    void print(const char* what, int repetitions = 1) const {
        const double cpu = bench::since(m_cpu) / repetitions;
        const std::chrono::duration<double> wall = std::chrono::steady_clock::now() - m_wall;
        std::printf("  %-24s %8.4f s wall %8.4f s processor %7.3f x decoding\n", what,
                    wall.count() / repetitions, cpu, cpu / m_baseline);
    }

  private:
    double m_baseline;
    double m_cpu = bench::now();
    std::chrono::steady_clock::time_point m_wall = std::chrono::steady_clock::now();
};

double decodingSeconds(const std::string& path) {
    const double start = bench::now();
    RecordingFile file;
    (void)readRecordingFile(path, file); // loadRecording() reports errors
    for (const RecordedRank& rank : file.ranks) {
        trace::RankReader reader;
        while (reader.update(rank.image, 1).empty() && reader.behind()) {
            reader.discard(reader.events().size());
        }
    }
    return bench::since(start);
}

std::uint64_t readAll(const Timeline& timeline) {
    std::uint64_t total = 0;
    std::vector<AxisEvent> events(1024);
    for (std::int32_t rank = 0; rank < timeline.rankCount(); ++rank) {
        std::uint64_t next = timeline.firstEvent(RankId(rank)).value();
        while (const std::size_t count = timeline.readEvents(RankId(rank), EventIndex(next), events)) {
            next += count;
            total += count;
        }
    }
    return total;
}

bool measure(const char* path) {
    std::printf("%s\n", path);
    const double baseline = decodingSeconds(path);
    Stopwatch watch(baseline);
    const LoadObserver observer{[&](std::unique_ptr<Recording> /*start*/) { watch.print("preview"); },
                                [](int) {}, nullptr};
    LoadedRecording loaded;
    const QString error =
        loadRecording(QString::fromLocal8Bit(path), loaded, nullptr, 0, Tallied::No, &observer);
    if (!error.isEmpty()) {
        std::printf("%s\n", qPrintable(error));
        return false;
    }
    watch.print("indexed");
    const Timeline& timeline = loaded.recording->timeline();

    watch = Stopwatch(baseline);
    const auto events = static_cast<double>(readAll(timeline));
    watch.print("reading all events");

    constexpr std::uint32_t kPoints = 10;
    watch = Stopwatch(baseline);
    for (std::uint32_t i = 0; i < kPoints; ++i) {
        (void)timeline.pastFrontier(
            {{RankId(0), CallIndex(timeline.callCount(RankId(0)) / kPoints * i)}, false});
    }
    watch.print("one past frontier", kPoints);

    if (timeline.usesAnySource()) {
        watch = Stopwatch(baseline);
        while (!loaded.recording->findRaces(50'000)) {
        }
        watch.print("races");
    }
    rusage usage{};
    getrusage(RUSAGE_SELF, &usage);
    std::printf(
        "  %.1f million events; bytes per event: timeline %.2f, races %.2f; peak of the process %ld MiB\n",
        events / 1e6, static_cast<double>(timeline.memoryBytes()) / events,
        static_cast<double>(loaded.recording->races().memoryBytes()) / events, usage.ru_maxrss / 1024);
    return true;
}

} // namespace

int main(int argc, char** argv) {
    if (argc < 2) {
        std::puts("usage: bench_open FILE...");
        return 2;
    }
    return std::all_of(argv + 1, argv + argc, measure) ? 0 : 1;
}
