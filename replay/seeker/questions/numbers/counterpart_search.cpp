#include "replay/seeker/questions/numbers/counterpart_search.h"

#include <algorithm>
#include <stdexcept>

namespace stopline::numbers {

namespace {

constexpr std::uint64_t bitsAt(std::size_t position) {
    return std::uint64_t{3} << 2 * position;
}

} // namespace

void PatternSearch::look(const Neighbourhoods::Window& window) {
    const Operation& centre = window.centre().operation;
    if (magnitudeOf(centre.result) == magnitudeOf(m_wanted.result) && centre.kind == m_wanted.kind &&
        magnitudeOf(centre.first) == magnitudeOf(m_wanted.first) && !hasEnough()) {
        m_source = window.centre().source;
        m_found.line = m_source.line;
        for (std::size_t i = 0; i < Neighbourhoods::kLength; ++i) {
            m_found.operations.push_back(window[i].operation);
        }
    }
}

Pattern PatternSearch::finish() {
    m_windows.flush([this](const Neighbourhoods::Window& window) { look(window); });
    return m_found;
}

CounterpartSearch::CounterpartSearch(Pattern pattern, bool isCoarse)
    : m_pattern(std::move(pattern)), m_isCoarse(isCoarse) {
    if (m_pattern.operations.size() != Neighbourhoods::kLength) {
        throw std::invalid_argument("the operations around the wrong number are not known");
    }
    std::uint64_t bit = 1;
    for (const Operation& one : m_pattern.operations) {
        const Grid grid(one.isSingle, isCoarse);
        for (const double operand : {one.first, one.second}) {
            if (operand != 0) {
                slotOf(one.kind, operand, grid.cellOf(operand), true).matches |= bit;
                slotOf(one.kind, operand, grid.nearCellOf(operand), true).matches |= bit;
            }
            bit <<= 1;
        }
    }
}

inline CounterpartSearch::Slot& CounterpartSearch::slotOf(Operation::Kind kind, double operand,
                                                          std::uint64_t cell, bool claims) {
    const std::uint64_t key = cell * 16 + (operand < 0 ? 8 : 0) + std::uint64_t(kind) + 1;
    std::size_t index = mixed(key) % m_slots.size();
    while (m_slots[index].key != key && m_slots[index].key != 0) {
        index = (index + 1) % m_slots.size();
    }
    if (claims) {
        m_slots[index].key = key;
    }
    return m_slots[index];
}

void CounterpartSearch::add(const Operation& operation, const Source& source) {
    const Grid grid(operation.isSingle, m_isCoarse);
    look(m_windows.push(
        {operation, source,
         slotOf(operation.kind, operation.first, grid.cellOf(operation.first)).matches |
             slotOf(operation.kind, operation.second, grid.cellOf(operation.second)).matches}));
}

/// An equal operand counts most at the same distance from the centre, and within the centre's statement.
/// Another version of a loop can have it at another distance.
void CounterpartSearch::look(const Neighbourhoods::Window& window) {
    constexpr std::size_t kMostFound = 4;
    constexpr int kLineWeight = 6;
    constexpr int kSharedWeight = 40; // one of a root's operands is nearly always right
    constexpr std::uint64_t kNear = std::uint64_t{0x3ffff} << 2 * (Pattern::kRadius - 4);
    const Neighbourhoods::Item& centre = window.centre();
    const Operation& root = m_pattern.operations[Pattern::kRadius];
    const bool isAtLine = centre.source.line == m_pattern.line;
    const int shared = std::popcount(centre.matches & bitsAt(Pattern::kRadius));
    if (centre.operation.kind != root.kind || centre.source.visit == 0 || (!isAtLine && shared == 0)) {
        return;
    }
    if (shared == 0 && m_hasShared) {
        return;
    }
    m_hasShared = m_hasShared || (shared != 0 && isAtLine);
    std::uint64_t anywhere = 0;
    std::uint64_t inPlace = 0;
    for (std::size_t i = 0; i < Neighbourhoods::kLength; ++i) {
        anywhere |= window[i].matches;
        inPlace |= window[i].matches & bitsAt(i);
    }
    const int score = std::popcount(anywhere) + std::popcount(inPlace) + 2 * std::popcount(inPlace & kNear) +
                      (shared != 0 ? kSharedWeight : 0) + (isAtLine ? kLineWeight : 0);
    if (m_best.size() == kMostFound && score <= m_best.back().score) {
        return;
    }
    const auto same = std::ranges::find(m_best, centre.operation.result,
                                        [](const Found& one) { return one.item.operation.result; });
    if (same == m_best.end()) {
        m_best.push_back({centre, score});
    } else if (score > same->score) {
        *same = {centre, score};
    } else {
        return;
    }
    std::ranges::stable_sort(m_best, std::greater(), &Found::score);
    m_best.resize(std::min(m_best.size(), kMostFound));
}

std::vector<CounterpartSearch::Found> CounterpartSearch::finish() {
    m_windows.flush([this](const Neighbourhoods::Window& window) { look(window); });
    return m_best;
}

} // namespace stopline::numbers
