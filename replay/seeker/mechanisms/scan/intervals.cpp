#include "replay/seeker/mechanisms/scan/intervals.h"

#include "replay/seeker/mechanisms/probe/history_advice.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"

namespace stopline::scan {

using seek::Mark;
using seek::Position;
using seek::Window;

namespace {

class RangeResolver {
  public:
    RangeResolver(seek::Inquiry& inquiry, const seek::HistorySearch& search, const seek::ScanRange& range,
                  const Mark& stop)
        : m_inquiry(inquiry), m_search(search), m_range(range), m_stop(stop),
          m_log(inquiry, search.replays()), m_oldest(search.replays().roots().front()) {}

    Window window() {
        Window whole{Position::on({m_oldest.firstSegment}), {}};
        if (m_range.to.before != 0 && m_range.to.before <= m_oldest.info.event) {
            throw m_search.nothingFound("such time");
        }
        whole.to = m_range.to.before != 0 ? momentOf(m_range.to) : end();
        if (m_range.from.before > m_oldest.info.event) {
            whole.from = positionBefore(startOf(m_range.from), whole.to);
        }
        return whole;
    }

  private:
    const Mark& end() {
        const std::uint64_t logged = m_inquiry.context.end.calls;
        if (m_range.exited) {
            m_end = Mark::endOf(logged);
        } else if (m_stop.calls > logged) {
            m_end = Mark{logged};
        } else if (!m_end) {
            m_end = seek::resolveStop(m_inquiry, m_search, m_stop);
        }
        return *m_end;
    }

    Mark momentOf(const seek::ScanBorder& border) {
        if (border.moment && border.moment->build != seek::searchedBuild) {
            throw seek::SearchError("knows the borders of that time only in another build of the program");
        }
        if (border.moment) {
            return *border.moment;
        }
        const std::uint64_t lastOfPast =
            std::min(m_range.exited ? UINT64_MAX : m_stop.calls, m_inquiry.context.end.calls);
        const std::uint64_t last = m_log.callOfEvent(border.before) - 1;
        if (last < m_oldest.firstSegment) { // that checkpoint was taken inside the call
            return {m_oldest.firstSegment};
        }
        return last < lastOfPast ? Mark::endOf(last) : end();
    }

    /// If a checkpoint was taken inside the border's call, starting there saves the interval before it.
    Mark startOf(const seek::ScanBorder& border) {
        const Mark moment = momentOf(border);
        const seek::Root& next = m_search.replays().rootOf(moment.calls + 1);
        const bool isInCall =
            !border.moment && next.firstSegment == moment.calls + 1 && next.info.event < border.before;
        return isInCall && moment == Mark::endOf(moment.calls) ? Mark{next.firstSegment} : moment;
    }

    /// An interval follows the hops of its end, so a start in the same segment must lead there.
    [[nodiscard]] Position positionBefore(const Mark& start, const Mark& goal) const {
        if (start.calls != goal.calls || start.leadsTo(goal)) {
            return Position::on(start);
        }
        if (start.hops.empty() || goal == Mark::endOf(goal.calls)) {
            return {.at = start, .passed = {start.calls}};
        }
        if (start.hops.size() > 1) { // a Python line, whose last hop the goal lacks
            const Mark shorter = start.back(start.hops.back().count);
            return {.at = start, .passed = shorter.leadsTo(goal) ? shorter : Mark{start.calls}};
        }
        const seek::Hop& hop = start.hops.front();
        const auto probe = m_search.replays().reach({start.calls});
        seek::Walk walk(*probe, Position::on({start.calls}), goal, {.code = {hop.trigger.address}});
        std::uint64_t passed = 0;
        while (const std::optional<seek::Hit> hit = walk.next()) {
            if (++passed == hop.count) {
                return hit->position;
            }
        }
        return Position::on(goal);
    }

    seek::Inquiry& m_inquiry;
    const seek::HistorySearch& m_search;
    const seek::ScanRange& m_range;
    const Mark& m_stop;
    seek::CallLog m_log;
    const seek::Root& m_oldest;
    std::optional<Mark> m_end;
};

} // namespace

Window windowOf(seek::Inquiry& inquiry, const seek::HistorySearch& search, const seek::ScanRange& range,
                const Mark& stop) {
    return RangeResolver(inquiry, search, range, stop).window();
}

std::vector<Window> intervalsOf(seek::Inquiry& inquiry, const seek::Replays& replays, const Window& whole) {
    const seek::Replays shared(inquiry, replays); // it lacks the snapshots, as each worker does
    std::vector<Mark> starts = replays.assignments();
    for (const seek::Root& root : shared.roots()) {
        starts.push_back({root.firstSegment});
        for (const std::uint64_t segment : shared.quickSegments(root)) {
            starts.push_back({segment});
        }
    }
    std::ranges::sort(starts, {}, [](const Mark& one) { return std::pair(one.calls, one.length()); });
    starts.push_back(whole.to);

    std::vector<Window> intervals;
    Position from = whole.from;
    for (const Mark& next : starts) {
        if (from.passed != next && from.passed.leadsTo(next) && next.leadsTo(whole.to)) {
            intervals.push_back({std::exchange(from, Position::on(next)), next});
        }
    }
    return intervals;
}

bool doubtLateStart(seek::Inquiry& inquiry, const seek::Replays& replays, const seek::ScanRange& range) {
    const std::uint64_t first = replays.roots().front().info.event;
    const bool isLate = first > std::max(seek::kEndOfInit, range.from.after);
    if (isLate) {
        inquiry.doubts.insert("has no history before event " + std::to_string(first) +
                              seek::historyAdvice(inquiry.control));
    }
    return isLate;
}

} // namespace stopline::scan
