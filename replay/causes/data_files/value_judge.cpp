#include "replay/causes/data_files/value_judge.h"

#include <algorithm>
#include <cmath>

namespace stopline::data_files {

double ValueJudge::widenScale(double scale, double value) {
    constexpr double kLeastFill = 1e19;
    return std::abs(value) < kLeastFill ? std::max(scale, std::abs(value)) : scale;
}

double ValueJudge::allowance(const Pair& pair) const {
    constexpr double kFloatRounding = 1e-5;
    constexpr double kFloatResidue = 1e-7;
    constexpr double kDoubleResidue = 1e-13;
    const double given = m_request.absolute + m_request.relative * std::abs(pair.good);
    const double rounding = pair.type == Element::Type::Float
                                ? kFloatRounding * std::abs(pair.good) + kFloatResidue * pair.scale
                                : kDoubleResidue * pair.scale;
    return pair.type == Element::Type::Integer ? 0 : m_request.sameLayout ? given : std::max(given, rounding);
}

bool ValueJudge::differs(const Pair& pair) const {
    if (std::isfinite(pair.good) && std::isfinite(pair.bad)) {
        return std::abs(pair.good - pair.bad) > allowance(pair);
    }
    return pair.good != pair.bad && !(std::isnan(pair.good) && std::isnan(pair.bad));
}

void ValueJudge::add(const Pair& pair) {
    constexpr std::size_t kMostPairs = 1 << 20;
    constexpr double kLargestCount = 1e15;
    const auto isWhole = [](double value) {
        return std::abs(value) < kLargestCount && value == std::floor(value);
    };
    const auto magnitude = [](double value) { return widenScale(0, value); };
    if (m_count++ < (m_request.sameLayout ? 1 : kMostPairs)) {
        m_first.push_back(pair);
    }
    m_areWhole =
        m_areWhole && (pair.type == Element::Type::Integer || (isWhole(pair.good) && isWhole(pair.bad)));
    m_surplus += magnitude(pair.bad) - magnitude(pair.good);
    m_allowedSurplus += allowance({0, pair.type, magnitude(pair.good), 0, pair.scale});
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
        const auto fits = [&] { return !differs({0, pair.type, *partner, pair.bad, pair.scale}); };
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
    if (m_count == 0) {
        return std::nullopt;
    }
    const std::optional<Pair> found = m_request.sameLayout ? m_first.front()
                                      : m_areWhole         ? std::nullopt
                                                           : firstUnmoved();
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
