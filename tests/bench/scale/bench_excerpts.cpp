// Measures the decoding on one host: 128 ranks, each with 60 s of a halo exchange at 10,000 calls per second.
#include "tests/bench/timeline/halo.h"
#include "tracelib/reader/trace_excerpter.h"

#include <cstdio>
#include <ctime>

namespace {

using namespace stopline;

double processorSeconds() {
    return double(std::clock()) / CLOCKS_PER_SEC;
}

std::string_view textOf(const std::vector<std::byte>& bytes) {
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

} // namespace

int main() {
    constexpr int kRanks = 128;
    constexpr std::uint64_t kSteps = 100'000;
    constexpr std::uint64_t kRecentEvents = 256;
    constexpr std::size_t kMostBytes = 1U << 20U;
    double following = 0;
    double cutting = 0;
    std::size_t traceBytes = 0;
    std::size_t sentBytes = 0;
    for (int rank = 0; rank < kRanks; ++rank) {
        const trace::RankImage image = bench::recording(rank, kRanks, kSteps);
        const trace::TraceExcerpter::Source source{
            .header = *reinterpret_cast<const trace::MappingHeader*>(image.header.data()),
            .staging = textOf(image.staging),
            .dictionary = textOf(image.dictionary),
            .blocksFrom = [&](std::uint64_t position) {
                return trace::CopiedBlocks{position, std::string(textOf(image.blocks).substr(position)), {}};
            }};
        trace::TraceExcerpter excerpter;
        const double begun = processorSeconds();
        excerpter.follow(source, kRecentEvents);
        const double followed = processorSeconds();
        const std::optional<trace::TraceExcerpt> excerpt =
            excerpter.excerpt(source, 0, kRecentEvents, kMostBytes);
        cutting += processorSeconds() - followed;
        following += followed - begun;
        if (!excerpt || excerpt->lastEvent != source.header.eventCount) {
            std::fputs("The excerpt lacks the last event.\n", stderr);
            return 1;
        }
        traceBytes += image.blocks.size();
        sentBytes += excerpt->start.size() + excerpt->blocks.size();
    }
    std::printf("while the job runs: %.2f s for the host, %.1f ms per rank\n", following,
                1e3 * following / kRanks);
    std::printf("at the stop: %.2f s for the host, %.1f ms per rank\n", cutting, 1e3 * cutting / kRanks);
    std::printf("per rank: %zu bytes of blocks, %zu bytes of excerpt\n", traceBytes / kRanks,
                sentBytes / kRanks);
    return 0;
}
