#pragma once

#include "replay/debugger/session/inspect/array_layout.h"
#include "replay/model/timeline/place.h"

#include <cmath>
#include <functional>
#include <memory>
#include <vector>

namespace stopline::replay {

/// The extremes of some values. NaN and infinity are flagged, and count for neither extreme.
struct ValueRange {
    double low = INFINITY;
    double high = -INFINITY;
    bool nonFinite = false;

    [[nodiscard]] bool empty() const { return low > high; }
    void add(double value) {
        if (std::isfinite(value)) {
            low = value < low ? value : low;
            high = value > high ? value : high;
        } else {
            nonFinite = true;
        }
    }
    void add(const ValueRange& other) {
        low = std::min(low, other.low);
        high = std::max(high, other.high);
        nonFinite = nonFinite || other.nonFinite;
    }
};

/// A table reduced to few enough cells to draw. Every element counts in one cell, so no spike or NaN is lost.
struct ArrayOverview {
    qint64 width = 0;
    qint64 height = 1;
    qint64 columnsPerCell = 1;
    qint64 rowsPerCell = 1;
    std::vector<ValueRange> cells; ///< They are stored row by row.
};

/// A copy of one rank's slice, with statistics and overviews that grow as elements are appended. Its viewers
/// share it through Arrays.
class ArrayData {
  public:
    ArrayData(RankId rank, ArrayLayout layout);
    void append(const char* bytes, qint64 elements);

    [[nodiscard]] RankId rank() const { return m_rank; }
    [[nodiscard]] const ArrayLayout& layout() const { return m_layout; }
    [[nodiscard]] qint64 count() const { return m_count; }
    [[nodiscard]] double value(qint64 index) const;
    [[nodiscard]] QByteArrayView bytes() const { return m_bytes; }
    /// The text is exact, so it reads back as the same value.
    [[nodiscard]] QString text(qint64 index) const;
    [[nodiscard]] const ValueRange& range() const { return m_range; }
    /// "6 values, min 1 at [0], max 9 at [4], mean 3.5, 1 NaN (first at [2])"
    [[nodiscard]] QString statisticsText() const;
    /// All elements as one row.
    [[nodiscard]] const ArrayOverview& line() const { return m_line; }
    [[nodiscard]] const ArrayOverview& grid() const { return m_columns > 1 ? m_grid : m_line; }

  private:
    struct Occurrences {
        qint64 count = 0;
        qint64 first = 0;
    };
    [[nodiscard]] quint64 bits(qint64 index) const;
    ValueRange summarise(qint64 from, qint64 to);

    RankId m_rank;
    ArrayLayout m_layout;
    qint64 m_columns;
    std::vector<char> m_bytes;
    qint64 m_count = 0;
    ValueRange m_range;
    qint64 m_lowest = 0;
    qint64 m_highest = 0;
    long double m_sum = 0;
    Occurrences m_nans;
    Occurrences m_infinities;
    ArrayOverview m_line;
    ArrayOverview m_grid;
};

using Arrays = QVector<std::shared_ptr<const ArrayData>>;

/// One line per element: rank, subscripts, value. An existing file is replaced only on success. `proceed`
/// gets the percentage written, and cancels by returning false.
Status writeCsv(const Arrays& arrays, const QString& path, const std::function<bool(int)>& proceed);

} // namespace stopline::replay
