#include "replay/analyses/comparison/sections/section_match.h"

#include "replay/analyses/comparison/run_source.h"
#include "replay/analyses/comparison/sections/section_grid.h"

#include <cmath>

namespace stopline::compare {

namespace {

constexpr std::size_t kMostListedValues = 10;

/// The values of one run in ascending order, and what is known about them.
struct SortedPool {
    enum class State : std::uint8_t {
        Matched,
        Suspect, ///< its value occurs more often than in the other run
        Alone,   ///< the other run lacks its value
    };
    struct Entry {
        std::uint64_t key;
        std::size_t index;
        friend auto operator<=>(const Entry&, const Entry&) = default;
    };

    explicit SortedPool(const SectionPool& values) : pool(values), states(values.size()) {
        entries.reserve(values.size());
        for (std::size_t i = 0; i < values.size(); ++i) {
            entries.push_back({values.key(i), i});
        }
        std::ranges::sort(entries);
    }

    /// The first `most` indices with a state from `least` to `highest`.
    [[nodiscard]] std::vector<std::size_t> indices(State least, State highest, std::size_t most) const {
        std::vector<std::size_t> found;
        for (std::size_t i = 0; i < states.size() && found.size() < most; ++i) {
            if (states[i] >= least && states[i] <= highest) {
                found.push_back(i);
            }
        }
        return found;
    }

    const SectionPool& pool;
    std::vector<Entry> entries;
    std::vector<State> states;         ///< by index
    std::vector<std::size_t> leftOver; ///< positions in `entries`
};

class SectionMatcher {
  public:
    SectionMatcher(const SectionPool& good, const SectionPool& bad, const Tolerance& tolerance,
                   const std::function<void()>& tick)
        : m_good(good), m_bad(bad), m_tolerance(tolerance), m_tick(tick),
          m_sameLayout(good.sizes() == bad.sizes()) {}

    std::optional<SectionMismatch> run() {
        pairInOrder();
        if (m_good.leftOver.empty() && m_bad.leftOver.empty()) {
            return std::nullopt;
        }
        classify(m_good);
        classify(m_bad);
        SectionMismatch mismatch{summarise(m_good), summarise(m_bad), roundingBound()};
        for (const ElementPair pair :
             differencesOnGrids(m_good.pool, m_bad.pool, m_bad.leftOver.size(), kMostListedValues,
                                std::bind_front(&SectionMatcher::equal, this), m_tick)) {
            mismatch.bad.listed.push_back(listed(m_bad, pair.bad));
            mismatch.bad.listed.back().partner = m_good.pool.element(pair.good);
        }
        if (mismatch.bad.listed.empty()) {
            listWithPartners(mismatch.bad);
            listRest(m_bad, mismatch.bad);
        }
        listRest(m_good, mismatch.good);
        return mismatch;
    }

  private:
    using State = SortedPool::State;
    using Neighbours = std::vector<std::optional<std::uint64_t>>; ///< their keys
    struct Candidate {
        std::size_t index = 0;
        Neighbours neighbours;
        int score = 0; ///< of its best partner
        std::size_t partner = 0;
        double distance = HUGE_VAL;
    };

    [[nodiscard]] bool equal(std::uint64_t good, std::uint64_t bad) const {
        if (good == bad || m_tolerance.exact() || !m_good.pool.isReal()) {
            return good == bad;
        }
        const double right = m_good.pool.numberOf(good);
        return std::isfinite(right) && std::abs(right - m_good.pool.numberOf(bad)) <=
                                           m_tolerance.absolute + m_tolerance.relative * std::abs(right);
    }

    /// Pairing the least values first gives the most pairs.
    void pairInOrder() {
        const auto& good = m_good.entries;
        const auto& bad = m_bad.entries;
        for (std::size_t g = 0, b = 0; g < good.size() || b < bad.size(); m_tick()) {
            if (g < good.size() && b < bad.size() && equal(good[g].key, bad[b].key)) {
                ++g;
                ++b;
            } else if (b == bad.size() || (g < good.size() && good[g].key < bad[b].key)) {
                m_good.leftOver.push_back(g++);
            } else {
                m_bad.leftOver.push_back(b++);
            }
        }
    }

