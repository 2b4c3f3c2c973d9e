// Memory and time per call for programs whose tags and sizes change in every step.
// Usage: bench_varying [steps], by default one million.
#include "tests/bench/timeline/varying.h"

#include <cstdio>
#include <ctime>

int main(int argc, char** argv) {
    using namespace stopline;
    using enum bench::Varying;
    const std::uint64_t steps = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 1'000'000;
    for (const auto& [program, name] :
         {std::pair(Repeating, "repeating"), std::pair(Halo, "halo"), std::pair(NewTags, "new tags"),
          std::pair(RandomTags, "random tags"), std::pair(Probed, "probed")}) {
        const bench::ImagePair images = bench::varyingImages(program, steps);
        replay::Recording recording(2);
        const std::clock_t started = std::clock();
        if (!bench::takeInTurns(recording, images)) {
            return 1;
        }
        const double seconds = double(std::clock() - started) / CLOCKS_PER_SEC;
        const double calls = 2.0 * recording.timeline().callCount(RankId(0));
        recording.buildIndex(nullptr);
        std::printf("%-12s %5.1f million calls  %5.1f bytes and %4.0f ns per call\n", name, calls / 1e6,
                    double(recording.timeline().memoryBytes()) / calls, seconds * 1e9 / calls);
    }
    return 0;
}
