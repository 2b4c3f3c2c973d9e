#include "replay/seeker/memory/race_search.h"

#include "replay/seeker/memory/race_report.h"

#include <cstring>

namespace stopline::memory {

namespace {

struct Detection {
    StretchResult result;
    races::Verdicts verdicts;
    std::set<std::string> gaps;
};

Detection detectRaces(Stretch& stretch, const std::set<Address>& flags) {
    CheckedReplay replay(stretch, {.plan = {translation::Checks::Threads}, .flags = flags});
    const Ending ending = replay.finish();
    for (const int thread : replay.probe().tracee().otherThreads()) {
        replay.probe().tracee().stopOther(thread);
    }
    const races::RaceDetector& detector = replay.threads().finish();
    Detection found{{ending, !detector.omissions().empty()},
                    races::judgeConflicts(detector.conflicts(), replay.threads().sites()),
                    detector.caveats()};
    found.gaps.merge(detector.omissions());
    if (const trace::ReplayControl& control = replay.probe().replay();
        control.differs.load() != 0 && ending.kind != Ending::Kind::Failed) {
        const std::string cause(control.difference.cause,
                                ::strnlen(control.difference.cause, sizeof control.difference.cause));
        if (found.verdicts.races.empty() || !cause.starts_with("prints")) { // a race explains other output
            found.gaps.insert("was checked in a replay that differs from the live run: it " + cause);
        }
    }
    for (const std::string& file : found.verdicts.unreadableFiles) {
        found.gaps.insert("cannot read " + file + ", so atomic loads and stores there may count as races");
    }
    return found;
}

} // namespace

StretchResult searchRaces(Stretch& stretch, const Publish& publish, Summary& summary) {
    constexpr int kMostRounds = 4;
    constexpr std::size_t kMostRaces = 32;
    std::set<Address> flagInstructions;
    std::vector<races::Verdict> flags;
    stretch.inquiry.activity = "checking accesses";
    Detection found = detectRaces(stretch, flagInstructions);
    for (int round = 1; !found.verdicts.flags.empty(); ++round) {
        std::ranges::move(found.verdicts.flags, std::back_inserter(flags));
        flagInstructions.merge(found.verdicts.flagInstructions);
        if (found.verdicts.races.empty()) {
            break;
        }
        if (round == kMostRounds) {
            found.gaps.emplace("has further flags, which may order the reported accesses");
            break;
        }
        stretch.inquiry.activity = "checking accesses again, with flags as synchronisation";
        found = detectRaces(stretch, flagInstructions);
    }
    std::vector<races::Verdict> all = std::move(found.verdicts.races);
    std::ranges::move(flags, std::back_inserter(all));
    if (all.size() > kMostRaces) {
        std::ranges::stable_partition(
            all, [](const races::Verdict& one) { return one.pattern < Race::Pattern::EqualStores; });
        all.resize(kMostRaces);
        found.gaps.insert("has more races than the first " + std::to_string(kMostRaces));
    }
    if (!all.empty()) {
        stretch.inquiry.activity = "naming the racing variables";
        RaceReport(stretch, all, publish).run();
    }
    std::ranges::copy(found.gaps, std::back_inserter(summary.gaps));
    return found.result;
}

} // namespace stopline::memory
