// What surrounds the plot: row labels, ruler, stop numbers, overview, corner text.
#pragma once

#include "viewer/geometry/geometry.h"
#include "viewer/paint/overview.h"
#include "viewer/paint/palette.h"
#include "viewer/model/iteration_ruler.h"

#include <QFont>
#include <QFontMetrics>
#include <QRect>
#include <QString>

#include <span>
#include <vector>

class QPainter;

namespace stopline::viewer {

/// The areas of the widget; empty rectangles where there is no room.
struct FrameLayout {
    QRect overview;
    QRect ruler;
    QRect iterations;
    QRect stopNumbers;
    QRect labels;
    QRect plot;
    QRect corner;
    QRect legendButton;
    friend bool operator==(const FrameLayout&, const FrameLayout&) = default;

    /// `stops`, `iterations`: whether the ruler has a line for their numbers.
    [[nodiscard]] static FrameLayout of(const QSize& size, const QFont& font, int ranks, bool stops, bool iterations = false);
};

/// Ticks whose labels have room in this font.
[[nodiscard]] std::vector<RulerTick> rulerTicks(const AxisView& view, Axis axis, const QFontMetrics& metrics);

struct FrameContent {
    Axis axis = Axis::Time;
    std::span<const RowState> rows;
    std::vector<RulerTick> ticks;
    std::optional<IterationRuler> iterations;
    QString cornerText;
    bool overflow = false; ///< rows do not fit: a position bar is drawn
};

class FramePainter {
  public:
    FramePainter(const Palette& palette, const QFont& font) : m_palette(palette), m_font(font) {}
    void paint(QPainter& painter, const FrameLayout& frame, const FrameContent& content,
               const Geometry& geometry, const QImage& overview) const;
    /// The part of the overview that is in view, over its image.
    void paintLens(QPainter& painter, const QRect& area, const Lens& lens) const;

  private:
    void paintLabels(QPainter& painter, const FrameLayout& frame, const FrameContent& content,
                     const Geometry& geometry) const;
    void paintRuler(QPainter& painter, const FrameLayout& frame, const FrameContent& content,
                    const Geometry& geometry) const;
    void paintIterations(QPainter& painter, const FrameLayout& frame, const IterationRuler& ruler) const;
    /// Names the colours, right-aligned in `area`, if they fit.
    void paintStateKey(QPainter& painter, const QRect& area) const;
    void paintOverview(QPainter& painter, const FrameLayout& frame, const Geometry& geometry,
                       const QImage& overview) const;

    const Palette& m_palette;
    QFont m_font;
};

} // namespace stopline::viewer
