#include "replay/analyses/comparison/sections/section_pool.h"

#include "replay/analyses/comparison/run_source.h"
#include "replay/protocol/wire.h"

#include <cstring>
#include <set>

namespace stopline::compare {

using namespace Qt::StringLiterals;
using seek::SectionValues;

namespace {

constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63;

bool isSound(const SectionValues& values) {
    std::uint64_t count = 0;
    for (const seek::SectionRow& row : values.rows) {
        if (row.counters.size() != values.counters.size() || row.step < 1 || row.count == 0 ||
            row.addresses.empty() || row.count > values.words.size()) {
            return false;
        }
        count += row.count * values.parts;
    }
    return count * sizeof(std::uint64_t) == values.words.size() && values.bytes <= sizeof(std::uint64_t) &&
           (values.parts == 1 || values.parts == 2);
}

} // namespace

void SectionPool::add(RankId rank, seek::Visit visit) {
    auto values = wire::decode<SectionValues>(std::exchange(visit.value, {}).text);
    if (!values || !isSound(*values)) {
        throw CompareError("rank " + std::to_string(rank.value()) + " sent values that cannot be read");
    }
    if (values->rows.empty()) {
        return;
    }
    m_real = values->kind == SectionValues::Kind::Real;
    m_signed = values->kind == SectionValues::Kind::Signed;
    const std::size_t firstRow = m_rows.size();
    for (std::size_t first = size(); const seek::SectionRow& row : values->rows) {
        m_rows.push_back({std::exchange(first, first + row.count * values->parts), m_parts.size()});
    }
    const std::string words = std::exchange(values->words, {});
    for (std::size_t at = 0; at < words.size(); at += sizeof(std::uint64_t)) {
        std::uint64_t word = 0;
        std::memcpy(&word, words.data() + at, sizeof word);
        word = m_real ? seek::canonicalBits(std::bit_cast<double>(word)) : word;
        if (m_real && (word & kSignBit) != 0) {
            m_keys.push_back(~word);
        } else if (m_real || m_signed) {
            m_keys.push_back(word ^ kSignBit);
        } else {
            m_keys.push_back(word);
        }
    }
    m_parts.push_back({rank, std::move(visit), *std::move(values), firstRow});
}

double SectionPool::numberOf(std::uint64_t key) const {
    if (m_real) {
        return std::bit_cast<double>((key & kSignBit) != 0 ? key ^ kSignBit : ~key);
    }
    return m_signed ? double(std::int64_t(key ^ kSignBit)) : double(key);
}

SectionPool::Found SectionPool::find(std::size_t index) const {
    const auto row = std::prev(std::ranges::upper_bound(m_rows, index, {}, &Row::first));
    const Part& part = m_parts[row->part];
    return {part, std::size_t(row - m_rows.begin()) - part.firstRow, index - row->first};
}

SectionPool::Position SectionPool::positionOf(std::size_t index) const {
    const Found found = find(index);
    const seek::SectionRow& row = found.part.values.rows[found.row];
    const unsigned parts = found.part.values.parts;
    Position position{std::size_t(&found.part - m_parts.data()), row.counters,
                      unsigned(found.offset % parts)};
    if (!position.counters.empty()) {
        position.counters.back() += row.step * std::int64_t(found.offset / parts);
    }
    return position;
}

std::optional<std::size_t> SectionPool::indexOf(const Position& position) const {
    const Part& part = m_parts[position.part];
    const auto after =
        std::ranges::upper_bound(part.values.rows, position.counters, {}, &seek::SectionRow::counters);
    if (after == part.values.rows.begin()) {
        return std::nullopt;
    }
    const seek::SectionRow& row = *std::prev(after);
    const std::int64_t distance = position.counters.back() - row.counters.back();
    if (!std::equal(row.counters.begin(), row.counters.end() - 1, position.counters.begin()) ||
        distance % row.step != 0 || std::uint64_t(distance / row.step) >= row.count) {
        return std::nullopt;
    }
    return m_rows[part.firstRow + std::size_t(&row - part.values.rows.data())].first +
           std::size_t(distance / row.step) * part.values.parts + position.half;
}

std::vector<std::optional<std::size_t>> SectionPool::neighboursOf(std::size_t index) const {
    Position position = positionOf(index);
    std::vector<std::optional<std::size_t>> neighbours;
    for (std::int64_t& counter : position.counters) {
        for (const int change : {-1, 2}) {
            counter += change;
            neighbours.push_back(indexOf(position));
        }
        --counter;
    }
    return neighbours;
}

QString SectionPool::nameOf(std::size_t part, const Counters& lowest, const Counters& highest) const {
    const SectionValues& values = m_parts[part].values;
    QString name = QString::fromStdString(values.element);
    QStringList named;
    for (std::size_t i = 0; i < values.counters.size(); ++i) {
        const QString counter = QString::fromStdString(values.counters[i]);
        const QString range = lowest[i] == highest[i]
                                  ? QString::number(lowest[i])
                                  : u"%1:%2"_s.arg(lowest[i]).arg(highest[i] + (values.fortran ? 0 : 1));
        if (i < values.namedCounters) {
            named << counter + u" = "_s + range;
        } else {
            name.replace(counter, range);
        }
    }
    return named.isEmpty() ? name : name + u" for "_s + named.join(u", ");
}

SectionElement SectionPool::element(std::size_t index) const {
    const Found found = find(index);
    const SectionValues& values = found.part.values;
    const seek::SectionRow& row = values.rows[found.row];
    const Position position = positionOf(index);
    const std::size_t number = found.offset / values.parts;
    const seek::Address start = number < row.addresses.size()
                                    ? row.addresses[number]
                                    : row.addresses.front() + seek::Address(row.stride) * number;
    const auto single = float(numberOf(m_keys[index]));
    std::uint64_t word = 0;
    if (!m_real) {
        word = m_keys[index] ^ (m_signed ? kSignBit : 0);
    } else if (values.bytes == sizeof single) {
        word = std::bit_cast<std::uint32_t>(single);
    } else {
        word = std::bit_cast<std::uint64_t>(numberOf(m_keys[index]));
    }
    QString half;
    if (values.parts != 1) {
        half = position.half == 0 ? u"real part of "_s : u"imaginary part of "_s;
    }
    const QString integerKind = m_signed ? u"signed"_s : u"unsigned"_s;
    return {found.part.rank,
            found.part.visit,
            {half + nameOf(position.part, position.counters, position.counters),
             m_real ? u"real"_s : integerKind,
             {start == 0 ? 0 : start + seek::Address{position.half} * values.bytes,
              std::string(reinterpret_cast<const char*>(&word), values.bytes)}}};
}

std::map<RankId, std::size_t> SectionPool::sizes() const {
    std::map<RankId, std::size_t> sizes;
    for (std::size_t i = 0; i < m_parts.size(); ++i) {
        const std::size_t end = i + 1 < m_parts.size() ? m_rows[m_parts[i + 1].firstRow].first : size();
        sizes[m_parts[i].rank] += end - m_rows[m_parts[i].firstRow].first;
    }
    return sizes;
}

std::vector<SectionPool::Box> SectionPool::boxes() const {
    std::vector<Box> boxes;
    for (const Part& part : m_parts) {
        const std::vector<seek::SectionRow>& rows = part.values.rows;
        Box& box = boxes.emplace_back(m_rows[part.firstRow].first);
        std::size_t product = 1;
        for (std::size_t axis = 0; axis + 1 < part.values.counters.size(); ++axis) {
            std::set<std::int64_t> seen;
            for (const seek::SectionRow& row : rows) {
                seen.insert(row.counters[axis]);
            }
            product *= box.extents.emplace_back(seen.size());
        }
        box.extents.insert(box.extents.end(), {rows.front().count, part.values.parts});
        if (product != rows.size() || box.extents.size() != boxes.front().extents.size() ||
            std::ranges::count(rows, rows.front().count, &seek::SectionRow::count) != std::ssize(rows)) {
            return {};
        }
    }
    return boxes;
}

} // namespace stopline::compare