    [[nodiscard]] double roundingBound() const {
        constexpr double kRounding = 1e-12;
        const SectionPool& pool = m_good.pool;
        if (!pool.isReal() || m_good.entries.empty()) {
            return 0;
        }
        const double bound = kRounding * std::max(std::abs(pool.numberOf(m_good.entries.front().key)),
                                                  std::abs(pool.numberOf(m_good.entries.back().key)));
        const auto isNear = [&](const SortedPool::Entry& good, const SortedPool::Entry& bad) {
            return equal(good.key, bad.key) ||
                   std::abs(pool.numberOf(good.key) - pool.numberOf(bad.key)) < bound;
        };
        return std::isfinite(bound) && std::ranges::equal(m_good.entries, m_bad.entries, isNear) ? bound : 0;
    }

    /// The entries of `side` that count as equal to a value of `own`.
    [[nodiscard]] std::span<const SortedPool::Entry> equalTo(std::uint64_t key, const SortedPool& own,
                                                             const SortedPool& side) const {
        const auto isEqual = [&](const SortedPool::Entry& entry) {
            return &own == &m_good ? equal(key, entry.key) : equal(entry.key, key);
        };
        const auto first = std::ranges::partition_point(
            side.entries, [&](const auto& entry) { return entry.key < key && !isEqual(entry); });
        return {first, std::partition_point(first, side.entries.end(), isEqual)};
    }

    [[nodiscard]] const SortedPool& otherThan(const SortedPool& side) const {
        return &side == &m_good ? m_bad : m_good;
    }

    void classify(SortedPool& side) const {
        const SortedPool::Entry* marked = side.entries.data();
        for (const std::size_t position : side.leftOver) {
            m_tick();
            const SortedPool::Entry& entry = side.entries[position];
            if (equalTo(entry.key, side, otherThan(side)).empty()) {
                side.states[entry.index] = State::Alone;
                continue;
            }
            const auto equals = equalTo(entry.key, side, side);
            for (marked = std::max(marked, equals.data()); marked < equals.data() + equals.size(); ++marked) {
                side.states[marked->index] = std::max(side.states[marked->index], State::Suspect);
            }
        }
    }

    [[nodiscard]] UnmatchedValues summarise(const SortedPool& side) const {
        struct Box {
            std::size_t count = 0;
            SectionPool::Position lowest;
            SectionPool::Counters highest;
        };
        std::map<RankId, Box> boxes;
        for (const std::size_t index : side.indices(State::Alone, State::Alone, SIZE_MAX)) {
            m_tick();
            const SectionPool::Position position = side.pool.positionOf(index);
            Box& box = boxes.try_emplace(side.pool.rankOf(position.part), 0, position, position.counters)
                           .first->second;
            ++box.count;
            for (std::size_t i = 0; i < std::min(position.counters.size(), box.highest.size()); ++i) {
                box.lowest.counters[i] = std::min(box.lowest.counters[i], position.counters[i]);
                box.highest[i] = std::max(box.highest[i], position.counters[i]);
            }
        }
        UnmatchedValues values{side.pool.size(), side.leftOver.size(), {}, {}};
        for (const auto& [rank, box] : boxes) {
            values.regions.push_back(
                {rank, box.count, side.pool.nameOf(box.lowest.part, box.lowest.counters, box.highest)});
        }
        return values;
    }

    [[nodiscard]] static Neighbours neighbourKeys(const SortedPool& side, std::size_t index) {
        Neighbours keys;
        for (const auto neighbour : side.pool.neighboursOf(index)) {
            keys.push_back(neighbour ? std::optional(side.pool.key(*neighbour)) : std::nullopt);
        }
        return keys;
    }

    /// How much the neighbours suggest that two elements are the same one of the whole problem. A neighbour
    /// with the value of either says little, because that is usual in a uniform region.
    [[nodiscard]] int likeness(const Candidate& good, const Candidate& bad) const {
        constexpr int kSamePlace = 100;
        int score = m_sameLayout && good.index == bad.index ? kSamePlace : 0;
        for (std::size_t i = 0; i < std::min(good.neighbours.size(), bad.neighbours.size()); ++i) {
            const auto& there = good.neighbours[i];
            const auto& here = bad.neighbours[i];
            if (there && here && equal(*there, *here)) {
                score += equal(*there, m_bad.pool.key(bad.index)) || equal(m_good.pool.key(good.index), *here)
                             ? 1
                             : 3;
            }
        }
        return score;
    }

