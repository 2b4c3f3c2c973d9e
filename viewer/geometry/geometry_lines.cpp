// Collectives, frontiers, the stopline and the point.
#include "viewer/geometry/geometry_builder.h"

#include <algorithm>
#include <cmath>
#include <set>

namespace stopline::viewer {

/// Collectives with a problem, and the others if there is room for their spines.
std::vector<std::uint32_t> GeometryBuilder::collectivesInView() const {
    constexpr std::size_t kMostMembers = 6000;
    const replay::Timeline& timeline = *m_model.timeline();
    std::set<std::uint32_t> found;
    std::size_t members = 0;
    for (const RowSpan& span : m_spans) {
        for (auto call = std::uint32_t(span.first); m_linked && !span.summarised && call < span.first + span.count; ++call) {
            const auto index = timeline.collectiveOf({RankId{span.row}, replay::CallIndex{call}});
            if (index && found.insert(index->value()).second) {
                members += timeline.collectives()[index->value()].members.size();
            }
        }
    }
    if (members > kMostMembers) {
        found.clear();
    }
    members = 0;
    for (const std::uint32_t index : m_model.troubledCollectives()) {
        if (members <= kMostMembers) {
            found.insert(index);
            members += timeline.collectives()[index].members.size();
        }
    }
    return {found.begin(), found.end()};
}

std::optional<Spine> GeometryBuilder::spineOf(std::uint32_t index) const {
    const Axis axis = m_scene.axis;
    const replay::Collective& source = m_model.timeline()->collectives()[index];
    const replay::CallFilter& filter = m_model.filter();
    if (filter.tag || (filter.comm && filter.comm != source.commId)) {
        return std::nullopt;
    }
    // Every run has MPI_Init and MPI_Finalize. Reading the calls of all their members takes long in a large job.
    const trace::CallClass kind = trace::functionClass(source.function);
    const bool isUsual = kind == trace::CallClass::Init || kind == trace::CallClass::Finalize;
    bool isUneventful = isUsual && !source.mismatch;
    for (std::size_t m = 0; isUneventful && m < source.members.size(); ++m) {
        isUneventful = m_model.knows(source.arrived[m]);
    }
    if (isUneventful) {
        return std::nullopt;
    }
    Spine spine{{}, true, source.mismatch, false, index};
    double first = HUGE_VAL;
    double last = -HUGE_VAL;
    for (std::size_t m = 0; m < source.members.size(); ++m) {
        SpineDot dot;
        dot.row = source.members[m].value();
        if (m_model.knows(source.arrived[m])) {
            const TrackCall call = m_model.calls(dot.row)[source.arrived[m]->call.value()];
            dot.enterX = px(call.begin(axis));
            const bool isRoot = source.root == source.members[m] && !m_scene.layout.standsForMany(dot.row);
            dot.kind = isRoot ? DotKind::Root : DotKind::Member;
            dot.dimmed = beyondPlace(dot.row, call.eventBegin);
            spine.dimmed = spine.dimmed || dot.dimmed;
            first = std::min(first, dot.enterX);
            last = std::max(last, dot.enterX);
        } else {
            dot.kind = DotKind::Missing;
            spine.complete = source.early; // it may have arrived before its history starts
        }
        if (dot.row >= 0 && dot.row < m_model.ranks() && m_scene.layout.shows(dot.row)) {
            spine.dots.push_back(dot);
        }
    }
    const bool plain = spine.dots.size() < 2 || isUsual; // A collective of one member is only a box.
    if (spine.dots.empty() || last < 0 || first > m_scene.view.width || (plain && spine.complete && !spine.mismatch)) {
        return std::nullopt;
    }
    for (SpineDot& dot : spine.dots) {
        if (dot.kind == DotKind::Missing) {
            dot.enterX = axis == Axis::Events ? px(m_model.nowEdge(dot.row, axis)) + 6 : last;
        }
        // On the time axis the spine stands at the last arrival. On the others it goes through the calls.
        dot.at = {std::clamp(axis == Axis::Time ? last : dot.enterX, -50.0, m_scene.view.width + 50.0),
                  double(m_scene.layout.centre(dot.row))};
        dot.enterX = std::clamp(dot.enterX, -50.0, m_scene.view.width + 50.0);
    }
    std::ranges::sort(spine.dots, {}, [](const SpineDot& dot) { return dot.at.y(); });
    return spine;
}

void GeometryBuilder::buildSpines() {
    constexpr double kApart = 10; // pixels
    std::vector<Spine> all;
    for (const std::uint32_t index : collectivesInView()) {
        if (auto spine = spineOf(index)) {
            all.push_back(std::move(*spine));
        }
    }
    const auto place = [](const Spine& spine) { return std::pair(spine.dots.front().at.y(), spine.dots.front().at.x()); };
    std::ranges::stable_sort(all, {}, place);
    const auto touchesNext = [&](std::size_t i) {
        return i + 1 < all.size() && place(all[i + 1]) < std::pair(place(all[i]).first, place(all[i]).second + kApart);
    };
    // Spines that touch are all dropped: keeping every n-th would show a rhythm that the program does not have.
    for (std::size_t i = 0; i < all.size(); ++i) {
        if (!all[i].complete || all[i].mismatch || !(touchesNext(i) || (i > 0 && touchesNext(i - 1)))) {
            m_out.spines.push_back(all[i]);
        }
    }
}

void GeometryBuilder::buildLine(LineKind kind, const replay::Cut& cut,
                                std::span<const replay::Obstacle> obstacles) {
    LineGeometry line;
    line.kind = kind;
    line.plain = !m_scene.showsDetails;
    for (const RowMarks& marks : m_out.rows) {
        const int row = marks.row;
        if (row >= std::ssize(cut)) {
            continue;
        }
        const replay::Place& place = cut[std::size_t(row)];
        LineStep step;
        step.row = row;
        step.place = place;
        step.hollow = place.inside;
        for (std::size_t i = 0; i < obstacles.size(); ++i) {
            if (obstacles[i].rank == RankId{row}) {
                step.obstacle = int(i);
                step.hollow = true;
            }
        }
        double x = px(m_model.position(row, place, m_scene.axis));
        if (!place.inside && place.event != EventIndex{0}) {
            // Beside the edge of the box rather than on it: before a call on its left, after it on its right.
            x += m_model.timeline()->isBegin(RankId{row}, place.event) ? -2.0 : 2.0;
        }
        step.x = std::clamp(x, -30.0, m_scene.view.width + 30.0);
        if (const auto folded = std::ranges::find(m_scene.foldedStopline, row, &FoldedPlaces::row);
            kind == LineKind::Stopline && folded != m_scene.foldedStopline.end()) {
            step.band = {column(folded->first), column(folded->last)};
            step.hollow = folded->hasObstacle;
        }
        step.y0 = m_scene.layout.top(row);
        step.y1 = m_scene.layout.bottom(row);
        line.steps.push_back(step);
    }
    if (!line.steps.empty()) {
        m_out.lines.push_back(std::move(line));
    }
}

void GeometryBuilder::buildPoint() {
    if (!m_scene.point) {
        return;
    }
    const replay::CallRef ref = m_scene.point->call;
    const int row = ref.rank.value();
    if (!visible(row) || ref.call.value() >= m_model.calls(row).size()) {
        return;
    }
    const bool isOnStopline = m_scene.stopline != nullptr && std::size_t(row) < m_scene.stopline->cut.size() &&
                              m_scene.stopline->cut[std::size_t(row)] == m_model.timeline()->placeOf(*m_scene.point);
    if (isOnStopline && !m_scene.showsDetails) {
        return;
    }
    const TrackCall& call = m_model.calls(row)[ref.call.value()];
    const std::int64_t unit =
        m_scene.point->after ? m_model.end(row, call, m_scene.axis) : DiagramModel::begin(call, m_scene.axis);
    const double x = px(unit);
    if (x < -20 || x > m_scene.view.width + 20) {
        return;
    }
    PointGeometry point;
    point.at = {x, double(m_scene.layout.centre(row))};
    point.after = m_scene.point->after;
    point.radius = std::clamp(m_scene.layout.rowHeight / 5.0, 3.0, 7.0);
    m_out.point = point;
}

} // namespace stopline::viewer
