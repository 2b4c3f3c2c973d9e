// The calls of a row: boxes where they are wide enough, cells of a strip where they are not, and shares of
// states where there are too many to tell apart.
#include "tracelib/format/poll_time.h"
#include "viewer/geometry/geometry_builder.h"
#include "viewer/geometry/share_rows.h"

#include <algorithm>

namespace stopline::viewer {

/// Builds the boxes, cells and ticks of one row.
class GeometryBuilder::RowCalls {
  public:
    RowCalls(GeometryBuilder& builder, const RowMarks& marks)
        : m_builder(builder), m_model(builder.m_model), m_view(builder.m_scene.view),
          m_axis(builder.m_scene.axis), m_row(marks.row), m_right(m_view.width + 1),
          m_place(builder.executedUnit(marks.row)), m_strip{marks.row, marks.barTop, marks.barBottom, {}} {}

    void build(const RowSpan& span) {
        for (const std::uint32_t index : m_model.unfinishedCalls(m_row)) {
            if (span.summarised || index < span.first) {
                addCall(m_model.calls(m_row)[index], index);
            }
        }
        if (span.summarised) {
            addFailures();
        } else {
            addCalls(span);
        }
        if (!m_strip.cells.empty()) {
            m_builder.m_out.strips.push_back(std::move(m_strip));
        }
    }

  private:
    [[nodiscard]] bool dimmed(const TrackCall& call) const {
        return call.filtered || call.eventBegin > m_place;
    }

    void addCalls(const RowSpan& span) {
        constexpr std::size_t kPixelsPerTick = 8;
        const bool ticks = m_builder.m_scene.layout.level() <= RowLevel::Compact &&
                           span.count * kPixelsPerTick <= std::size_t(m_view.width);
        auto index = std::uint32_t(span.first);
        for (const TrackCall& call : m_model.calls(m_row).read(span.first, span.first + span.count)) {
            addCall(call, index++);
            if (ticks && call.post) {
                addTick(call);
            }
        }
    }

    /// A failed call stays visible at every zoom.
    void addFailures() {
        const auto failures = m_model.states(m_row, m_axis).failures();
        for (int x = 0; !failures.empty() && x < m_right; x += kNarrowBox) {
            const auto next =
                std::ranges::lower_bound(failures, m_model.lowerEvent(m_row, m_view.unitAt(x), m_axis));
            const auto call =
                next == failures.end() ? std::nullopt : m_model.timeline()->callAt(RankId{m_row}, *next);
            if (!call) {
                return;
            }
            x = std::max(x, m_builder.column(m_model.position(m_row, *next, m_axis)));
            for (int i = 0; i < kNarrowBox; ++i) {
                addCell({x + i, 1, call->call.value(), CallStyle::Error, Severity::Error, false});
            }
        }
    }

    void addTick(const TrackCall& call) {
        constexpr int kApart = 5; // pixels
        const int x = m_builder.column(call.begin(m_axis));
        std::vector<PostTick>& ticks = m_builder.m_out.ticks;
        if (x >= 0 && x < m_right &&
            (ticks.empty() || ticks.back().row != m_row || ticks.back().x + kApart < x)) {
            const bool down = call.style != CallStyle::Receive;
            ticks.push_back({x, down ? m_strip.y1 : m_strip.y0, m_row, down, call.style, dimmed(call)});
        }
    }

    void addCell(const Cell& cell) {
        if (cell.x < 0 || cell.x >= m_right) {
            return;
        }
        const auto at = std::ranges::lower_bound(m_strip.cells, cell.x, {}, &Cell::x);
        if (at == m_strip.cells.end() || at->x != cell.x) {
            m_strip.cells.insert(at, cell);
            return;
        }
        const std::uint32_t count = at->count + 1;
        m_builder.m_out.aggregated += count == 2 ? 2 : 1;
        if (std::pair(!cell.dimmed, cell.severity) > std::pair(!at->dimmed, at->severity)) {
            *at = cell;
        }
        at->count = count;
    }

