#include "replay/seeker/questions/over_time/curve_collector.h"

#include "replay/seeker/mechanisms/expression/number.h"
#include "replay/seeker/questions/lines/visit_list.h"

#include <algorithm>
#include <cmath>
#include <zlib.h>

namespace stopline::states {

namespace {

constexpr std::size_t kMostTurns = 12;

std::string_view reductionNamed(std::uint32_t function) {
    static const std::map<std::uint32_t, std::string_view> names = [] {
        std::map<std::uint32_t, std::string_view> all;
        for (const std::string_view name :
             {"MPI_Allreduce", "MPI_Reduce", "MPI_Allreduce_c", "MPI_Reduce_c"}) {
            const std::string_view logged = name.substr(std::string_view("MPI_").size());
            all[std::uint32_t(crc32_z(0, reinterpret_cast<const Bytef*>(logged.data()), logged.size()))] =
                name;
        }
        return all;
    }();
    const auto found = names.find(function);
    return found != names.end() ? found->second : std::string_view();
}

std::optional<expression::NumberType> numberTypeOfData(const trace::TypeSignature& signature) {
    using Kind = expression::NumberType::Kind;
    const trace::TypeSignature::Run& run = signature.runs[0];
    if (!signature.uniform() || run.basic().shape != trace::BasicType::Shape::One || run.bytes == 0 ||
        run.bytes > sizeof(double)) {
        return std::nullopt;
    }
    switch (run.basic().values) {
    case trace::ValueClass::Real:
        return run.bytes >= sizeof(float)
                   ? std::optional(expression::NumberType{.kind = Kind::Real, .bytes = run.bytes})
                   : std::nullopt;
    case trace::ValueClass::Signed:
    case trace::ValueClass::Logical:
        return expression::NumberType{.kind = Kind::Signed, .bytes = run.bytes};
    case trace::ValueClass::Unsigned:
        return expression::NumberType{.kind = Kind::Unsigned, .bytes = run.bytes};
    default:
        return std::nullopt;
    }
}

/// There are none unless the rank has got a small result of plain numbers.
std::vector<expression::Number> resultOfReduction(const trace::CallRecord& record,
                                                  const CurveCollector::Contents& contents) {
    constexpr std::uint64_t kMostElements = 8;
    std::optional<expression::NumberType> type;
    const trace::Effect* result = nullptr;
    trace::forEachEffect(trace::effectsOf(record), [&](const trace::Effect& effect) {
        if (trace::hasSignature(effect.kind)) {
            type = numberTypeOfData(trace::signatureOf(effect));
        } else if (effect.kind == trace::EffectKind::Produced) {
            result = &effect;
        }
    });
    if (!type || result == nullptr || result->value > kMostElements * type->bytes) {
        return {};
    }
    const std::string bytes = contents(trace::payloadOf(*result).position, result->value);
    std::vector<expression::Number> numbers;
    for (std::size_t at = 0; bytes.size() == result->value && at < bytes.size(); at += type->bytes) {
        numbers.push_back(expression::Number::decode(std::string_view(bytes).substr(at), *type));
    }
    return numbers;
}

void addResult(std::vector<ThinnedCurve>& curves, std::uint64_t event,
               const std::vector<expression::Number>& numbers) {
    curves.resize(std::max(curves.size(), numbers.size()));
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        curves[i].add(event, seek::visitValueOf(numbers[i]), numbers[i].asReal());
    }
}

} // namespace

void ThinnedCurve::Stretch::add(const Point& point) {
    if (point.number == 0) {
        return;
    }
    if (std::isnan(point.height)) {
        firstNan = firstNan.number == 0 ? point : firstNan;
        return;
    }
    lowest = lowest.number == 0 || point.height < lowest.height ? point : lowest;
    highest = highest.number == 0 || point.height > highest.height ? point : highest;
}

void ThinnedCurve::halve() {
    for (std::size_t i = 0; i < m_stretches.size() / 2; ++i) {
        Stretch joined = m_stretches[2 * i];
        const Stretch& later = m_stretches[2 * i + 1];
        for (const Point& point : {later.lowest, later.highest, later.firstNan}) {
            joined.add(point);
        }
        m_stretches[i] = joined;
    }
    m_stretches.resize(m_stretches.size() / 2);
    m_width *= 2;
}

