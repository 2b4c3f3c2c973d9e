#include "replay/seeker/mechanisms/search/trust/unset_messages.h"

#include "replay/seeker/mechanisms/search/trust/untraced_replay.h"

namespace stopline::seek {

bool UnsetMessages::explain(const trust::Report& report, std::chrono::nanoseconds time) {
    constexpr std::uint8_t kFill = 0xa5;
    if (report.doubt.sign != trust::Sign::OtherData || report.doubt.site == 0 ||
        report.has(trust::Sign::Omission) || m_inquiry.control.alone != 0) {
        return false;
    }
    bool hasUnsetBytes = false;
    const std::vector<Root>& roots = m_replays.roots();
    for (std::size_t i = 0; i < roots.size() && roots[i].firstSegment <= report.lastSegment; ++i) {
        // A call compares its data before its first event.
        const std::uint64_t lastEvent =
            std::min(report.lastEvent, i + 1 < roots.size() ? roots[i + 1].info.event : UINT64_MAX) + 1;
        if (lastEvent <= report.doubt.event) {
            continue;
        }
        Interval& interval = m_intervals[roots[i].firstSegment];
        if (!interval.isUnexplained && interval.lastEvent < lastEvent) {
            const UntracedReplay filled(m_inquiry, lastEvent);
            filled->replay.verify.order.fill = kFill;
            const auto differs = [&filled] { return filled->replay.differs.load() != trace::kNoDoubt; };
            time -= filled.run(roots[i], time, differs);
            // After its last call, it can crash as the live rank did.
            const bool isComplete = filled->replay.ended.load() == trace::PastEnd::Present ||
                                    filled->replay.calls.load() >= m_inquiry.context.end.calls;
            interval = {lastEvent, filled->trust.excusedUnset != 0, differs() || !isComplete};
        }
        if (interval.isUnexplained) {
            return false;
        }
        hasUnsetBytes = hasUnsetBytes || interval.hasUnsetBytes;
    }
    return hasUnsetBytes;
}

} // namespace stopline::seek