    void addCall(const TrackCall& call, std::uint32_t index) {
        constexpr int kNarrowestUnfinished = 6;
        const RowState* state = m_builder.rowState(m_row);
        const bool returned =
            call.open() && state != nullptr && state->betweenTries && call.eventBegin == m_place;
        const std::int64_t end = returned ? call.begin(m_axis) : m_model.end(m_row, call, m_axis);
        if (end < m_view.begin || call.begin(m_axis) > m_view.end) {
            return;
        }
        // The tries of a poll with work between them are drawn together, where the last one ends.
        const int x0 = m_builder.column(m_axis == Axis::Time && call.pollMode != 0
                                            ? end - trace::timeInsidePoll(end - call.timeBegin, call.pollMode)
                                            : call.begin(m_axis));
        const int x1 = std::max(m_builder.column(end), x0 + (call.open() ? kNarrowestUnfinished : 1));
        if (x1 - x0 >= kNarrowBox) {
            const bool openLeft = x0 < -1;
            m_builder.m_out.boxes.push_back({x0, x1, m_strip.y0, m_strip.y1, m_row, index, call.style,
                                             call.severity, call.open(), openLeft, x1 > m_right,
                                             dimmed(call)});
            return;
        }
        for (int x = x0; x < x1; ++x) {
            addCell({x, 1, index, call.severity == Severity::Error ? CallStyle::Error : call.style,
                     call.severity, dimmed(call)});
        }
    }

    GeometryBuilder& m_builder;
    const DiagramModel& m_model;
    const AxisView& m_view;
    Axis m_axis;
    int m_row;
    int m_right;          ///< one past the last column that is built
    std::int64_t m_place; ///< unit of the last event that the rank has executed
    Strip m_strip;
};

void GeometryBuilder::measureRows() {
    constexpr std::size_t kMostBoxes = 16'000;
    constexpr std::size_t kOverlappingCalls = 64; // of threads, at the left edge
    const std::size_t most = std::min(std::size_t(m_scene.view.width) / 2,
                                      kMostBoxes / std::max<std::size_t>(1, m_out.rows.size()));
    std::size_t total = 0;
    bool anySummarised = false;
    for (const RowMarks& marks : m_out.rows) {
        RowSpan span{marks.row, 0, m_model.leastCallsIn(marks.row, m_scene.view, m_scene.axis), false};
        if (span.count <= most || total + span.count <= kMostLinkedCalls) {
            const std::size_t inside = m_model.lowerCall(marks.row, m_scene.view.begin, m_scene.axis);
            span.first = inside - std::min(inside, m_model.timeline()->callsAlternate(RankId{marks.row})
                                                       ? 1
                                                       : kOverlappingCalls);
            span.count =
                std::max(inside, m_model.lowerCall(marks.row, m_scene.view.end, m_scene.axis)) - span.first;
        }
        total += span.count;
        anySummarised = anySummarised || span.count > most;
        m_spans.push_back(span);
    }
    // Rows of similar density look alike.
    for (RowSpan& span : m_spans) {
        span.summarised = anySummarised && span.count > most / 4;
    }
    const bool mostlyBoxes = 2 * std::ranges::count_if(m_spans, &RowSpan::summarised) <= std::ssize(m_spans);
    m_linked = mostlyBoxes && total <= kMostLinkedCalls && m_model.hasCoordinates(m_scene.axis);
}

void GeometryBuilder::buildCalls(std::vector<ShareRow> reusable) {
    measureRows();
    for (std::size_t i = 0; i < m_spans.size(); ++i) {
        const RowMarks& marks = m_out.rows[i];
        RowCalls(*this, marks).build(m_spans[i]);
        if (m_spans[i].summarised) {
            const auto slotOf = [this](const ShareRow& one) { return m_scene.layout.slotOf(one.row); };
            const auto old = std::ranges::lower_bound(reusable, m_scene.layout.slotOf(marks.row), {}, slotOf);
            m_out.shares.push_back(old != reusable.end() && old->row == marks.row ? std::move(*old)
                                                                                  : ShareRow{marks.row});
        }
    }
    draftShares(m_model, m_out);
}

} // namespace stopline::viewer
