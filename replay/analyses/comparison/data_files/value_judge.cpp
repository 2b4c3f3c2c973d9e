#include "replay/analyses/comparison/data_files/value_judge.h"

#include <algorithm>
#include <cmath>

namespace stopline::data_files {

namespace {

constexpr double kDoubleResidue = 1e-13;
constexpr double kFaintValue = 1e-10;

double residueOf(const ValueJudge::Pair& pair) {
    constexpr double kFloatResidue = 1e-7;
    return (pair.type == Element::Type::Float ? kFloatResidue : kDoubleResidue) * pair.scale.common;
}

/// Large reals are whole because they lack the bits for a fraction.
bool mayBeCount(Element::Type type, double value) {
    const double limit = type == Element::Type::Float ? 0x1p20 : 0x1p31;
    return type == Element::Type::Integer || (std::abs(value) < limit && value == std::floor(value));
}

} // namespace

double ordinaryMagnitude(double value) {
    constexpr double kLeastFill = 1e19;
    return std::abs(value) < kLeastFill ? std::abs(value) : 0;
}

Scale Scale::of(std::span<const double> values, std::span<const double> fills) {
    constexpr std::size_t kSamples = 512;
    constexpr std::size_t kLongestHeader = 16;
    std::vector<double> sizes;
    for (std::size_t i = 0; i < values.size(); i += values.size() / kSamples | 1U) {
        if (std::isnormal(values[i]) && std::ranges::find(fills, values[i]) == fills.end()) {
            sizes.push_back(std::abs(values[i]));
        }
    }
    if (sizes.empty()) {
        return {};
    }
    std::ranges::sort(sizes, std::greater());
    const double frequent = sizes[sizes.size() / 10];
    sizes.erase(std::unique(sizes.begin(), sizes.end()), sizes.end());
    const double varied = sizes.size() > 1 ? sizes[std::min(kLongestHeader, sizes.size() * 3 / 4)] : 0;
    return {std::min(frequent, varied), sizes.front()};
}

double ValueJudge::allowance(Element::Type type, double good) const {
    constexpr double kFloatRounding = 1e-5;
    if (type == Element::Type::Integer) {
        return 0;
    }
    const double given = m_request.absolute + m_request.relative * std::abs(good);
    const bool isCoarse = type == Element::Type::Float && !m_request.sameLayout;
    return isCoarse ? std::max(given, kFloatRounding * std::abs(good)) : given;
}

bool ValueJudge::agrees(const Pair& pair) const {
    constexpr double kSmallShare = 1e-3;
    if (!std::isfinite(pair.good) || !std::isfinite(pair.bad)) {
        return pair.good == pair.bad || (std::isnan(pair.good) && std::isnan(pair.bad));
    }
    const double distance = std::abs(pair.good - pair.bad);
    if (distance <= allowance(pair.type, pair.good)) {
        return true;
    }
    if (m_request.sameLayout || pair.type == Element::Type::Integer || distance > residueOf(pair)) {
        return false;
    }
    const bool cancels = distance < kFaintValue && pair.good * pair.bad <= 0;
    return m_array.isOneQuantity || cancels || distance <= kSmallShare * std::abs(pair.good);
}

bool ValueJudge::mayBeRounding(const Pair& pair) const {
    const double limit = std::max(
        {residueOf(pair), 1.5 * m_array.quantum, std::min(kFaintValue, kDoubleResidue * pair.scale.largest)});
    return !m_request.sameLayout && pair.type != Element::Type::Integer &&
           std::abs(pair.good - pair.bad) <= limit;
}

void ValueJudge::add(const Pair& pair) {
    constexpr std::size_t kMostPairs = 1 << 20;
    if (mayBeRounding(pair)) {
        m_hasDoubt = true;
        return;
    }
    if (m_count++ < (m_request.sameLayout ? 1 : kMostPairs)) {
        m_first.push_back(pair);
    }
    m_areWhole = m_areWhole && mayBeCount(pair.type, pair.good) && mayBeCount(pair.type, pair.bad);
    m_surplus += ordinaryMagnitude(pair.bad) - ordinaryMagnitude(pair.good);
    m_allowedSurplus += allowance(pair.type, ordinaryMagnitude(pair.good)) + residueOf(pair);
}

std::optional<ValueJudge::Pair> ValueJudge::firstUnmoved() const {
    if (m_count > m_first.size()) {
        return std::abs(m_surplus) > m_allowedSurplus ? std::optional(m_first.front()) : std::nullopt;
    }
    const auto isLess = [](double one, double other) {
        return std::isnan(other) ? !std::isnan(one) : one < other;
    };
    std::vector<double> good;
    good.reserve(m_first.size());
    for (const Pair& pair : m_first) {
        good.push_back(pair.good);
    }
    std::vector<Pair> bad = m_first;
    std::ranges::sort(good, isLess);
    std::ranges::sort(bad, isLess, &Pair::bad);
    std::optional<Pair> first;
    auto partner = good.begin();
    for (const Pair& pair : bad) {
        const auto fits = [&] {
            const Pair moved{0, pair.type, *partner, pair.bad, pair.scale};
            return agrees(moved) || mayBeRounding(moved);
        };
        while (partner != good.end() && !fits() && isLess(*partner, pair.bad)) {
            ++partner;
        }
        if (partner != good.end() && fits()) {
            ++partner;
        } else if (!first || pair.position < first->position) {
            first = pair;
        }
    }
    return first;
}

std::optional<ValueJudge::Pair> ValueJudge::conclude(const std::string& array, Answer& answer) const {
    if (m_hasDoubt) {
        answer.doubt = array + " has small differences, which may be rounding errors";
    }
    if (m_count == 0) {
        return std::nullopt;
    }
    std::optional<Pair> found;
    if (m_request.sameLayout) {
        found = m_first.front();
    } else if (!m_areWhole) {
        found = firstUnmoved();
    }
    if (found) {
        answer.differing += m_count;
    } else {
        answer.gap = array +
                     (m_areWhole ? " differs in whole numbers" : " has the same values in another order") +
                     ", which can depend on the layout";
    }
    return found;
}

} // namespace stopline::data_files
