#include "replay/debugger/session/inspect/array_data.h"

#include "replay/debugger/session/inspect/export_file.h"
#include "replay/model/describe/words.h"

#include <bit>
#include <charconv>
#include <cstring>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

ArrayOverview emptyOverview(qint64 columns, qint64 rows, qint64 side) {
    const auto divideUp = [](qint64 a, qint64 b) { return std::max<qint64>(1, (a + b - 1) / b); };
    ArrayOverview overview;
    overview.columnsPerCell = divideUp(columns, side);
    overview.rowsPerCell = divideUp(rows, side);
    overview.width = divideUp(columns, overview.columnsPerCell);
    overview.height = divideUp(rows, overview.rowsPerCell);
    overview.cells.resize(std::size_t(overview.width * overview.height));
    return overview;
}

template <typename Number>
QString shortestText(Number number) {
    std::array<char, 32> text{};
    return QString::fromLatin1(
        text.data(), std::to_chars(text.data(), text.data() + text.size(), number).ptr - text.data());
}

} // namespace

ArrayData::ArrayData(RankId rank, ArrayLayout layout)
    : m_rank(rank), m_layout(std::move(layout)), m_columns(m_layout.columns()),
      m_line(emptyOverview(m_layout.count(), 1, 1024)),
      m_grid(emptyOverview(m_columns, m_layout.rows(), 128)) {
    m_bytes.reserve(std::size_t(m_layout.count() * m_layout.size));
}

void ArrayData::append(const char* bytes, qint64 elements) {
    m_bytes.insert(m_bytes.end(), bytes, bytes + elements * m_layout.size);
    for (const qint64 end = m_count + elements; m_count < end;) {
        // Take the elements that share a cell in both overviews.
        const qint64 lineCell = m_count / m_line.columnsPerCell;
        const qint64 column = m_count % m_columns;
        const qint64 x = column / m_grid.columnsPerCell;
        qint64 next = std::min(end, (lineCell + 1) * m_line.columnsPerCell);
        if (m_columns > 1) {
            next = std::min(next, m_count - column + std::min(m_columns, (x + 1) * m_grid.columnsPerCell));
        }
        const ValueRange part = summarise(m_count, next);
        m_line.cells[std::size_t(lineCell)].add(part);
        m_grid.cells[std::size_t(m_count / m_columns / m_grid.rowsPerCell * m_grid.width + x)].add(part);
        m_count = next;
    }
}

ValueRange ArrayData::summarise(qint64 from, qint64 to) {
    ValueRange part;
    for (qint64 index = from; index < to; ++index) {
        const double number = value(index);
        part.add(number);
        if (!std::isfinite(number)) {
            Occurrences& kind = std::isnan(number) ? m_nans : m_infinities;
            if (kind.count++ == 0) {
                kind.first = index;
            }
            m_range.nonFinite = true;
            continue;
        }
        m_sum += number;
        if (number < m_range.low) {
            m_range.low = number;
            m_lowest = index;
        }
        if (number > m_range.high) {
            m_range.high = number;
            m_highest = index;
        }
    }
    return part;
}

quint64 ArrayData::bits(qint64 index) const {
    quint64 raw = 0;
    std::memcpy(&raw, m_bytes.data() + index * m_layout.size, std::size_t(m_layout.size));
    const int unused = 64 - 8 * m_layout.size;
    return m_layout.element == ArrayLayout::Element::Signed ? quint64(qint64(raw << unused) >> unused) : raw;
}

double ArrayData::value(qint64 index) const {
    const quint64 raw = bits(index);
    if (m_layout.element == ArrayLayout::Element::Real) {
        return m_layout.size == 8 ? std::bit_cast<double>(raw) : std::bit_cast<float>(quint32(raw));
    }
    return m_layout.element == ArrayLayout::Element::Signed ? double(qint64(raw)) : double(raw);
}

QString ArrayData::text(qint64 index) const {
    if (m_layout.element != ArrayLayout::Element::Real) {
        return m_layout.element == ArrayLayout::Element::Signed ? shortestText(qint64(bits(index)))
                                                                : shortestText(bits(index));
    }
    const double number = value(index);
    if (std::isnan(number)) {
        return u"nan"_s;
    }
    return m_layout.size == 8 ? shortestText(number) : shortestText(float(number));
}

QString ArrayData::statisticsText() const {
    QStringList parts{m_count == 1 ? u"1 value"_s : u"%1 values"_s.arg(m_count)};
    if (!m_range.empty()) {
        parts << u"min %1 at %2"_s.arg(text(m_lowest), m_layout.label(m_lowest));
        parts << u"max %1 at %2"_s.arg(text(m_highest), m_layout.label(m_highest));
        parts << u"mean %1"_s.arg(double(m_sum / (m_count - m_nans.count - m_infinities.count)), 0, 'g', 9);
    }
    for (const auto& [name, kind] : {std::pair(u"NaN"_s, m_nans), std::pair(u"infinite"_s, m_infinities)}) {
        if (kind.count > 0) {
            parts << u"%1 %2 (first at %3)"_s.arg(kind.count).arg(name, m_layout.label(kind.first));
        }
    }
    return parts.join(u", ");
}

static bool writeArrayRows(const Arrays& arrays, QIODevice& file, const std::function<bool(int)>& proceed) {
    qint64 total = 0;
    qsizetype dimensions = 0;
    for (const auto& array : arrays) {
        total += array->count();
        dimensions = std::max(dimensions, array->layout().axes.size());
    }
    file.write("rank,");
    for (qsizetype axis = 1; axis <= dimensions; ++axis) {
        file.write("index" + QByteArray::number(axis) + ',');
    }
    file.write("value\n");
    qint64 written = 0;
    for (const auto& array : arrays) {
        const QString rank = rankText(array->rank());
        for (qint64 index = 0; index < array->count(); ++index, ++written) {
            if (written % 4096 == 0 && !proceed(int(written * 100 / std::max<qint64>(total, 1)))) {
                return false;
            }
            QStringList subscripts = array->layout().subscripts(index);
            subscripts.resize(dimensions);
            if (file.write(QString(rank + u',' + subscripts.join(u',') + u',' + array->text(index) + u'\n')
                               .toLatin1()) < 0) {
                return false;
            }
        }
    }
    return true;
}

Status writeCsv(const Arrays& arrays, const QString& path, const std::function<bool(int)>& proceed) {
    return writeExportFile(path, kCsvOutput,
                           [&](QIODevice& file) { return writeArrayRows(arrays, file, proceed); });
}

} // namespace stopline::replay
