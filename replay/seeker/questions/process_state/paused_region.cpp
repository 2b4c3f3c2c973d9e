#include "replay/seeker/questions/process_state/paused_region.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/questions/process_state/roots.h"

namespace stopline::verify {

std::optional<PausedRegion> PausedRegion::find(const seek::HistorySearch& search, ProcessView& live,
                                               const seek::Mark& present) {
    constexpr std::size_t kRegions = 2; // among the counters of a stop
    if (present.pending().empty() || present.stops.back().thread.pointer != 0 ||
        present.stops.back().state.counters.size() <= kRegions) {
        return std::nullopt;
    }
    debuginfo::ProcessImage image;
    image.map(live.pid);
    const Address resume = addressAfterRegion(live, live.threads.front(), image);
    if (resume == 0) {
        return std::nullopt;
    }
    const Address counter = present.stops.back().state.counters[kRegions].address;
    const auto regionsOf = [counter](const process::ProcessMemory& memory) {
        return memory.word(counter, sizeof(std::uint32_t));
    };
    const std::uint64_t wanted = regionsOf(live.space.memory());
    const seek::Mark segment{present.calls};
    const auto probe = search.replays().reach(segment);
    if (regionsOf(probe->memory()) == wanted) {
        return std::nullopt;
    }
    seek::Walk walk(*probe, seek::Position::on(segment), seek::Mark::endOf(present.calls),
                    {{resume}, {{seek::Trigger::Kind::Write, counter, sizeof(std::uint32_t)}}});
    std::optional<seek::Mark> start;
    while (const std::optional<seek::Hit> hit = walk.next()) {
        if (start && hit->trigger.kind == seek::Trigger::Kind::Code) {
            return PausedRegion{*start, start->then(hit->trigger)};
        }
        if (!start && regionsOf(probe->memory()) == wanted) {
            start = hit->position.at;
        }
    }
    return std::nullopt;
}

std::optional<PausedRegion> PausedRegion::ofLoop(const seek::HistorySearch& search,
                                                 const seek::Mark& present) {
    if (present.pending().empty() || present.stops.back().thread.pointer != 0 ||
        !present.stops.back().state.isKnown()) {
        return std::nullopt;
    }
    const seek::Stop& stop = present.stops.back();
    const seek::Mark segment{present.calls};
    const auto probe = search.replays().reach(segment);
    seek::Walk walk(*probe, seek::Position::on(segment), seek::Mark::endOf(present.calls), {{stop.pc}});
    while (const std::optional<seek::Hit> hit = walk.next()) {
        if (probe->registers().sp() == stop.state.registers.at(processor::kSp)) {
            return PausedRegion{hit->position.at, hit->position.at.then({seek::Trigger::Kind::End}), false};
        }
    }
    return std::nullopt;
}

} // namespace stopline::verify
