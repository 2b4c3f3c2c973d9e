#include "replay/seeker/mechanisms/scan/intervals.h"

#include "replay/seeker/mechanisms/probe/history_advice.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"

#include <filesystem>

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
        if (m_range.from.before > m_oldest.info.event) {
            whole.from = positionOf(m_range.from);
        }
        whole.to = m_range.to.before != 0 ? positionOf(m_range.to).at : end();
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

    /// The rows of some lines of the loop, in the functions of a stack.
    [[nodiscard]] seek::Wanted rowsIn(const seek::Stack& stack, int first, int last) const {
        const std::filesystem::path name = std::filesystem::path(m_range.loop.file).filename();
        const auto isWanted = [&](const seek::Row& row) {
            return row.line >= first && row.line <= last &&
                   std::filesystem::path(*row.file).filename() == name;
        };
        std::set<seek::Address> rows;
        for (const seek::StackFrame& frame : stack) {
            if (frame.function != nullptr) {
                std::ranges::copy(frame.function->addresses(isWanted), std::inserter(rows, rows.end()));
            }
        }
        return {{{rows.begin(), rows.end()}}};
    }

    Position positionOf(const seek::ScanBorder& border) {
        const std::uint64_t lastOfPast =
            std::min(m_range.exited ? UINT64_MAX : m_stop.calls, m_inquiry.context.end.calls);
        const std::uint64_t last = m_log.callOfEvent(border.before) - 1;
        const Mark call = last < lastOfPast ? Mark::endOf(last) : end();
        const std::uint64_t first =
            border.after > m_oldest.info.event ? m_log.callOfEvent(border.after) : m_oldest.firstSegment;
        const seek::TimeLoop& loop = m_range.loop;
        if (loop.file.empty() || first > call.calls) {
            return Position::on(call);
        }
        const std::vector<Window> gap =
            intervalsOf(m_inquiry, m_search.replays(), {Position::on({first}), call});
        // One of the two calls lies in the loop.
        seek::Stack stack = m_search.at({first}).stack;
        if (rowsIn(stack, loop.head, loop.firstCallLine).observed.code.empty()) {
            stack = m_search.at(call).stack;
        }
        const seek::Wanted head = rowsIn(stack, loop.head, loop.head);
        for (auto part = gap.rbegin(); part != gap.rend() && !head.observed.code.empty(); ++part) {
            if (const auto found = m_search.lastIn(*part, head)) {
                return found->hit.position;
            }
        }
        // The head of an endless loop has no code.
        const seek::Wanted top = rowsIn(stack, loop.head + 1, loop.firstCallLine);
        for (auto part = gap.begin(); part != gap.end() && !top.observed.code.empty(); ++part) {
            if (const auto found = m_search.firstIn(*part, top)) {
                return found->hit.position;
            }
        }
        return Position::on(call);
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
