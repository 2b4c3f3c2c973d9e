// The slices of several ranks as one distributed array.
#pragma once

#include "replay/debugger/session/inspect/array_data.h"
#include "replay/model/summaries/deadline.h"

#include <array>

namespace stopline::replay {

/// One number for each range of a slice, the fastest in memory first. Missing ranges have length 1.
using ArrayPoint = std::array<qint64, 3>;

/// The placement as the user has typed it. Lists are in the order of the subscripts.
struct PlacementRequest {
    QString grid; ///< An example is "2x3". If it is empty, a Cartesian communicator gives the grid.
    /// These expressions give the global subscripts of each rank's first element that is no ghost.
    QString offsets;
    QString ghosts;          ///< It has one width for all ranges, or one for each.
    bool transposed = false; ///< The ranks are numbered along the other end of the subscripts.

    friend bool operator==(const PlacementRequest&, const PlacementRequest&) = default;
    /// Removes the clauses grid, offset, ghost and transposed from the text of a command.
    [[nodiscard]] static PlacementRequest take(QString& text);
};

/// The part of a rank's slice that is left without its ghost cells.
struct ArrayBlock {
    std::shared_ptr<const ArrayData> data;
    ArrayPoint ghosts{}; ///< These ghost cells lie below the first element.
    ArrayPoint origin{}; ///< These are the global subscripts of the first element.
    ArrayPoint extent{1, 1, 1};
    ArrayPoint upperGhosts{};

    [[nodiscard]] qint64 lengthWithGhosts(std::size_t axis) const {
        return ghosts[axis] + extent[axis] + upperGhosts[axis];
    }
    /// The index in `data` of the element with these global subscripts.
    [[nodiscard]] qint64 elementAt(const ArrayPoint& point) const;
    [[nodiscard]] bool overlaps(const ArrayBlock& other) const;
};

struct WholeArray {
    std::vector<ArrayBlock> blocks; ///< There is at least one.
    std::size_t dimensions = 1;
    bool fortran = false;
    ArrayPoint origin{};
    ArrayPoint extent{1, 1, 1};
    QString placement;                     ///< An example is "grid 2x2 of communicator 2".
    QStringList doubts;                    ///< They concern the placement.
    bool fits = true;                      ///< The blocks of each row and column of the grid have one size.
    std::optional<PlacementRequest> found; ///< This is the completed request, if the values have added to it.

    /// The position of a range among the subscripts, from 0. It is its own inverse.
    [[nodiscard]] std::size_t subscriptOf(std::size_t axis) const {
        return fortran ? axis : dimensions - 1 - axis;
    }
    [[nodiscard]] QString label(const ArrayPoint& point) const;                               ///< "(6,3)"
    [[nodiscard]] QString shapeText(const ArrayPoint& first, const ArrayPoint& length) const; ///< "(1:8,1:4)"
};

/// One element of a whole array.
struct ArrayCell {
    const ArrayBlock* block = nullptr; ///< It is null if there is no such element.
    ArrayPoint point{};
    double value = 0;

    [[nodiscard]] qint64 element() const { return block->elementAt(point); }
    /// The text is exact.
    [[nodiscard]] QString text() const { return block->data->text(element()); }
};

/// Reads a whole array or one plane of it, for its statistics and a picture. It shares the array, and works
/// in slices.
class ArrayScan {
  public:
    struct Plane {
        std::size_t fixedAxis = 2;
        qint64 subscript = 0;
    };
    static constexpr qint64 kMostCells = 400; ///< Each side of the picture has at most this many cells.

    ArrayScan(std::shared_ptr<const WholeArray> array, std::optional<Plane> plane);

    /// Call it until it is complete, before the results are used.
    bool advance(Deadline deadline);
    [[nodiscard]] double progress() const { return double(m_block) / double(m_array->blocks.size()); }

    [[nodiscard]] const WholeArray& array() const { return *m_array; }
    [[nodiscard]] const ValueRange& range() const { return m_range; }
    /// The range of the absolute values, without 0.
    [[nodiscard]] const ValueRange& magnitudes() const { return m_magnitudes; }
    [[nodiscard]] qint64 count() const { return m_count; }
    [[nodiscard]] qint64 nonFiniteCount() const { return m_nonFinite; }
    /// "64 values, min 1 at (1,1), max 9 at (4,8), mean 3.5"
    [[nodiscard]] QString statisticsText() const;

    // The picture of a plane. Its horizontal and vertical side are 0 and 1.
    [[nodiscard]] std::size_t axis(std::size_t side) const { return m_axes.at(side); }
    [[nodiscard]] qint64 cells(std::size_t side) const { return m_cells.at(side); }
    [[nodiscard]] qint64 elementsPerCell(std::size_t side) const { return m_perCell.at(side); }
    /// A NaN or infinity among its elements, or else the one of the largest magnitude.
    [[nodiscard]] const ArrayCell& cell(qint64 x, qint64 y) const {
        return m_picture.at(std::size_t(y * m_cells[0] + x));
    }
    [[nodiscard]] bool crosses(const ArrayBlock& block) const;
    [[nodiscard]] bool holds(const ArrayPoint& point) const {
        return !m_plane || point.at(m_plane->fixedAxis) == m_plane->subscript;
    }

  private:
    void add(const ArrayCell& element);

    std::shared_ptr<const WholeArray> m_array;
    std::optional<Plane> m_plane;
    std::array<std::size_t, 2> m_axes{0, 1};
    std::array<qint64, 2> m_cells{};
    std::array<qint64, 2> m_perCell{1, 1};
    std::vector<ArrayCell> m_picture;
    std::size_t m_block = 0;
    qint64 m_next = 0; ///< This is the next of the elements that are read in that block.
    qint64 m_count = 0;
    qint64 m_nonFinite = 0;
    long double m_sum = 0;
    ValueRange m_range;
    ValueRange m_magnitudes;
    ArrayCell m_lowest;
    ArrayCell m_highest;
    ArrayCell m_firstNonFinite;
};

} // namespace stopline::replay
