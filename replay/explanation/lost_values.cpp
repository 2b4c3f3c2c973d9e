#include "replay/explanation/lost_values.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <functional>

namespace stopline::explain {

namespace {

/// A double in a block of memory.
struct Slot {
    const seek::Cell* block;
    std::ptrdiff_t offset;

    [[nodiscard]] Slot operator+(std::ptrdiff_t count) const { return {block, offset + count * 8}; }
    [[nodiscard]] seek::Address address() const { return block->address + seek::Address(offset); }
    [[nodiscard]] seek::Cell cell() const { return {address(), block->bytes.substr(std::size_t(offset), 8)}; }
    /// NaN outside the block.
    [[nodiscard]] double bits() const {
        double number = NAN;
        if (offset >= 0 && offset + 8 <= std::ssize(block->bytes)) {
            std::memcpy(&number, block->bytes.data() + offset, sizeof number);
        }
        return number;
    }
    /// False for pointers, integers and most text.
    [[nodiscard]] bool holdsNumber() const {
        return bits() == 0 || (std::abs(bits()) > 1e-100 && std::abs(bits()) < 1e20);
    }
    /// 0 without a number, and for the residue of rounding.
    [[nodiscard]] double value() const { return holdsNumber() && std::abs(bits()) > 1e-10 ? bits() : 0; }
};

void forEachNumber(const RankMemory& memory, const auto& visit) {
    for (const seek::Cell& block : memory) {
        for (Slot slot{&block, std::ptrdiff_t(-block.address % 8)}; slot.offset < std::ssize(block.bytes);
             slot = slot + 1) {
            if (slot.value() != 0) {
                visit(slot);
            }
        }
    }
}

double distanceOf(double one, double other) {
    return one == other ? 0 : std::abs(one - other) / std::max(std::abs(one), std::abs(other));
}

class ValueIndex {
  public:
    struct Entry {
        double value;
        Slot slot;
        std::size_t rank;
    };

    ValueIndex(const std::vector<RankMemory>& ranks, double tolerance) : m_tolerance(tolerance) {
        for (std::size_t rank = 0; rank < ranks.size(); ++rank) {
            forEachNumber(ranks[rank], [&](Slot slot) { m_entries.push_back({slot.value(), slot, rank}); });
        }
        std::ranges::sort(m_entries, {}, &Entry::value);
    }

    [[nodiscard]] std::span<const Entry> near(double value) const {
        const double margin = std::abs(value) * m_tolerance;
        return {std::ranges::lower_bound(m_entries, value - margin, {}, &Entry::value),
                std::ranges::upper_bound(m_entries, value + margin, {}, &Entry::value)};
    }

  private:
    double m_tolerance;
    std::vector<Entry> m_entries;
};

/// Finds the place of a lost value in the other run. A landmark is a value that both runs have, and that
/// differs from its neighbour. The counterpart lies as far from a copy of the nearest landmark.
class Alignment {
  public:
    struct Counterpart {
        ValueIndex::Entry entry;
        int evidence;    ///< the distinct numbers around the landmark that are the same in both runs
        int breadth = 0; ///< the same in a wider range
    };
    static constexpr std::ptrdiff_t kAdjacent = 3;

    Alignment(const RankMemory& own, const ValueIndex& index, double tolerance)
        : m_index(index), m_tolerance(tolerance) {
        forEachNumber(own, [this](Slot slot) {
            if ((areDistinct(slot, slot + 1) || areDistinct(slot, slot + -1)) &&
                !m_index.near(slot.value()).empty()) {
                m_landmarks.push_back(slot);
            }
        });
        std::ranges::sort(m_landmarks, {}, &Slot::address);
    }

    /// The distances of the nearest landmarks on both sides, in elements.
    [[nodiscard]] std::vector<std::ptrdiff_t> landmarksNear(Slot lost) const {
        const auto next = std::ranges::lower_bound(m_landmarks, lost.address(), {}, &Slot::address);
        std::vector<std::ptrdiff_t> distances;
        for (const Slot one : std::span(next - std::min(next - m_landmarks.begin(), kAdjacent),
                                        next + std::min(m_landmarks.end() - next, kAdjacent))) {
            if (one.block == lost.block) {
                distances.push_back((one.offset - lost.offset) / 8);
            }
        }
        return distances;
    }

    /// Among those with the most evidence, it has the closest value.
    [[nodiscard]] std::optional<Counterpart> counterpartOf(Slot lost) const {
        constexpr std::size_t kMostCopies = 256;
        const auto meritOf = [&lost](const Counterpart& one) {
            return std::pair(one.evidence, -distanceOf(one.entry.value, lost.value()));
        };
        std::optional<Counterpart> best;
        for (const std::ptrdiff_t away : landmarksNear(lost)) {
            const Slot landmark = lost + away;
            const std::ptrdiff_t next = away < 0 ? -1 : 1;
            const auto copies = m_index.near(landmark.value());
            for (const ValueIndex::Entry& copy : copies.first(std::min(copies.size(), kMostCopies))) {
                const Slot slot = copy.slot + -away;
                if (!slot.holdsNumber() || !agree(landmark + next, copy.slot + next)) {
                    continue;
                }
                const Counterpart one{{slot.value(), slot, copy.rank},
                                      evidenceFor(landmark, copy.slot, 8, 4)};
                if ((!best || meritOf(one) > meritOf(*best)) &&
                    (std::abs(away) <= kAdjacent || continuesAlike(landmark, copy.slot, away))) {
                    best = one;
                }
            }
        }
        if (best) {
            best->breadth = evidenceFor(lost, best->entry.slot, 128, 12);
        }
        return best;
    }

