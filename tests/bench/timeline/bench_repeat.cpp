// Makes a long recording from a short one, as input for bench_open.
//
//   bench_repeat FILE TIMES OUTPUT
//
// Each rank repeats its calls between MPI_Init and MPI_Finalize, with the recorded times.
#include "tests/bench/timeline/halo.h"

#include "replay/model/recording/recording_reader.h"
#include "replay/model/recording/recording_writer.h"

#include <cstdio>

namespace {

using namespace stopline;
using namespace stopline::replay;

void repeatEvents(const trace::RankReader& reader, long times, TimeNs period, trace::Recorder& recorder) {
    constexpr std::size_t kCall = 2; // events
    const auto& events = reader.events();
    recorder.header().originNs = reader.originNs();
    for (long round = 0; round < times; ++round) {
        for (std::size_t i = round == 0 ? 0 : kCall; i + (round + 1 == times ? 0 : kCall) < events.size();
             ++i) {
            recorder.append(trace::viewOf(reader.details(events[i].details)),
                            events[i].execution + round * period, events[i].pollFailures);
        }
    }
}

std::string repeatFile(const char* input, long times, const char* output) {
    RecordingFile file;
    RecordingWriter writer;
    std::string error = readRecordingFile(input, file);
    error = error.empty() ? writer.open(output) : error;
    if (!error.empty()) {
        return error;
    }
    bool written = true;
    for (std::int32_t rank = 0; rank < file.rankCount(); ++rank) {
        const trace::RankImage& original = file.ranks[static_cast<std::size_t>(rank)].image;
        trace::RankReader reader;
        if (error = reader.update(original); !error.empty()) {
            return error;
        }
        trace::RankImage image = bench::recordWith(file.rankCount(), [&](trace::Recorder& recorder) {
            repeatEvents(reader, times, file.took, recorder);
        });
        image.comms = original.comms;
        image.stops = original.stops;
        written = written && writer.addImage(rank, image, true) &&
                  writer.add(ChunkType::Exit, rank, encodeFileFields({{"status", "0"}}));
    }
    return written && writer.add(ChunkType::End, -1, "") ? writer.finish() : "the output cannot be written";
}

} // namespace

int main(int argc, char** argv) {
    const long times = argc == 4 ? std::strtol(argv[2], nullptr, 10) : 0;
    const std::string error =
        times < 1 ? "usage: bench_repeat FILE TIMES OUTPUT" : repeatFile(argv[1], times, argv[3]);
    if (!error.empty()) {
        std::puts(error.c_str());
    }
    return error.empty() ? 0 : 1;
}
