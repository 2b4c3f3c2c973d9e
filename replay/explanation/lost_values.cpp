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

std::optional<Slot> slotAt(const RankMemory& memory, seek::Address address) {
    const auto block = std::ranges::find_if(
        memory, [address](const seek::Cell& one) { return address - one.address < one.bytes.size(); });
    return block != memory.end() ? std::optional(Slot{&*block, std::ptrdiff_t(address - block->address)})
                                 : std::nullopt;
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
/// The cell's own earlier value is a landmark too.
class Alignment {
  public:
    struct Counterpart {
        ValueIndex::Entry entry;
        int evidence;    ///< the distinct numbers around the landmark that are the same in both runs
        int breadth = 0; ///< the same in a wider range, now and earlier
        History history = History::Unknown;
    };
    static constexpr std::ptrdiff_t kAdjacent = 3;

    /// `index` is that of `others`.
    Alignment(const RankMemory& own, const std::vector<RankMemory>& others, const ValueIndex& index,
              const EarlierMemory& earlier, double tolerance)
        : m_others(others), m_index(index), m_earlier(earlier), m_earlierIndex(earlier.others, tolerance),
          m_tolerance(tolerance) {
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

    /// Among those with the best history and the most evidence, it has the closest value.
    [[nodiscard]] std::optional<Counterpart> counterpartOf(Slot lost) const {
        constexpr std::size_t kMostCopies = 256;
        const auto meritOf = [&lost](const Counterpart& one) {
            return std::tuple(one.evidence >= 2, one.history, one.evidence,
                              -distanceOf(one.entry.value, lost.value()));
        };
        const std::optional<Slot> old = slotAt(m_earlier.own, lost.address());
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
                Counterpart one{{slot.value(), slot, copy.rank}, evidenceFor(landmark, copy.slot, 8, 4)};
                one.history = historyOf(old, lost, one.entry);
                if ((!best || meritOf(one) > meritOf(*best)) &&
                    (std::abs(away) <= kAdjacent || continuesAlike(landmark, copy.slot, away))) {
                    best = one;
                }
            }
        }
        const auto equals = old && old->value() != 0 ? m_earlierIndex.near(old->value())
                                                     : std::span<const ValueIndex::Entry>();
        for (const ValueIndex::Entry& copy : equals.first(std::min(equals.size(), kMostCopies))) {
            // Other arrays can have been copies of this one, so the runs must still agree somewhere near.
            const std::optional<Slot> slot = slotAt(m_others[copy.rank], copy.slot.address());
            const int evidence = slot && slot->holdsNumber() ? evidenceFor(*old, copy.slot, 8, 4) : 0;
            if (evidence >= 2) {
                const Counterpart one{{slot->value(), *slot, copy.rank},
                                      std::min(evidence, 2 + evidenceFor(lost, *slot, 128, 2)),
                                      0,
                                      History::Agrees};
                best = !best || meritOf(one) > meritOf(*best) ? one : best;
            }
        }
        if (best) {
            const std::optional<Slot> other = earlierSlotOf(best->entry);
            best->breadth = evidenceFor(lost, best->entry.slot, 128, 12) +
                            (old && other ? evidenceFor(*old, *other, 128, 12) : 0);
        }
        return best;
    }

    /// Those with the most evidence, evenly spread over the memory.
    [[nodiscard]] std::vector<LostValues::Pair> lookalikesOf(Slot lost) const {
        constexpr std::size_t kMostCells = 8;
        const std::optional<Slot> old = slotAt(m_earlier.own, lost.address());
        std::vector<LostValues::Pair> all;
        int most = 0;
        for (const ValueIndex::Entry& copy : old && old->value() != 0
                                                 ? m_earlierIndex.near(old->value())
                                                 : std::span<const ValueIndex::Entry>()) {
            const std::optional<Slot> slot = slotAt(m_others[copy.rank], copy.slot.address());
            if (!slot || !slot->holdsNumber() ||
                !(agree(*old + 1, copy.slot + 1) && agree(*old + -1, copy.slot + -1))) {
                continue;
            }
            const int evidence = evidenceFor(*old, copy.slot, 8, 4);
            all.resize(evidence > most ? 0 : all.size());
            most = std::max(most, evidence);
            if (evidence == most) {
                all.push_back({lost.cell(), copy.rank, slot->cell(), History::Agrees});
            }
        }
        std::ranges::sort(all, {}, [](const auto& one) { return std::pair(one.rank, one.other.address); });
        const std::size_t count = std::min(all.size(), kMostCells);
        std::vector<LostValues::Pair> chosen;
        chosen.reserve(count);
        for (std::size_t i = 0; i < count; ++i) {
            chosen.push_back(all[(2 * i + 1) * all.size() / (2 * count)]);
        }
        return chosen;
    }

  private:
    [[nodiscard]] std::optional<Slot> earlierSlotOf(const ValueIndex::Entry& other) const {
        return other.rank < m_earlier.others.size()
                   ? slotAt(m_earlier.others[other.rank], other.slot.address())
                   : std::nullopt;
    }
    /// An earlier difference counts only if it is not much smaller than the present one.
    [[nodiscard]] History historyOf(const std::optional<Slot>& old, Slot lost,
                                    const ValueIndex::Entry& other) const {
        constexpr double kNegligible = 1e-5;
        const std::optional<Slot> otherOld = old ? earlierSlotOf(other) : std::nullopt;
        if (!old || !otherOld || (old->value() == 0 && otherOld->value() == 0)) {
            return History::Unknown;
        }
        return agree(*old, *otherOld) || std::abs(old->value() - otherOld->value()) <
                                             kNegligible * std::abs(lost.value() - other.value)
                   ? History::Agrees
                   : History::Differs;
    }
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

    const std::vector<RankMemory>& m_others;
    const ValueIndex& m_index;
    const EarlierMemory& m_earlier;
    ValueIndex m_earlierIndex;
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
    std::tuple<bool, int, History, int, bool, double> best;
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
        const std::tuple score(counterpart->history != History::Differs, counterpart->evidence,
                               counterpart->history, counterpart->breadth,
                               distanceOf(value, slot.value()) < 0.9, std::abs(value - slot.value()));
        if (isCopy(value)) {
            found.addresses.erase(slot.address());
        } else if (score > best) {
            best = score;
            found.pair = {slot.cell(), counterpart->entry.rank, counterpart->entry.slot.cell(),
                          counterpart->history};
        }
    }
}

} // namespace

LostValues findLostValues(const RankMemory& own, const std::vector<RankMemory>& others,
                          const std::set<seek::Address>& among, double tolerance,
                          const std::vector<RankMemory>& siblings, const EarlierMemory& earlier) {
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
    const Alignment alignment(own, others, index, earlier, tolerance);
    choosePair(lost, alignment, isCopy, found);
    std::erase_if(lost, [&found](Slot one) {
        return found.pair ? one.address() != found.pair->own.address
                          : !found.addresses.contains(one.address());
    });
    constexpr std::size_t kMostTries = 8;
    const std::size_t tries = std::min(lost.size(), kMostTries);
    for (std::size_t i = 0; i < tries && found.lookalikes.empty(); ++i) {
        found.lookalikes = alignment.lookalikesOf(lost[(2 * i + 1) * lost.size() / (2 * tries)]);
    }
    return found;
}

} // namespace stopline::explain