  private:
    [[nodiscard]] bool agree(Slot own, Slot other) const {
        return distanceOf(own.value(), other.value()) <= m_tolerance;
    }
    [[nodiscard]] bool areDistinct(Slot one, Slot other) const {
        return distanceOf(one.value(), other.value()) > 100 * m_tolerance;
    }

    [[nodiscard]] int evidenceFor(Slot own, Slot other, std::ptrdiff_t reach, int enough) const {
        int count = 0;
        std::optional<Slot> previous;
        for (std::ptrdiff_t away = -reach; away <= reach && count < enough; ++away) {
            if ((own + away).value() != 0 && agree(own + away, other + away) &&
                (!previous || areDistinct(own + away, *previous))) {
                previous = own + away;
                ++count;
            }
        }
        return count;
    }

    /// If ranks divide the slowest dimension, whole rows are wrong, and the rows have the same length in both
    /// runs. The values then agree for at least as far beyond the landmark as the lost one lies before it.
    [[nodiscard]] bool continuesAlike(Slot own, Slot other, std::ptrdiff_t length) const {
        constexpr std::ptrdiff_t kSamples = 32;
        std::ptrdiff_t numbers = 0;
        std::ptrdiff_t agreeing = 0;
        for (std::ptrdiff_t i = 1; i <= kSamples; ++i) {
            const std::ptrdiff_t away = length * i / kSamples;
            if ((own + away).value() != 0) {
                ++numbers;
                agreeing += agree(own + away, other + away) ? 1 : 0;
            }
        }
        return 4 * numbers > kSamples && 8 * agreeing >= 7 * numbers;
    }

    const ValueIndex& m_index;
    double m_tolerance;
    std::vector<Slot> m_landmarks;
};

/// Unrelated scalars seldom have the same magnitude. The components of a cell can lie side by side.
bool isInArray(Slot slot) {
    constexpr std::ptrdiff_t kMostComponents = 8;
    for (std::ptrdiff_t stride = 1; stride <= kMostComponents; ++stride) {
        int similar = 0;
        for (std::ptrdiff_t away = -4; away <= 4; ++away) {
            const double other = (slot + away * stride).value();
            similar += distanceOf(std::abs(other), std::abs(slot.value())) < 0.99 ? 1 : 0;
        }
        if (similar >= 7) {
            return true;
        }
    }
    return false;
}

/// `isCopy` tells by the counterpart's value that a cell is only an old copy. Such cells are not lost.
void choosePair(const std::vector<Slot>& lost, const Alignment& alignment,
                const std::function<bool(double)>& isCopy, LostValues& found) {
    constexpr std::size_t kSamples = 2000;
    const auto isAdjacent = [](std::ptrdiff_t away) { return std::abs(away) <= Alignment::kAdjacent; };
    std::tuple<int, int, bool, double> best(0, 0, false, 0);
    for (std::size_t i = 0; i < lost.size(); ++i) {
        const Slot slot = lost[i];
        if (i % (lost.size() / kSamples + 1) != 0 &&
            std::ranges::none_of(alignment.landmarksNear(slot), isAdjacent)) {
            continue;
        }
        const auto counterpart = alignment.counterpartOf(slot);
        // Beside one constant, the cell can belong to any array that has this constant.
        if (!counterpart || counterpart->evidence < 2) {
            continue;
        }
        const double value = counterpart->entry.value;
        STOPLINE_ASSERT(value != slot.value(), "no rank of the other run has a lost value");
        // A small difference is hard to follow, but another magnitude may be that of an unrelated cell.
        const std::tuple score(counterpart->evidence, counterpart->breadth,
                               distanceOf(value, slot.value()) < 0.9, std::abs(value - slot.value()));
        if (isCopy(value)) {
            found.addresses.erase(slot.address());
        } else if (score > best) {
            best = score;
            found.pair = {slot.cell(), counterpart->entry.rank, counterpart->entry.slot.cell()};
        }
    }
}

} // namespace

LostValues findLostValues(const RankMemory& own, const std::vector<RankMemory>& others,
                          const std::set<seek::Address>& among, double tolerance,
                          const std::vector<RankMemory>& siblings) {
    constexpr std::size_t kMostValues = 200'000;
    const ValueIndex index(others, tolerance);
    LostValues found;
    std::vector<Slot> lost;
    forEachNumber(own, [&](Slot slot) {
        if (lost.size() < kMostValues && (among.empty() ? isInArray(slot) : among.contains(slot.address())) &&
            index.near(slot.value()).empty()) {
            lost.push_back(slot);
            found.addresses.insert(slot.address());
        }
    });
    if (lost.empty()) {
        return found;
    }
    // The owner of a ghost cell has the other run's value. A symmetric field has it several times.
    const ValueIndex owners(siblings, tolerance);
    const std::vector<RankMemory> alone(siblings.empty() ? 0 : 1, own);
    const ValueIndex here(alone, tolerance);
    const auto isCopy = [&](double value) {
        const std::size_t elsewhere = owners.near(value).size();
        return elsewhere != 0 && elsewhere + here.near(value).size() >= index.near(value).size();
    };
    choosePair(lost, Alignment(own, index, tolerance), isCopy, found);
    return found;
}

} // namespace stopline::explain
