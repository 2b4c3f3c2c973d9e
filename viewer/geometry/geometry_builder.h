// Builds the geometry of a view from the model. One builder per build; no state survives.
#pragma once

#include "viewer/model/diagram_model.h"
#include "viewer/geometry/folded_places.h"
#include "viewer/geometry/geometry.h"

#include <span>

namespace stopline::viewer {

/// With more matched messages in view, none is drawn: a sample or a bundle would suggest a pattern.
inline constexpr std::size_t kMessageCap = 2000;
/// Calls in view up to which their messages and collectives are looked up.
inline constexpr std::size_t kMostLinkedCalls = 6000;
/// Lines up to which arrow heads are drawn.
inline constexpr std::size_t kHeadCap = 600;
/// Boxes narrower than this go into the row's strip.
inline constexpr int kNarrowBox = 3;

/// Lines from the sends that a selected race could have had.
inline constexpr std::size_t kGhostCap = 200;
/// Radius in pixels that the ring of a selected race has at least.
inline constexpr double kLeastChosenRing = 4;

/// Everything that decides what is drawn besides the model. Pointers may be null; the builder keeps none.
struct Scene {
    Axis axis = Axis::Time;
    AxisView view;
    RowLayout layout;
    std::span<const RowState> rows;
    std::span<const StopPost> stops;
    std::optional<RankId> focus;
    std::optional<replay::Point> point;
    const replay::Line* past = nullptr;
    const replay::Line* future = nullptr;
    const replay::Line* stopline = nullptr;
    const replay::Cut* ghost = nullptr;
    std::optional<replay::CallRef> selection;
    std::span<const replay::CallRef> alternatives; ///< sends that the selection's races could have had
    /// Details are earlier stops, new events, checkpoints, and the marks and event numbers of the lines.
    bool showsDetails = true;
    std::span<const FoldedPlaces> foldedStopline{};
};

class GeometryBuilder {
  public:
    GeometryBuilder(const DiagramModel& model, const Scene& scene)
        : m_model(model), m_scene(scene), m_scale(double(scene.view.width) / double(scene.view.span())) {}
    /// `old`: a geometry that is not needed any more, for its memory and its rows of shares.
    [[nodiscard]] Geometry build(Geometry&& old = {});

  private:
    // geometry_calls.cpp: boxes, cells and ticks of a row
    class RowCalls;
    /// The calls of a row that reach into the view. If they are summarised and not m_linked, only a lower bound.
    struct RowSpan {
        int row = 0;
        std::size_t first = 0;
        std::size_t count = 0;
        bool summarised = false;
    };
    void measureRows();
    void buildCalls(std::vector<ShareRow> reusable);
    // geometry_builder.cpp: rows
    void buildRow(int row);
    [[nodiscard]] RowMarks rowMarks(int row, const BarLane& lane) const;
    [[nodiscard]] std::optional<Box> boxOf(replay::CallRef ref) const;
    void buildStops();
    void buildSelection();
    // geometry_messages.cpp
    void buildMessages();
    [[nodiscard]] std::vector<std::uint32_t> messagesNearView() const;
    void buildPending(std::vector<std::uint32_t> inView);
    [[nodiscard]] bool endsShown(const TrackMessage& m) const;
    [[nodiscard]] std::optional<MessageLine> lineOf(std::uint32_t index, const TrackMessage& m) const;
    [[nodiscard]] std::optional<MessageLine> pendingLineOf(std::uint32_t index, const TrackMessage& m,
                                                           std::vector<int>& crowd) const;
    void addWait(const TrackMessage& message);
    // geometry_races.cpp
    class Rings;
    void buildRaces();
    void buildAlternatives(SelectionGeometry& selection) const;
    [[nodiscard]] bool dimmedRace(int row, const TrackCall& done) const;
    // geometry_lines.cpp
    void buildSpines();
    [[nodiscard]] std::vector<std::uint32_t> collectivesInView() const;
    [[nodiscard]] std::optional<Spine> spineOf(std::uint32_t index) const;
    void buildLine(LineKind kind, const replay::Cut& cut, std::span<const replay::Obstacle> obstacles);
    void buildPoint();

    [[nodiscard]] double px(std::int64_t unit) const { return m_scene.view.toPixel(unit); }
    /// Pixel of a unit, bounded to a little outside the view so that it fits an int.
    [[nodiscard]] int column(std::int64_t unit) const;
    [[nodiscard]] const RowState* rowState(int row) const;
    /// First unit of a row that is recorded but not executed; nothing when all is executed.
    [[nodiscard]] std::optional<std::int64_t> dimFrom(int row) const;
    /// Unit of the last event that the rank of a row has executed. One that stands before a call has recorded
    /// its begin without having made it.
    [[nodiscard]] std::int64_t executedUnit(int row) const;
    [[nodiscard]] bool beyondPlace(int row, std::int64_t eventUnit) const;
    [[nodiscard]] bool visible(int row) const;
    [[nodiscard]] double barEdge(int row, bool lower) const;

    const DiagramModel& m_model;
    const Scene& m_scene;
    double m_scale; ///< pixels per unit
    Geometry m_out;
    std::vector<RowSpan> m_spans; ///< one for each of m_out.rows
    bool m_linked = false;        ///< few enough calls to look up their messages and collectives
};

/// Cuts a line to a rectangle (Liang and Barsky 1984); nothing when it misses it.
[[nodiscard]] bool clipLine(QPointF& a, QPointF& b, double x0, double y0, double x1, double y1);

} // namespace stopline::viewer
