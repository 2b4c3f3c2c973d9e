#include "app/commands/race_trials.h"

#include "app/commands/trial_runner.h"
#include "replay/model/describe/words.h"
#include "replay/model/order/replay_logs.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

struct RaceOutcome {
    Race race;
    Alternative other;
    bool suspected;
    int repeat; ///< earlier outcomes with the same two call sites
};

/// Those that a finding points to come first, then one for each pair of call sites in turn.
std::vector<RaceOutcome> outcomesOf(const CheckRun& run, int most) {
    const Evidence evidence = evidenceOf(run.loaded());
    const RaceAnalysis& races = run.loaded().recording->races();
    std::map<std::pair<CodeAddress, CodeAddress>, int> repeats;
    std::vector<RaceOutcome> outcomes;
    for (const Race& race : races.races()) {
        for (const Alternative& other : races.alternatives(race)) {
            const bool suspected = std::ranges::any_of(run.findings(), [&](const Finding& one) {
                return one.sides.size() > 1 && one.sides.front().call == race.call &&
                       one.sides.back().call == other.send;
            });
            const int repeat =
                repeats[{evidence.arguments(race.call).site, evidence.arguments(other.send).site}]++;
            if (suspected || repeat < 2 * most) { // some cannot be enforced
                outcomes.push_back({race, other, suspected, repeat});
            }
        }
    }
    std::ranges::stable_sort(outcomes, {},
                             [](const RaceOutcome& one) { return std::pair(!one.suspected, one.repeat); });
    return outcomes;
}

/// Null if the outcome cannot be enforced.
std::shared_ptr<const ReplayLogs> logsFor(const Recording& recording, const RaceOutcome& outcome) {
    std::string why;
    const Choice choice = choiceOf(recording.timeline(), outcome.race, outcome.other, why);
    if (!why.empty() || choice.sendBegin > choice.upTo[std::size_t(choice.sender.value())]) {
        return nullptr;
    }
    std::vector<OrderEntries> planned(choice.upTo.size());
    for (std::size_t i = 0; i < planned.size(); ++i) {
        planned[i] = plannedOrder(recording.timeline(), RankId(std::int32_t(i)), choice);
    }
    LogsProgress progress;
    return recording.upTo(choice.upTo, std::move(planned), choice.race.call)
        ->makeReplayLogs(ReplayBy::Source, progress);
}

/// Both calls precede the point where the runs part, so they have the same numbers in both.
Finding describeOutcome(const CheckRun& first, const RaceOutcome& outcome) {
    const Evidence evidence = evidenceOf(first.loaded());
    const CallRef call = outcome.race.call;
    return FindingList().add(
        FindingKind::RaceFailure,
        u"The program fails when %1 at event %2 of rank %3 matches the message with tag %4 from rank %5."_s
            .arg(evidence.nameOf(call))
            .arg(evidence.timeline.call(call).begin.value())
            .arg(rankText(call.rank))
            .arg(outcome.other.tag)
            .arg(rankText(outcome.other.sender)),
        {evidence.side(call), evidence.side(outcome.other.send)});
}

} // namespace

RaceTrials exploreRaces(const CommandLine& line, const CheckRun& first, const Suppressions& suppressions) {
    TrialRunner runner(line, first);
    RaceTrials trials;
    for (const RaceOutcome& outcome : outcomesOf(first, line.check.explore)) {
        if (trials.tried == line.check.explore || trials.failed || trials.interrupted) {
            break;
        }
        const auto logs = logsFor(*first.loaded().recording, outcome);
        if (!logs) {
            continue;
        }
        auto [run, end] =
            runner.run([&logs](RankId rank) { return logs->ranks[std::size_t(rank.value())].bytes; });
        trials.interrupted = end.interrupted;
        if (runner.isRefused()) {
            trials.refused = true;
            break;
        }
        ++trials.tried;
        if (!run) {
            ++trials.undecided;
            continue;
        }
        const bool analysed = end.recorded && !end.interrupted && run->analyse(end).isEmpty();
        std::vector<Finding> found = run->findings();
        // A rank may wait for the enforced message in vain, which the program would not do by itself.
        const bool timedOut =
            std::erase_if(found, [](const Finding& one) { return one.kind == FindingKind::Timeout; }) > 0;
        suppressions.apply(found);
        if (std::ranges::count(found, FindingLevel::Error, &Finding::level) > 0) {
            trials.finding = describeOutcome(first, outcome);
            trials.failed = std::move(run);
        } else if (!analysed || timedOut) {
            ++trials.undecided;
        }
    }
    return trials;
}

} // namespace stopline::app
