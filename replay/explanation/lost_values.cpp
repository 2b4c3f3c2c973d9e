#include "replay/explanation/lost_values.h"

#include <algorithm>
#include <cmath>
#include <cstring>

namespace stopline::explain {

namespace {

/// A double in a block of memory.
struct Slot {
    const seek::Cell* block;
    std::ptrdiff_t offset;

    [[nodiscard]] Slot operator+(std::ptrdiff_t count) const { return {block, offset + count * 8}; }
    [[nodiscard]] seek::Address address() const { return block->address + seek::Address(offset); }
    [[nodiscard]] seek::Cell cell() const { return {address(), block->bytes.substr(std::size_t(offset), 8)}; }
    /// 0 outside the block, and for pointers, integers, text and the residue of rounding.
    [[nodiscard]] double value() const {
        double number = 0;
        if (offset >= 0 && offset + 8 <= std::ssize(block->bytes)) {
            std::memcpy(&number, block->bytes.data() + offset, sizeof number);
        }
        return std::abs(number) > 1e-10 && std::abs(number) < 1e20 ? number : 0;
    }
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

    struct Counterpart {
        Entry entry;
        int evidence; ///< the distinct numbers around it that are the same in both runs
    };

    /// A value that lies beside the same two numbers, at most a few wrong ones away. Among those with the
    /// most evidence, it is the closest one.
    [[nodiscard]] std::optional<Counterpart> counterpartOf(Slot lost) const {
        constexpr std::size_t kMostCopies = 256;
        const auto meritOf = [&lost](const Counterpart& one) {
            return std::pair(one.evidence, -distanceOf(one.entry.value, lost.value()));
        };
        std::optional<Counterpart> best;
        for (const std::ptrdiff_t away : {-1, 1, -2, 2, -3, 3}) {
            const std::ptrdiff_t next = away < 0 ? -1 : 1;
            const double second = (lost + away + next).value();
            // In a uniform region, any place would fit.
            const bool isTelling =
                second != 0 && (distanceOf(second, (lost + away).value()) > 100 * m_tolerance ||
                                distanceOf(second, lost.value()) > 1e4 * m_tolerance);
            const auto anchors = near((lost + away).value());
            for (const Entry& anchor : anchors.first(isTelling ? std::min(anchors.size(), kMostCopies) : 0)) {
                const Slot slot = anchor.slot + -away;
                if (slot.value() == 0 || distanceOf((anchor.slot + next).value(), second) > m_tolerance) {
                    continue;
                }
                const Counterpart one{{slot.value(), slot, anchor.rank}, evidenceFor(lost, slot)};
                best = !best || meritOf(one) > meritOf(*best) ? one : best;
            }
        }
        return best;
    }

  private:
    [[nodiscard]] int evidenceFor(Slot good, Slot bad) const {
        constexpr std::ptrdiff_t kReach = 8;
        constexpr int kEnough = 4;
        int count = 0;
        double previous = 0;
        for (std::ptrdiff_t away = -kReach; away <= kReach && count < kEnough; ++away) {
            if (const double value = (good + away).value();
                value != 0 && distanceOf(value, (bad + away).value()) <= m_tolerance &&
                distanceOf(value, previous) > 100 * m_tolerance) {
                previous = value;
                ++count;
            }
        }
        return count;
    }

    double m_tolerance;
    std::vector<Entry> m_entries;
};

/// Unrelated scalars seldom have the same magnitude.
bool isInArray(Slot slot) {
    int similar = 0;
    for (std::ptrdiff_t away = -4; away <= 4; ++away) {
        similar += distanceOf(std::abs((slot + away).value()), std::abs(slot.value())) < 0.99 ? 1 : 0;
    }
    return similar >= 7;
}

} // namespace

LostValues findLostValues(const RankMemory& good, const std::vector<RankMemory>& bad,
                          const std::set<seek::Address>& among, double tolerance) {
    constexpr std::size_t kMostValues = 200'000;
    const ValueIndex index(bad, tolerance);
    LostValues found;
    std::pair<int, double> best(0, 0);
    forEachNumber(good, [&](Slot slot) {
        if (found.addresses.size() == kMostValues ||
            !(among.empty() ? isInArray(slot) : among.contains(slot.address())) ||
            !index.near(slot.value()).empty()) {
            return;
        }
        found.addresses.insert(slot.address());
        const auto counterpart = index.counterpartOf(slot);
        // A tiny difference is hard to follow, and a large one may be that of an unrelated cell.
        const double distance = counterpart ? distanceOf(counterpart->entry.value, slot.value()) : 0;
        // Beside one constant, the cell can belong to any array that has this constant.
        if (!counterpart || distance == 0 || counterpart->evidence < 2) {
            return;
        }
        if (const std::pair score(counterpart->evidence, std::min(distance, 1e-8 / distance)); score > best) {
            best = score;
            found.pair = {counterpart->entry.rank, counterpart->entry.slot.cell(), slot.cell()};
        }
    });
    return found;
}

} // namespace stopline::explain
