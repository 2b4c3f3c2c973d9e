#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace stopline::replay {

/// Decides which intervals of a run `when` replays. It follows the hints, goes on in the neighbouring
/// interval if one was wrong, and halves the rest if that happens again.
class IntervalChoice {
  public:
    /// Both ends are included.
    struct Span {
        std::size_t first = 0;
        std::size_t last = 0;
        friend bool operator==(const Span&, const Span&) = default;
    };

    /// What the borders of a span have shown, unless the condition became true between two of them.
    enum class Outcome : std::uint8_t { NeverHolds, HoldsFromStart };

    /// An interval is suspect unless the condition seems false at its end. With `isThorough`, none of those
    /// is skipped.
    IntervalChoice(std::vector<bool> suspects, bool isThorough)
        : m_suspects(std::move(suspects)), m_isThorough(isThorough) {}

    /// Returns nothing if the last outcome is the answer.
    [[nodiscard]] std::optional<Span> next() const;
    void note(Span span, Outcome outcome);

  private:
    std::vector<bool> m_suspects;
    bool m_isThorough;
    std::size_t m_begin = 0; ///< The interval before this one is the latest in which it never held.
    std::optional<std::size_t> m_holding; ///< This is the earliest interval in which it held from the start.
    int m_misses = 0;                     ///< So many outcomes in a row have led to a neighbour.
    bool m_isOver = false;
};

} // namespace stopline::replay
