#include "app/verbs/past/source_call_move.h"

#include "app/verbs/operations.h"
#include "app/verbs/questions/question.h"

#include <algorithm>
#include <set>

namespace stopline::app {

using namespace replay;

namespace {

/// The begin events of those calls near `middle` that belong to the same visit of a line as the call before.
Task<std::set<std::uint64_t>> continuingCalls(Context& c, CallRef middle) {
    constexpr std::uint32_t kReach = 64;
    const Timeline& timeline = c.session.recording().timeline();
    const auto borderAt = [&](std::uint32_t call) {
        const std::uint64_t begin = timeline.call({middle.rank, CallIndex{call}}).begin.value();
        return seek::ScanBorder{begin - 1, begin};
    };
    const std::uint32_t call = middle.call.value();
    const std::uint32_t last = std::min<std::uint32_t>(call + kReach, timeline.callCount(middle.rank) - 1);
    seek::ScanRange range{.to = borderAt(last), .exited = true};
    if (call > kReach + 1) {
        range.from = borderAt(call - kReach);
    }
    const std::vector<ScanApi::Job> jobs{
        {middle.rank, seek::PythonStacksRequest{range, true}, ScanApi::End::MarkOfQuery}};
    auto scan = awaitScanTask(c, c.session.pastValues().scans().run(jobs));
    const Result<std::vector<seek::Answer>> answers = co_await scan;
    const wire::Box found = answers ? answers.value().front().result : wire::Box();
    const seek::CallList list = found.as<seek::CallList>().value_or(seek::CallList());
    std::set<std::uint64_t> events;
    for (std::size_t i = 0; i < list.events.size(); ++i) {
        const seek::SourceStack& stack = list.stacks.at(list.stackNumbers.at(i));
        if (!stack.empty() && stack.back().line == 0) {
            events.insert(list.events[i]);
        }
    }
    co_return events;
}

} // namespace

Task<bool> moveBySourceCall(Context& c, Verb verb) {
    const RankApi& ranks = c.session.ranks();
    const RankView shown = ranks.rank(ranks.shownRank());
    if (shown.phase != RankPhase::Stopped || !ranks.allStopped() || !shown.location.file.endsWith(u".py") ||
        ranks.alone() || !c.session.searches().whyNotSearch().isEmpty()) {
        co_return false;
    }
    const auto here = c.session.recording().timeline().callAt(shown.rank, shown.place.event);
    if (!here) {
        co_return false;
    }
    const std::set<std::uint64_t> continuing = co_await continuingCalls(c, *here);
    const Timeline& timeline = c.session.recording().timeline();
    Cut now;
    for (const RankId rank : allRanks(c.session)) {
        now.push_back(ranks.rank(rank).place);
    }
    // Going back ends before a call, and going forward after one.
    const auto isMidway = [&](const Cut& cut) {
        const std::uint64_t event = cut.at(std::size_t(shown.rank.value())).event.value();
        return continuing.contains(verb == Verb::Rollback ? event : event + 1);
    };
    const auto next = [&](const Cut& cut) {
        return verb == Verb::Rollback ? timeline.rollback(cut, shown.rank)
                                      : timeline.forward(cut, shown.rank);
    };
    std::optional<Line> line = next(now);
    if (!line || !isMidway(line->cut)) {
        co_return false;
    }
    for (auto further = line; further && isMidway(further->cut);) {
        further = next(further->cut);
        line = further ? further : line;
    }
    std::vector<std::optional<Place>> places(now.size());
    for (std::size_t i = 0; i < now.size(); ++i) {
        if (line->cut.at(i) != now[i]) {
            places[i] = line->cut.at(i);
        }
    }
    co_await performMove(c, [&] { c.session.travel().bring(places); });
    co_return true;
}

} // namespace stopline::app
