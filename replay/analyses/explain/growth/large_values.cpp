#include "replay/analyses/explain/growth/large_values.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stopline::replay {

namespace {

/// A NaN is the largest.
double magnitudeOfText(const QString& number) {
    return number.contains(u"nan") ? HUGE_VAL : std::abs(number.toDouble());
}

bool isSamePlace(const OriginLink& one, const OriginLink& other) {
    return one.rank == other.rank && one.placeText() == other.placeText();
}

bool goesRound(const Trail& trail) {
    constexpr int kMostVisits = 4;
    return std::ranges::count_if(trail.chain.links, std::bind_front(isSamePlace, trail.end())) > kMostVisits;
}

/// For the last link's own cell, and its operands that are still in memory.
PastQuery<std::vector<growth::Array>> arraysQuery(const Trail& trail) {
    std::vector<seek::Cell> cells;
    if (trail.end().kind == seek::Link::Kind::Assigned && trail.chain.kind == u"real") {
        cells.push_back(trail.end().cell);
    }
    for (const OriginChoice& one : realOperands(trail)) {
        if (!one.isNameless && !isRound(one)) {
            cells.push_back(one.scalar.cell);
        }
    }
    return questions::arraysHolding(cells, trail.end().moment);
}

/// Shrinking counts less: only a divisor does harm that way.
double jumpBetween(const OriginChoice& before, const OriginChoice& now) {
    constexpr double kFromZero = 5;
    if (magnitudeOf(before) == 0 || magnitudeOf(now) == 0) {
        return magnitudeOf(now) != 0 ? kFromZero : 0;
    }
    const double rise = std::log(magnitudeOf(now)) - std::log(magnitudeOf(before));
    return std::max(rise, -rise / 2);
}

} // namespace

double magnitudeOf(const OriginChoice& choice) {
    return magnitudeOfText(choice.scalar.text());
}

bool isRound(const OriginChoice& choice) {
    constexpr int kDigits = 5;
    const double value = magnitudeOf(choice);
    return std::isfinite(value) && QString::number(value, 'g', kDigits).toDouble() == value;
}

QVector<OriginChoice> realOperands(const Trail& trail) {
    QVector<OriginChoice> all = trail.values();
    all.removeIf([](const OriginChoice& one) {
        return one.scalar.kind != u"real" || one.scalar.cell.bytes.size() > sizeof(double);
    });
    // A minimum or a maximum comes from one rank.
    const auto chosen = std::ranges::find_if(all, [&trail](const OriginChoice& one) {
        return trail.end().isReduction && one.scalar.text() == trail.end().value;
    });
    return chosen != all.end() ? QVector{*chosen} : all;
}

std::optional<OriginChoice> largestOperand(const Trail& trail) {
    const QVector<OriginChoice> all = realOperands(trail);
    const auto weight = [](const OriginChoice& one) { return std::pair(!isRound(one), magnitudeOf(one)); };
    return all.isEmpty() ? std::nullopt : std::optional(*std::ranges::max_element(all, {}, weight));
}

Task<Field> findField(Inquest& inquest, Trail& trail) {
    constexpr int kMostSearches = 12;
    constexpr int kLinksWithArrays = 3;
    constexpr std::uint64_t kEnoughBytes = 16 << 20;
    Field field;
    std::uint64_t bytes = 0;
    for (int searches = 0, links = 0; searches < kMostSearches; ++searches) {
        const OriginLink end = trail.end();
        if (end.kind >= seek::Link::Kind::Assigned && end.kind <= seek::Link::Kind::Computed &&
            (field.arrays.empty() || end.rank == field.rank)) {
            const auto arrays = co_await inquest.ask(end.rank, arraysQuery(trail));
            field = field.arrays.empty() ? Field{end.rank, end.event} : field;
            links += arrays.empty() ? 0 : 1;
            for (const growth::Array& one : arrays) {
                if (bytes < kEnoughBytes && std::ranges::count(field.arrays, one) == 0) {
                    field.arrays.push_back(one);
                    bytes += one.bytes * one.rows;
                }
            }
        }
        const std::optional<OriginChoice> next = largestOperand(trail);
        if (!next || links == kLinksWithArrays || bytes >= kEnoughBytes || goesRound(trail)) {
            break;
        }
        co_await extend(inquest, trail, *next);
    }
    co_return field;
}

Task<JumpEnd> followJump(Inquest& inquest, Trail& trail, OriginChoice before) {
    constexpr double kLeastJump = 0.2;
    Trail quiet = co_await trailOf(inquest, before);
    while (isSamePlace(trail.end(), quiet.end())) {
        const QVector<OriginChoice> now = realOperands(trail);
        const QVector<OriginChoice> then = realOperands(quiet);
        QVector<double> jumps;
        std::ranges::transform(then, now, std::back_inserter(jumps), jumpBetween);
        const qsizetype most = std::ranges::max_element(jumps) - jumps.begin();
        if (now.size() != then.size() || goesRound(trail)) {
            co_return JumpEnd::Open;
        }
        if (jumps.value(most) < kLeastJump) {
            co_return JumpEnd::SameOperands;
        }
        co_await extend(inquest, trail, now[most]);
        co_await extend(inquest, quiet, then[most]);
    }
    co_return trail.end().location.known() && quiet.end().kind != seek::Link::Kind::Unknown
        ? JumpEnd::NewWriter
        : JumpEnd::Open;
}

Task<> followWildValue(Inquest& inquest, Trail& trail) {
    const double wild = magnitudeOfText(trail.chain.links.first().value);
    const double least = std::min(std::pow(wild, 0.4), wild / 2); // it can be squared on its way
    while (!goesRound(trail)) {
        const QVector<OriginChoice> operands = realOperands(trail);
        const auto largest = std::ranges::max_element(operands, {}, magnitudeOf);
        if (largest == operands.end() || magnitudeOf(*largest) < least ||
            trail.end().kind == seek::Link::Kind::Produced) {
            break;
        }
        co_await extend(inquest, trail, *largest);
    }
    co_return Unit{};
}

} // namespace stopline::replay
