#include "replay/seeker/questions/lines/spin.h"

namespace stopline::seek {

std::optional<Spin> findSpin(const LineInquiry& asked, const Mark& end) {
    constexpr int kMostSteps = 20'000;
    // The search for the stop has compared the visits of its address, with their frames and variables.
    if (!asked.inquiry.doubts.contains(Doubt::Kind::UnknownIteration) || !end.endsWith(Trigger::Kind::Code) ||
        end.hops.back().count < 2) {
        return std::nullopt;
    }
    const HistorySearch& search = asked.search;
    const Mark previous = end.back(1);
    // Scratch registers differ between probes, so one probe makes the whole iteration.
    auto runner = search.replays().reach(previous);
    const auto before = runner->registers().inDwarfOrder();
    Walk(*runner, Position::on(previous), end).next();
    if (runner->registers().inDwarfOrder() != before) {
        return std::nullopt;
    }
    runner.reset();
    Spin spin{.stack = search.at(end).stack, .steps = {}};
    Address last = 0;
    int steps = 0;
    search.forEach({Position::on(previous), end}, {.observed = {.everyInstruction = true}},
                   [&](const Hit& hit, Probe& /*probe*/) {
                       if (last != 0) {
                           spin.steps.emplace(last, hit.trigger.address);
                       }
                       last = hit.trigger.address;
                       return ++steps < kMostSteps;
                   });
    spin.steps.emplace(last, spin.stack.front().pc);
    return steps < kMostSteps ? std::optional(spin) : std::nullopt;
}

} // namespace stopline::seek
