#include "replay/analyses/comparison/restart/restart_inputs.h"

#include "replay/analyses/comparison/log_cursor.h"

#include <unordered_set>

namespace stopline::compare {

namespace {

constexpr std::uint64_t kEventsOfStart = 200'000;
constexpr int kRanksLookedAt = 4;

/// The reads of libc and MPI within a rank's first events.
std::vector<FileRead> readsAtStart(RunSource& run, RankId rank, const std::function<void()>& tick) {
    const std::unique_ptr<RankSource> source = run.open(rank);
    std::vector<FileRead> reads;
    LogCursor log(*source, &reads);
    for (SourceEvent event = source->next(); event.details != nullptr && event.number < kEventsOfStart;
         event = source->next()) {
        tick();
        if (event.details->kind == trace::EventKind::Begin) {
            continue;
        }
        const CallData data = log.dataOf(event.number);
        if (trace::functionName(event.details->function).starts_with("MPI_File_")) {
            for (const auto& [base, piece] : data.filled) {
                reads.push_back({piece.block.hash, piece.block.bytes, true});
            }
        }
    }
    return reads;
}

struct OwnReads {
    std::uint64_t count = 0;
    std::uint64_t binaryBytes = 0;

    void add(const std::vector<FileRead>& reads, const std::vector<FileRead>& ofOtherRun) {
        std::unordered_set<std::uint64_t> shared;
        for (const FileRead& read : ofOtherRun) {
            shared.insert(read.hash);
        }
        for (const FileRead& read : reads) {
            if (!shared.contains(read.hash)) {
                ++count;
                binaryBytes += read.binary ? read.bytes : 0;
            }
        }
    }
};

} // namespace

RestartInput restartInputOf(RunSource& good, RunSource& bad, const std::function<void()>& tick) {
    OwnReads ofGood;
    OwnReads ofBad;
    for (int rank = 0; rank < std::min(bad.rankCount(), kRanksLookedAt); ++rank) {
        if (const auto reads = readsAtStart(bad, RankId(rank), tick); !reads.empty()) {
            const auto goodReads = readsAtStart(good, RankId(rank), tick);
            ofBad.add(reads, goodReads);
            ofGood.add(goodReads, reads);
        }
    }
    if (ofBad.binaryBytes > 4 * ofGood.binaryBytes) {
        return RestartInput::Extra;
    }
    return ofBad.count > 0 ? RestartInput::Other : RestartInput::None;
}

} // namespace stopline::compare
