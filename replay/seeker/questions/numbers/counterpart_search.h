#pragma once

#include "replay/seeker/questions/numbers/number_set.h"
#include "replay/seeker/questions/numbers/operation_site.h"
#include "replay/seeker/questions/numbers/operation_source.h"

#include <array>
#include <optional>

namespace stopline::numbers {

/// The latest operations of each thread and lane. PatternSearch and CounterpartSearch each own one.
class Neighbourhoods {
  public:
    static constexpr std::size_t kLength = 2 * Pattern::kRadius + 1;
    struct Item {
        Operation operation;
        Source source;
        std::uint64_t matches = 0; ///< two bits for each operation of a pattern
    };
    struct Window {
        std::array<Item, kLength + 1> items;
        std::size_t start = 0;
        [[nodiscard]] const Item& operator[](std::size_t i) const {
            return items[(start + i) % items.size()];
        }
        [[nodiscard]] const Item& centre() const { return (*this)[Pattern::kRadius]; }
        const Window& push(const Item& item) {
            items[(start++ + kLength) % items.size()] = item;
            return *this;
        }
    };

    const Window& push(const Item& item) {
        const std::size_t index = item.source.thread * OperationSite::kMostLanes + item.source.lane;
        if (index >= m_windows.size()) {
            m_windows.resize(index + 1);
        }
        return m_windows[index].push(item);
    }
    /// Moves the last operations through the centre.
    void flush(const auto& look) {
        for (Window& window : m_windows) {
            for (std::size_t i = 0; i < Pattern::kRadius; ++i) {
                look(window.push({}));
            }
        }
    }

  private:
    std::vector<Window> m_windows;
};

/// Finds the pattern around an operation in the bad run. Add the operations in their order, and then call
/// finish().
class PatternSearch {
  public:
    explicit PatternSearch(const Operation& wanted) : m_wanted(wanted) {}

    void add(const Operation& operation, const Source& source) { look(m_windows.push({operation, source})); }
    [[nodiscard]] bool hasEnough() const { return !m_found.operations.empty(); }
    /// Empty if the operation has not occurred.
    [[nodiscard]] Pattern finish();
    [[nodiscard]] const Source& source() const { return m_source; }

  private:
    void look(const Neighbourhoods::Window& window);

    Operation m_wanted;
    Neighbourhoods m_windows;
    Pattern m_found;
    Source m_source;
};

/// Finds the operation of the good run that stands in the place of a root, by the operands around both. Finds
/// the operations of the good run that fit a pattern. Add the operations in their order, and then call
/// finish().
class CounterpartSearch {
  public:
    struct Found {
        Neighbourhoods::Item item;
        int score = 0;
    };

    CounterpartSearch(Pattern pattern, bool isCoarse);

    void add(const Operation& operation, const Source& source);
    /// The best few with different results, the best first.
    [[nodiscard]] std::vector<Found> finish();

  private:
    struct Slot {
        std::uint64_t key = 0;
        std::uint64_t matches = 0;
    };
    [[nodiscard]] Slot& slotOf(Operation::Kind kind, double operand, std::uint64_t cell, bool claims = false);
    void look(const Neighbourhoods::Window& window);

    Pattern m_pattern;
    bool m_isCoarse;
    std::array<Slot, 1024> m_slots;
    Neighbourhoods m_windows;
    std::vector<Found> m_best;
    bool m_hasShared = false; ///< an operation at the root's line has one of its operands
};

} // namespace stopline::numbers