    /// Those with most matched neighbours, as these can tell their partner.
    [[nodiscard]] static std::vector<std::size_t> mostExposed(const SortedPool& side, std::size_t most) {
        constexpr std::size_t kMostRated = 1 << 16;
        std::vector<std::pair<std::ptrdiff_t, std::size_t>> rated;
        for (const std::size_t index : side.indices(State::Alone, State::Alone, kMostRated)) {
            rated.emplace_back(-std::ranges::count_if(side.pool.neighboursOf(index),
                                                      [&side](const auto& one) {
                                                          return one && side.states[*one] != State::Alone;
                                                      }),
                               index);
        }
        std::ranges::sort(rated);
        std::vector<std::size_t> indices;
        for (std::size_t i = 0; i < std::min(most, rated.size()); ++i) {
            indices.push_back(rated[i].second);
        }
        return indices;
    }

    /// A few elements that are surely wrong are held against all doubtful ones of the other run.
    void listWithPartners(UnmatchedValues& values) const {
        constexpr std::size_t kMostSeeds = 32;
        constexpr std::size_t kMostOthers = 1 << 21;
        const bool fromBad = !values.regions.empty();
        const SortedPool& own = fromBad ? m_bad : m_good;
        const SortedPool& other = otherThan(own);
        std::vector<Candidate> seeds;
        for (const std::size_t index : mostExposed(own, kMostSeeds)) {
            seeds.push_back({index, neighbourKeys(own, index)});
        }
        for (const std::size_t index :
             other.indices(State::Suspect, State::Alone, seeds.empty() ? 0 : kMostOthers)) {
            m_tick();
            const Candidate candidate{index, neighbourKeys(other, index)};
            for (Candidate& seed : seeds) {
                const int score = fromBad ? likeness(candidate, seed) : likeness(seed, candidate);
                const double distance = std::abs(own.pool.numberOf(own.pool.key(seed.index)) -
                                                 other.pool.numberOf(other.pool.key(index)));
                if (score > seed.score || (score == seed.score && distance < seed.distance)) {
                    seed = {seed.index, std::move(seed.neighbours), score, index, distance};
                }
            }
        }
        std::ranges::stable_sort(seeds, std::greater(), &Candidate::score);
        std::vector<std::size_t> taken;
        for (const Candidate& seed : seeds) {
            const std::size_t index = fromBad ? seed.index : seed.partner;
            if (seed.score > 0 && values.listed.size() < kMostListedValues &&
                std::ranges::count(taken, index) == 0) {
                taken.push_back(index);
                values.listed.push_back(listed(m_bad, index));
                values.listed.back().partner = m_good.pool.element(fromBad ? seed.partner : seed.index);
            }
        }
    }

    [[nodiscard]] UnmatchedValues::Listed listed(const SortedPool& side, std::size_t index) const {
        const std::uint64_t key = side.pool.key(index);
        return {side.pool.element(index), equalTo(key, side, side).size(),
                equalTo(key, side, otherThan(side)).size()};
    }

    /// Of a value that only occurs too often, one element is enough.
    void listRest(const SortedPool& side, UnmatchedValues& values) const {
        std::vector<std::size_t> indices = side.indices(State::Alone, State::Alone, 2 * kMostListedValues);
        for (std::size_t i = 0; i < side.leftOver.size() && indices.size() < 2 * kMostListedValues; ++i) {
            const SortedPool::Entry& entry = side.entries[side.leftOver[i]];
            if (side.states[entry.index] == State::Suspect &&
                (i == 0 || !equal(side.entries[side.leftOver[i - 1]].key, entry.key))) {
                indices.push_back(entry.index);
            }
        }
        for (const std::size_t index : indices) {
            const UnmatchedValues::Listed next = listed(side, index);
            const auto repeats = [&next](const UnmatchedValues::Listed& one) {
                const SectionElement& a = one.element;
                const SectionElement& b = next.element;
                return next.occursThere > 0 ? a.scalar.cell.bytes == b.scalar.cell.bytes
                                            : a.rank == b.rank && a.visit.number == b.visit.number &&
                                                  a.scalar.expression == b.scalar.expression;
            };
            if (values.listed.size() < kMostListedValues && std::ranges::none_of(values.listed, repeats)) {
                values.listed.push_back(next);
            }
        }
    }

    SortedPool m_good;
    SortedPool m_bad;
    Tolerance m_tolerance;
    const std::function<void()>& m_tick;
    bool m_sameLayout; ///< each rank has as many values as in the other run
};

} // namespace

std::optional<SectionMismatch> matchSections(const SectionPool& good, const SectionPool& bad,
                                             const Tolerance& tolerance, const std::function<void()>& tick) {
    if (good.size() > 0 && bad.size() > 0 && good.isReal() != bad.isReal()) {
        throw CompareError("the section has real numbers in one run and integers in the other");
    }
    return SectionMatcher(good, bad, tolerance, tick).run();
}

} // namespace stopline::compare