void ThinnedCurve::add(std::uint64_t event, const seek::VisitValue& value, double height) {
    constexpr std::size_t kMostStretches = 2048;
    if (m_count == kMostStretches * m_width) {
        halve();
    }
    if (m_count % m_width == 0) {
        m_stretches.emplace_back();
    }
    m_kind = value.kind;
    m_last = {.number = ++m_count, .event = event, .bits = value.bits, .height = height};
    m_first = m_count == 1 ? m_last : m_first;
    m_stretches.back().add(m_last);
}

std::vector<CurvePoint> ThinnedCurve::points() const {
    std::map<std::uint64_t, Point> byNumber{{m_first.number, m_first}, {m_last.number, m_last}};
    for (const Stretch& stretch : m_stretches) {
        for (const Point& point : {stretch.lowest, stretch.highest, stretch.firstNan}) {
            byNumber[point.number] = point;
        }
    }
    byNumber.erase(0);
    std::vector<CurvePoint> points;
    points.reserve(byNumber.size());
    for (const auto& [number, point] : byNumber) {
        points.push_back(
            {.number = number, .event = point.event, .value = {.kind = m_kind, .bits = point.bits}});
    }
    return points;
}

void CurveCollector::add(const trace::CallRecord& record, const Contents& contents) {
    constexpr std::size_t kMostSites = 256;
    if (std::exchange(m_lastEvent, record.event) == record.event) {
        return;
    }
    const std::string_view function = reductionNamed(record.function);
    const std::vector<expression::Number> numbers =
        !function.empty() ? resultOfReduction(record, contents) : std::vector<expression::Number>();
    const std::tuple key(record.function, record.arguments,
                         numbers.empty() ? seek::VisitValue().kind : seek::visitValueOf(numbers[0]).kind);
    Site* site = nullptr;
    if (!numbers.empty() && (m_sites.size() < kMostSites || m_sites.contains(key))) {
        site = &m_sites.try_emplace(key, Site{.function = std::string(function), .order = m_sites.size()})
                    .first->second;
    }
    Site* previous = std::exchange(m_previous, site);
    if (previous != nullptr && previous != site) {
        previous->lengths.insert(std::min<std::uint64_t>(previous->turn, kMostTurns) + 1);
        ++previous->rows;
    }
    if (site == nullptr) {
        return;
    }
    site->turn = previous == site ? site->turn + 1 : 0;
    addResult(site->all, record.event, numbers);
    if (site->turn < kMostTurns && site->lengths.size() <= 1) {
        site->byTurn.resize(std::max<std::size_t>(site->byTurn.size(), site->turn + 1));
        addResult(site->byTurn[site->turn], record.event, numbers);
    }
}

std::vector<Curve> CurveCollector::curves() const {
    constexpr std::size_t kMostCurves = 200;
    std::map<std::size_t, const Site*> inOrder;
    for (const auto& [key, site] : m_sites) {
        inOrder[site.order] = &site;
    }
    std::vector<Curve> curves;
    for (const auto& [order, site] : inOrder) {
        const bool takesTurns = site->rows > 1 && site->lengths.size() == 1 &&
                                *site->lengths.begin() <= kMostTurns &&
                                *site->lengths.begin() == site->byTurn.size();
        const std::span<const Elements> turns =
            takesTurns ? std::span(site->byTurn) : std::span(&site->all, 1);
        for (const Elements& elements : turns) {
            for (const ThinnedCurve& one : elements) {
                if (one.count() > 1 && curves.size() < kMostCurves) {
                    curves.push_back({.function = site->function,
                                      .element = std::uint64_t(&one - elements.data()),
                                      .elements = elements.size(),
                                      .turn = std::uint64_t(&elements - turns.data()),
                                      .turns = turns.size(),
                                      .count = one.count(),
                                      .points = one.points()});
                }
            }
        }
    }
    return curves;
}

} // namespace stopline::states
