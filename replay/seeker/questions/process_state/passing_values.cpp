#include "replay/seeker/questions/process_state/passing_values.h"

#include <random>

namespace stopline::verify {

// When a random word gets its live value, the words that its thread has written earlier have theirs too.
// So each match halves that thread's words, on average.
bool excusePassingValues(seek::Probe& probe, const PausedRegion& region, MemoryDifferences& differences,
                         unsigned seed) {
    constexpr int kMostMisses = 256; // a word with fewer writes leads to the place sooner
    std::mt19937_64 random(seed);
    const std::uint64_t before = differences.words();
    while (differences.words() != 0) {
        const seek::Cell cell = differences.liveCell(random() % differences.words());
        const auto value = [&] { return probe.memory().read(cell.address, cell.bytes.size()); };
        if (value().empty()) { // it stands for a register
            return false;
        }
        seek::Walk walk(probe, seek::Position::on(region.start), region.end,
                        {{},
                         {{seek::Trigger::Kind::Write, cell.address - cell.address % cell.bytes.size(),
                           cell.bytes.size()}}});
        for (int misses = 0; misses < kMostMisses && value() != cell.bytes; ++misses) {
            if (!walk.next()) {
                return differences.words() < before;
            }
        }
        differences.excuseEqual(probe.memory());
    }
    return false;
}

} // namespace stopline::verify
