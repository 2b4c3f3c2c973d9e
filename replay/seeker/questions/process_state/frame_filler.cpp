#include "replay/seeker/questions/process_state/frame_filler.h"

#include <algorithm>

namespace stopline::verify {

FrameFiller::FrameFiller(const MemoryDifferences& differences, std::uint8_t fill) : m_fill(fill) {
    for (const MemoryDifferences::Entry* entry : differences.entries()) {
        const Object& object = differences.objects()[entry->object];
        const Root& root = differences.roots()[object.root];
        if (object.parent != Object::kNone || root.kind != Root::Kind::Variable || !root.liveBytes.empty() ||
            root.replayed + root.size > root.frame - sizeof(Address)) {
            continue;
        }
        Dwarf_Die function = root.around.point.function;
        Dwarf_Addr begin = 0;
        Dwarf_Addr base = 0;
        if (Dwarf_Addr end = 0;
            dwarf_entrypc(&function, &begin) == 0 || dwarf_ranges(&function, 0, &base, &begin, &end) > 0) {
            m_targets.push_back(
                {begin + root.around.point.bias, root.frame, {root.replayed, root.replayed + root.size}});
        }
    }
    std::ranges::sort(m_targets, {}, &Target::entry);
}

/// Only the last entry of a frame matters, so the last segments get a new allowance of stops.
void FrameFiller::run(seek::Probe& probe, std::uint64_t segment, const seek::Mark& end) const {
    constexpr std::uint64_t kLastSegments = 200;
    if (!m_targets.empty() && end.calls > segment + kLastSegments) {
        walk(probe, segment, {end.calls - kLastSegments});
        segment = end.calls - kLastSegments;
    }
    walk(probe, segment, end);
}

void FrameFiller::walk(seek::Probe& probe, std::uint64_t segment, const seek::Mark& end) const {
    constexpr int kMostStops = 5000;
    seek::Observed observed;
    for (const Target& target : m_targets) {
        if (observed.code.empty() || observed.code.back() != target.entry) {
            observed.code.push_back(target.entry);
        }
    }
    std::map<Address, int> stops;
    seek::Walk walk(probe, seek::Position::on({segment}), end, observed);
    while (const std::optional<seek::Hit> hit = walk.next()) {
        const Address sp = probe.registers().sp();
        for (const Target& target :
             std::ranges::equal_range(m_targets, probe.registers().pc(), {}, &Target::entry)) {
            if (target.frame - sp <= sizeof(Address)) { // the call may have pushed its return address
                std::ignore =
                    probe.memory().write(target.bytes.begin, std::string(target.bytes.size(), char(m_fill)));
            }
        }
        if (++stops[hit->trigger.address] == kMostStops) {
            walk.ignore(hit->trigger);
        }
    }
    probe.tracee().patches().removeAll();
}

} // namespace stopline::verify
